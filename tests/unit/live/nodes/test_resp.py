"""The RESP parser, on valid, damaged, and random input that arrives in arbitrary chunks."""

import asyncio
from random import Random

import pytest
import redis

from faultlab.live.nodes import resp
from tests.sampling import examples

FRAGMENTS = [
    b"*",
    b"$",
    b"\r\n",
    b"\n",
    b"\r",
    b"0",
    b"1",
    b"2",
    b"-1",
    b" ",
    b'"',
    b"'",
    b"\\",
    b"x41",
    b"\xff",
    b"\0",
]


def parse(chunks):
    """The commands in the input, and the error that ended it."""

    async def run():
        reader = asyncio.StreamReader(resp.LINE_BYTES_MAX)

        async def feed():
            for chunk in chunks:
                reader.feed_data(chunk)
                await asyncio.sleep(0)
            reader.feed_eof()

        feeding, commands = asyncio.create_task(feed()), []
        try:
            while True:
                commands.append(await resp.read_command(reader))
        except EOFError:
            return commands, None
        except (resp.ProtocolError, resp.HTTPRequestError) as error:
            return commands, str(error) or "HTTP"
        finally:
            feeding.cancel()

    return asyncio.run(run())


def chunked(data, rng):
    cuts = sorted(rng.choices(range(len(data) + 1), k=rng.choice([1, 5, len(data)])))
    return [data[start:end] for start, end in zip([0, *cuts], [*cuts, len(data)], strict=True)]


def noise(rng, length=8):
    return b"".join(rng.choices([*FRAGMENTS, rng.randbytes(2)], k=rng.randrange(length)))


def random_commands(rng):
    return [[b"SET", *(noise(rng) for _ in range(rng.randrange(4)))] for _ in range(rng.randint(1, 4))]


def packed(commands):
    """As redis-py sends them. This doesn't connect."""
    return b"".join(redis.Connection().pack_commands(commands))


def test_what_redis_py_sends_is_read_back_however_it_is_chunked():
    for seed in range(examples(100)):
        rng = Random(seed)
        commands = random_commands(rng)
        assert parse(chunked(packed(commands), rng)) == (commands, None), seed


def test_a_command_that_is_cut_short_is_never_returned():
    data = packed([[b"SET", b"key", b"value"]])
    assert all(parse([data[:end]]) == ([], None) for end in range(len(data)))


def test_quoted_inline_arguments_are_binary_safe():
    for seed in range(examples(50)):
        rng = Random(seed)
        commands = random_commands(rng)
        quoted = [[b'"%b"' % b"".join(b"\\x%02x" % byte for byte in word) for word in words] for words in commands]
        data = b"".join(b" ".join(words) + rng.choice([b"\n", b" \r\n"]) for words in quoted)
        assert parse(chunked(data, rng)) == (commands, None), seed


def test_garbage_gives_the_same_result_however_it_is_chunked():
    errors = set()
    for seed in range(examples(300)):
        rng = Random(seed)
        data = bytearray(packed(random_commands(rng)) if seed % 2 else noise(rng, 40))
        start = rng.randrange(len(data) + 1)
        data[start : start + rng.randrange(3)] = noise(rng, 3)
        result = parse([bytes(data)])
        assert parse(chunked(bytes(data), rng)) == result, seed
        errors.add(result[1])
    assert {None, "unbalanced quotes in request", "invalid bulk length", "invalid multibulk length"} <= errors


@pytest.mark.parametrize(
    ("data", "command"),
    [
        (b"  SET  a\tb \r\n", [b"SET", b"a", b"b"]),
        (b"""SET "a b\\n\\"" 'it\\'s \\n' ""\n""", [b"SET", b'a b\n"', b"it's \\n", b""]),
        (b"GET /index.html\r\n", [b"GET", b"/index.html"]),
        (b"\r\n", []),
        (b"*0\r\n", []),
        (b"*-1\r\n", []),
    ],
)
def test_inline_and_empty_commands(data, command):
    assert parse([data]) == ([command], None)


@pytest.mark.parametrize(
    ("data", "error"),
    [
        (b"*1025\r\n", "over the limit of 1024 arguments"),
        (b"a " * 1025 + b"\n", "over the limit of 1024 arguments"),
        (b"*1\r\n$65537\r\n", "an argument has 65537 bytes, and the limit is 65536"),
        (b"*5\r\n" + b"$65536\r\n%b\r\n" % bytes(65536) * 4 + b"$1\r\n", "over the limit of 262144 bytes"),
        (b"a" * 70_000, "a line is over the limit"),
        (b"*" + b"9" * 5000 + b"\r\n", "invalid multibulk length"),
        (b"*1\r\n$-1\r\n", "invalid bulk length"),
        (b"*1\r\n$1_0\r\n", "invalid bulk length"),
        (b"*1\r\n*1\r\n", "expected '$', got '*'"),
        (b"*1\r\n$1\r\nab\r\n", "longer than its declared length"),
        (b'GET "a"b\n', "unbalanced quotes"),
        (b"GET / HTTP/1.1\r\n", "HTTP"),
        (b"post /\r\n", "HTTP"),
        (b"Host: localhost\r\n", "HTTP"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_bad_input_is_rejected_without_waiting_for_the_rest(data, error):
    commands, found = parse([data])
    assert not commands and error in found


def test_replies_are_encoded_for_each_protocol_version():
    reply = {b"a": [None, -1, "OK", b"\r\n"]}
    assert resp.encode(reply, 2) == b"*2\r\n$1\r\na\r\n*4\r\n$-1\r\n:-1\r\n+OK\r\n$2\r\n\r\n\r\n"
    assert resp.encode(reply, 3) == b"%1\r\n$1\r\na\r\n*4\r\n_\r\n:-1\r\n+OK\r\n$2\r\n\r\n\r\n"
    assert resp.encode(resp.CommandError("ERR a\r\n+OK")) == b"-ERR a +OK\r\n"

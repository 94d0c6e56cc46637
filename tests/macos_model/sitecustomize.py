"""A model of two rules of macOS's TCP stack (XNU's `in_pcb.c` and `tcp_input.c`), for Python processes on Linux.

1. Of the sockets that are bound to a port, a new connection goes to the newest, whether or not it listens.
2. If that socket doesn't listen, the SYN is dropped, so the client times out instead of being refused.

To enable it, name an empty folder in MACOS_MODEL, and put this file's folder on PYTHONPATH. Child processes inherit
both. Each bound socket has a file in that folder, which is empty until the socket listens. Programs that aren't written
in Python aren't affected.
"""

import contextlib
import functools
import os
import socket
import sys
import time
import weakref

HOST = "127.0.0.1"
FOLDER = os.environ.get("MACOS_MODEL")
native = socket.SocketType
bound = weakref.WeakKeyDictionary()  # socket: (its file, a function that removes the file)


def bind(sock, address):
    native.bind(sock, address)
    if sock.family == socket.AF_INET and sock.type == socket.SOCK_STREAM:
        path = os.path.join(FOLDER, f"{sock.getsockname()[1]}-{time.monotonic_ns()}-{os.getpid()}")
        open(path, "x").close()
        bound[sock] = path, weakref.finalize(sock, remove, path)


def remove(path):
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)


def listen(sock, *backlog):
    if sock in bound:
        with open(bound[sock][0], "w") as file:
            file.write("listening")
    native.listen(sock, *backlog)


def close(sock):
    if sock in bound:
        bound.pop(sock)[1]()
    native.close(sock)


def drops_syn(port):
    entries = [tuple(map(int, name.split("-"))) for name in os.listdir(FOLDER) if name.startswith(f"{port}-")]
    for _port, at_ns, pid in sorted(entries, reverse=True):
        with contextlib.suppress(ProcessLookupError, FileNotFoundError):
            os.kill(pid, 0)  # a killed process leaves its files behind
            return os.path.getsize(os.path.join(FOLDER, f"{port}-{at_ns}-{pid}")) == 0
    return False


@functools.cache
def black_hole():
    """A listener whose accept queue is full, which makes Linux drop a SYN too, and the connection that fills it."""
    listener, filler = native(), native()
    listener.bind((HOST, 0))
    listener.listen(0)
    filler.connect(listener.getsockname())
    return listener, filler


def route(sock, address):
    if sock.family == socket.AF_INET and address[0] in (HOST, "localhost") and drops_syn(address[1]):
        return black_hole()[0].getsockname()
    return address


if FOLDER and sys.platform == "linux":
    socket.socket.bind, socket.socket.listen, socket.socket._real_close = bind, listen, close
    socket.socket.connect = lambda sock, address: native.connect(sock, route(sock, address))
    socket.socket.connect_ex = lambda sock, address: native.connect_ex(sock, route(sock, address))

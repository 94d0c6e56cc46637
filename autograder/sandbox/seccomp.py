"""The seccomp-bpf filter that restricts a sandboxed process's system calls.

It's a denylist, because Python, NumPy, and libc use different calls from version to version, and a gap in an allowlist
would cost a learner points. A denied call fails with EPERM, which Python raises as PermissionError.

1. `KERNEL` is denied in every sandbox. It's attack surface that no exercise needs: namespaces, mounts, kernel keys,
   BPF, inspecting other processes, and io_uring, which bypasses seccomp.
2. If the process shares the host's namespaces (Landlock), `HOST` is denied and `PRETENDED` is a no-op. Landlock
   controls opening and creating files, but not `chmod` or `utime` on the user's own files, shared memory, or Unix
   sockets (through which the user's D-Bus could start any program).
3. Before ABI version 6, Landlock can't confine signals, so `SIGNALS` is denied to protect the judge. `GROUPS` is then a
   no-op, which keeps every process in one process group that the supervisor can kill. `prlimit` on another process and
   `F_SETOWN` (which triggers SIGIO) can kill too, so rule 2 denies those.
4. A denylist can't cover future calls. So the filter first fails with ENOSYS any call that's newer than `REVIEWED`, or
   that the installed libseccomp has no name for. libc then falls back to an older call.
5. Under rule 2, every ioctl that isn't a terminal ioctl fails with ENOTTY. Some file systems have ioctls that modify a
   file, or create one next to it, through a read-only descriptor.

From 424 on, x86-64, aarch64, and most other architectures share their system call numbers. 32-bit ARM and MIPS use
much higher ones, so no program can start there under this filter.

Sources: seccomp(2), "Current limitations" in landlock(7), and the kernel's scripts/syscall.tbl.
"""

import errno
import functools
import socket
import struct
import sys
import tempfile
from collections.abc import Callable

KERNEL = """
    acct add_key bpf chroot clock_adjtime clock_settime adjtimex settimeofday delete_module fanotify_init
    finit_module fsconfig fsmount fsopen fspick init_module io_uring_enter io_uring_register io_uring_setup ioperm
    iopl kcmp kexec_file_load kexec_load keyctl lookup_dcookie mbind migrate_pages modify_ldt mount mount_setattr
    move_mount move_pages name_to_handle_at nfsservctl open_by_handle_at open_tree open_tree_attr perf_event_open
    pidfd_getfd pivot_root process_madvise process_vm_readv process_vm_writev ptrace quotactl quotactl_fd reboot
    request_key sethostname setdomainname setns swapoff swapon syslog umount umount2 unshare userfaultfd vhangup
"""
HOST = """
    socket connect bind listen accept accept4 chown fchown lchown fchownat truncate setxattr lsetxattr fsetxattr
    setxattrat removexattr lremovexattr fremovexattr removexattrat file_setattr memfd_create memfd_secret shmget
    shmat shmctl msgget msgsnd msgrcv msgctl semget semop semtimedop semctl mq_open mq_unlink inotify_init
    inotify_init1 inotify_add_watch ioprio_set
"""
# Library code such as shutil.copy calls these on its own files, so they report success without doing anything.
PRETENDED = "chmod fchmod fchmodat fchmodat2 utime utimes utimensat futimesat"
SIGNALS = "kill tkill tgkill rt_sigqueueinfo rt_tgsigqueueinfo pidfd_send_signal"
GROUPS = "setsid setpgid"
# The calls in HOST that PostgreSQL needs.
_SERVER_CALLS = {"socket", "bind", "listen", "accept", "accept4", "shmget", "shmat", "shmctl", "truncate"}
# Under rule 2, the first argument of these must be 0, which restricts them to the calling process.
_SELF_ONLY = "prlimit64 setpriority sched_setaffinity sched_setattr sched_setparam sched_setscheduler"

# The last call reviewed for these lists: file_setattr, from Linux 6.17. Review every newer call before raising this.
REVIEWED = 469

# CLONE_NEWNS, NEWCGROUP, NEWUTS, NEWIPC, NEWUSER, NEWPID, NEWNET
NEW_NAMESPACES = (0x20000, 0x2000000, 0x4000000, 0x8000000, 0x10000000, 0x20000000, 0x40000000)
IOCTL_TYPE = 0xFF00  # the bits of an ioctl request that identify its driver
TERMINAL = 0x5400
TIOCSTI, TIOCLINUX = 0x5412, 0x541C  # these can inject input into the judge's terminal
F_SETOWN, F_SETSIG, F_SETOWN_EX, F_SETLEASE, F_NOTIFY = 8, 10, 15, 1024, 1026  # fcntl commands that set up signals
F_REVIEWED = 1038  # like REVIEWED, for fcntl commands
SOCK_TYPE_MASK, SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET = 0xF, 2, 3, 5
# Classic BPF opcodes. An instruction is (opcode, instructions to skip if true, instructions to skip if false, operand).
BPF_LOAD, BPF_AND, BPF_JUMP_EQ, BPF_JUMP_GE, BPF_RETURN = 0x20, 0x54, 0x15, 0x35, 0x06
# Offsets in `struct seccomp_data` of the call's number and of the low 32 bits of its second argument.
NUMBER = 0
SECOND_ARGUMENT = 24 if sys.byteorder == "little" else 28


class NoSeccomp(Exception):
    """libseccomp or its Python binding is missing."""


def unknown(is_known: Callable[[int], bool]) -> list[tuple[int, int | None]]:
    """Return the call numbers that rule 4 rejects, as half-open ranges. The last range is unbounded."""
    ranges: list[tuple[int, int | None]] = []
    start = 0
    for number in filter(is_known, range(REVIEWED + 1)):
        if start < number:
            ranges.append((start, number))
        start = number + 1
    return [*ranges, (start, None)]


def refuse(ranges: list[tuple[int, int | None]], answer: int) -> bytes:
    """Return BPF code that takes the seccomp action `answer` on calls in `ranges`, and falls through on all others."""
    code = [(BPF_LOAD, 0, 0, NUMBER)]
    for start, end in ranges:
        if end is None:
            code += [(BPF_JUMP_GE, 0, 1, start)]
        else:
            code += [(BPF_JUMP_GE, 0, 2, start), (BPF_JUMP_GE, 1, 0, end)]
        code += [(BPF_RETURN, 0, 0, answer)]
    return assemble(code)


def refuse_all_but_terminals(ioctl: int, answer: int) -> bytes:
    """Like `refuse`, for every ioctl that isn't a terminal ioctl (rule 5). `ioctl` is the system call's number."""
    code = [
        (BPF_LOAD, 0, 0, NUMBER),
        (BPF_JUMP_EQ, 0, 4, ioctl),
        (BPF_LOAD, 0, 0, SECOND_ARGUMENT),
        (BPF_AND, 0, 0, IOCTL_TYPE),
        (BPF_JUMP_EQ, 1, 0, TERMINAL),
        (BPF_RETURN, 0, 0, answer),
    ]
    return assemble(code)


def assemble(code: list[tuple[int, int, int, int]]) -> bytes:
    return b"".join(struct.pack("=HBBI", *instruction) for instruction in code)


@functools.cache
def program(host: bool, signals: bool, server: bool = False) -> bytes:
    """Return the filter as BPF code. `host` adds rules 2 and 5, and `signals` adds rule 3. Raises NoSeccomp.

    `server` lets PostgreSQL accept connections on a Unix socket. It still can't connect to anything."""
    try:
        import pyseccomp
        from pyseccomp import ERRNO, GT, MASKED_EQ, NE, Arg
    except (ImportError, RuntimeError, OSError) as error:
        raise NoSeccomp(f"system calls cannot be filtered ({error})") from error
    resolve = functools.partial(pyseccomp.resolve_syscall, pyseccomp.system_arch())  # name to number, and vice versa
    rules = pyseccomp.SyscallFilter(pyseccomp.ALLOW)

    def deny(names: str, *conditions: Arg, error_number: int = errno.EPERM) -> None:
        for name in names.split():
            # If a name doesn't resolve, either this architecture lacks the call or rule 4 covers it.
            if resolve(name) >= 0:
                rules.add_rule(ERRNO(error_number), name, *conditions)

    def is_known(number: int) -> bool:
        try:
            return bool(resolve(number))
        except ValueError:
            return False

    low_32_bits = 0xFFFFFFFF  # the kernel ignores an int argument's high 32 bits, so a comparison must too
    non_stream_types = [Arg(1, MASKED_EQ, SOCK_TYPE_MASK, kind) for kind in (SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET)]
    deny(KERNEL)
    for flag in NEW_NAMESPACES:
        deny("clone", Arg(0, MASKED_EQ, flag, flag))
    # clone3 takes its flags in memory, which a filter can't read. ENOSYS makes libc fall back to clone.
    deny("clone3", error_number=errno.ENOSYS)
    for request in (TIOCSTI, TIOCLINUX):
        deny("ioctl", Arg(1, MASKED_EQ, low_32_bits, request))
    if host:
        for name in HOST.split():
            if not (server and name in _SERVER_CALLS):
                deny(name)
        deny(PRETENDED, error_number=0)
        for command in (F_SETOWN, F_SETSIG, F_SETOWN_EX, F_SETLEASE, F_NOTIFY):
            deny("fcntl", Arg(1, MASKED_EQ, low_32_bits, command))
        deny("fcntl", Arg(1, GT, F_REVIEWED))
        for condition in non_stream_types:
            deny("socketpair", condition)
        deny(_SELF_ONLY, Arg(0, NE, 0))
        deny("setpriority", Arg(1, NE, 0))  # its PID is the second argument
    if signals:
        deny(SIGNALS)
        deny(GROUPS, error_number=0)
    if server:
        for condition in (Arg(0, NE, socket.AF_UNIX), *non_stream_types):
            deny("socket", condition)

    prologue = refuse(unknown(is_known), ERRNO(errno.ENOSYS))
    if host:
        prologue += refuse_all_but_terminals(resolve("ioctl"), ERRNO(errno.ENOTTY))
    with tempfile.TemporaryFile() as file:
        rules.export_bpf(file)
        file.seek(0)
        return prologue + file.read()

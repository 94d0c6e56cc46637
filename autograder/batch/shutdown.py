"""Lets a judge's process stop its sandboxes and servers before it exits."""

import signal
import sys
import threading

RETRY_S = 0.05


def exit_on_sigterm() -> None:
    """Make SIGTERM raise SystemExit in the main thread, so that its cleanup code runs."""
    report = sys.unraisablehook

    def retry_exit(unraisable: "sys.UnraisableHookArgs") -> None:
        # If the signal arrives during a finalizer, Python would print the exception and keep running.
        if unraisable.exc_type is SystemExit:
            retry = threading.Timer(RETRY_S, terminate_main_thread)
            retry.daemon = True
            retry.start()
        else:
            report(unraisable)

    sys.unraisablehook = retry_exit
    signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit())


def terminate_main_thread() -> None:
    signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGTERM)

"""Starts each student's server as a systemd service, with limits, once their ports are closed to other accounts."""

from pathlib import Path

from autograder.hub import accounts, places

LOOPBACK_RULES = Path(__file__).with_name("loopback.nft")
# About four times what a student needs at the peak of the heaviest chapter.
MEMORY_LIMIT = "2G"
UNIT_PROPERTIES = {
    "MemorySwapMax": "0",
    "TasksMax": "1024",  # processes and threads
    # Share a busy CPU equally among students, not among their processes.
    "CPUWeight": "100",
    # If the whole machine runs out of memory, the hub and the staff's grading survive.
    "OOMScoreAdjust": "500",
    # Stops a runaway log before it fills everyone's home folders.
    "LimitFSIZE": "1G",
    # These would otherwise be on the disk that holds the submissions. Now they count toward the memory limit.
    "TemporaryFileSystem": " ".join(f"{folder}:mode=1777,size=1G" for folder in ("/tmp", "/var/tmp", "/dev/shm")),
}


def spawner_class(grading_port: int) -> type:
    # Only a class server has systemdspawner installed.
    from systemdspawner import SystemdSpawner

    class IsolatingSpawner(SystemdSpawner):
        async def start(self) -> tuple[str, int] | None:
            # Every time, because reloading the machine's firewall may have removed the rules.
            _load_loopback_rules(grading_port)
            return await super().start()

    return IsolatingSpawner


def _load_loopback_rules(grading_port: int) -> None:
    values = {"grading_port": grading_port, "grader": places.GRADER, "first_regular_uid": accounts.FIRST_REGULAR_UID}
    definitions = [f"--define={name}={value}" for name, value in values.items()]
    accounts.run("nft", *definitions, "--file", str(LOOPBACK_RULES))

"""Rewrites the tables of ranges. The package's docstring describes them."""

import argparse
import sys

from autograder.calibration._ranges import table
from autograder.calibration._ranges.search import Search, plans_of
from autograder.calibration.loading import GateError, tasks


def main(arguments: list[str] | None = None) -> int:
    plan_tasks = {task.name: task for task in tasks() if plans_of(task)}
    parser = argparse.ArgumentParser(
        prog="python -m autograder.calibration._ranges",
        description="Record the values of each plan setting that earn full marks.",
    )
    parser.add_argument("--only", nargs="+", choices=list(plan_tasks), default=list(plan_tasks))
    try:
        for name in parser.parse_args(arguments).only:
            task = plan_tasks[name]
            rows = list(Search(task).measure_all(table.read(task)))
            table.write(task, rows)
            print(f"{table.path_of(task)}: {len(rows)} rows", flush=True)
    except GateError as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())

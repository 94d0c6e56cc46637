"""A fresh tiny course for each test, and the `faultlab` command run in this process."""

import csv
import json
import zipfile
from pathlib import Path

import pytest
from click.testing import CliRunner

from autograder.cli import main
from tests.commands import score_so_far


@pytest.fixture
def school(tiny_class, tmp_path, monkeypatch, empty_gradebook):
    class School(tiny_class):
        def __call__(self, *arguments, status=0):
            result = CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False)
            assert result.exit_code == status, result.output
            return result.output

        def work(self, label="", code=tiny_class.RIGHT):
            """A notebook with no written answer, so that autograding finishes it."""
            return self.filled(f"{code}\n# {label}", why=self.WRITTEN)

        def roster(self, text, *arguments, status=0):
            Path("roster.csv").write_text(text, encoding="utf-8")
            return self("import", "--roster", "roster.csv", *arguments, status=status)

        def download(self, labels):
            with zipfile.ZipFile("download.zip", "w") as archive:
                for name, label in labels.items():
                    archive.writestr(name, json.dumps(self.work(label)))
            return "download.zip"

        def labels(self, step="submitted"):
            """The label of each student's notebook."""
            found = sorted((self.root / "grading" / step).glob("*/counter*/counter.ipynb"))
            return {p.parts[-3]: json.loads(p.read_bytes())["cells"][2]["source"].rpartition("# ")[2] for p in found}

        def scores(self, *prefix):
            self(*prefix, "export", "grades.csv")
            with open("grades.csv", encoding="utf-8") as file:
                return {row["student_id"]: score_so_far(row) for row in csv.DictReader(file)}

    root = tmp_path / "course"
    made = School(root, empty_gradebook)
    monkeypatch.chdir(root)
    monkeypatch.setenv("FAULTLAB_ROOT", str(root))
    return made

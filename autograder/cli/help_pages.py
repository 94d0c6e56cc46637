"""Help pages for `faultlab`, in the user's language, each ending with examples."""

from typing import Any

import click

from faultlab.i18n import N_, _

# By command name ("" is `faultlab` itself): what each example does, and its arguments.
EXAMPLES = {
    "": [(N_("Open the course"), "lab"), (N_("Show the help for a command"), "submit --help")],
    "lab": [
        (N_("Open the course"), "lab"),
        (N_("Start JupyterLab on port 8890 without opening a browser"), "lab --no-browser --port 8890"),
    ],
    "build": [
        (N_("Rebuild the notebooks after editing a chapter"), "build"),
        (N_("Check that the notebooks are up to date"), "build --check"),
    ],
    "edit": [(N_("Add a task to exercise 3.2"), "edit 3.2-resilience")],
    "fetch": [
        (N_("Get the exercise for chapter 3.2"), "fetch 3.2-resilience"),
        (N_("Start the exercise over"), "fetch 3.2-resilience --start-over"),
    ],
    "check": [(N_("Check your solution before you submit it"), "check work/3.2-resilience")],
    "serve": [
        (N_("Serve your Raft from exercise 3.5"), "serve"),
        (N_("Serve the reference Raft on ports 7001 to 7005"), "serve --reference --nodes 5 --port 7001"),
        (N_("Serve another class, and keep its data between runs"), "serve store.py --class Store --data store-data"),
    ],
    "test-client": [
        (N_("Test a Python function"), "test-client shop.payments:charge --deadline 10"),
        (N_("Test a command in any language"), "test-client --deadline 10 -- curl --retry 3 -d amount=5 '{url}'"),
    ],
    "report": [(N_("Create a report on your capstone project"), 'report --name "Ada Lovelace"')],
    "submit": [
        (N_("Submit your copy in work/"), "submit 3.2-resilience"),
        (N_("Submit a downloaded notebook"), "submit ~/Downloads/3.2-resilience.ipynb"),
    ],
    "release": [
        (N_("Release an assignment now, or update it after an edit"), "release 3.2-resilience"),
        (N_("Release on schedule, and show each assignment's status"), "release"),
    ],
    "grade": [
        (N_("Grade all new submissions"), "grade 3.2-resilience"),
        (N_("Regrade one student's submission"), "grade 3.2-resilience --student ann --again"),
        (N_("Add private seeds for the whole class"), "grade 3.2-resilience --seeds 100-119"),
    ],
    "feedback": [(N_("Update one student's feedback after manual grading"), "feedback 3.2-resilience --student ann")],
    "deadline": [
        (N_("Set the due date"), 'deadline 3.2-resilience --due "2026-03-02 22:00 +0300"'),
        (N_("Give one student three more days"), "deadline 3.2-resilience --extend 3d --student ann"),
    ],
    "oral": [
        (N_("Prepare oral exams for the whole class"), "oral 3.2-resilience"),
        (N_("Prepare new questions for a retake"), "oral 3.2-resilience --student ann --seed retake"),
    ],
    "score": [
        (N_("Enter a score"), 'score 3.2-resilience --student ann 85 --reason "Make-up oral exam"'),
        (N_("Excuse a student"), 'score 3.2-resilience --student ann --excuse --reason "Illness"'),
        (N_("Import exam scores"), "score midterm --from scores.csv"),
        (N_("Show who gave a student's manual scores"), "score --student ann"),
    ],
    "overview": [(N_("Summarize the class's results for one assignment"), "overview 3.2-resilience")],
    "progress": [
        (N_("Show your progress, or the whole class's"), "progress"),
        (N_("Show one student's progress"), "progress --student ann"),
    ],
    "export": [
        (N_("Export all grades"), "export grades.csv"),
        (N_("Export final course grades for Moodle"), "export --total --for moodle"),
        (N_("Export feedback files for Moodle"), "export --feedback --assignment 3.2-resilience"),
    ],
    "drop": [(N_("Drop a student"), "drop ann"), (N_("Bring the student back"), "drop --undo ann")],
    "new-term": [(N_("Archive the fall term and start the next one"), "new-term 2026-fall")],
    "archive": [
        (N_("Export the fall term's grades"), "archive 2026-fall export fall.csv"),
        (N_("Regrade a submission from that term"), "archive 2026-fall grade 3.2-resilience --student ann --again"),
    ],
    "setup-hub": [
        (N_("Set up a class server"), "setup-hub --staff prof --students students.txt"),
        (N_("Add a teaching assistant later"), "setup-hub --staff ta1"),
    ],
    "import": [
        (N_("Import a Moodle or Canvas download with the class roster"), "import submissions.zip --roster class.csv"),
        (N_("Import a notebook that a student emailed you"), "import 3.2-resilience.ipynb --student ann"),
    ],
}

# click's own messages, listed so that they get translated. Any that a click release rewords fall back to English.
CLICK_MESSAGES = {
    N_("Usage:"),
    N_("Options"),
    N_("Commands"),
    N_("Show this message and exit."),
    N_("Error: {message}"),
    N_("Try '{command} {option}' for help."),
    N_("Missing argument"),
    N_("Missing command."),
    N_("No such command {name!r}."),
    N_("No such option {name!r}."),
    N_("Did you mean {possibility}?"),
    N_("(Did you mean one of: {possibilities}?)"),
    N_("Option {name!r} requires an argument."),
    N_("Option {name!r} does not take a value."),
    N_("Got unexpected extra argument ({args})"),
    N_("Got unexpected extra arguments ({args})"),
    N_("Invalid value for {param_hint}: {message}"),
    N_("{value!r} is not one of {choices}."),
    N_("{value} is not in the range {range}."),
}


def _gettext(message: str) -> str:
    return _(message) if message in CLICK_MESSAGES else message


def _ngettext(singular: str, plural: str, count: int) -> str:
    return _gettext(singular if count == 1 else plural)


class TranslatedCommand(click.Command):
    """A command whose help is translated when it's shown, since the language isn't known at import time."""

    def get_help(self, ctx: click.Context) -> str:
        originals = [(item, item.help) for item in (self, *self.get_params(ctx)) if getattr(item, "help", None)]
        try:
            for item, text in originals:
                item.help = _(text)
            return str(super().get_help(ctx))
        finally:
            for item, text in originals:
                item.help = text

    def get_short_help_str(self, limit: int = 45) -> str:
        """Return the whole first paragraph, which click would cut off to fit one line."""
        return _(self.help).partition("\n\n")[0] if self.help else ""

    def format_epilog(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        if examples := EXAMPLES.get(self.name if ctx.parent else ""):
            with formatter.section(_("Examples")):
                # Not wrapped, so that a command can be copied as it is.
                formatter.write("\n".join(f"  # {_(title)}\n  faultlab {arguments}\n" for title, arguments in examples))


class Translated(TranslatedCommand, click.Group):
    def main(self, *args: Any, **kwargs: Any) -> Any:
        # Point click at our catalogs. It calls gettext, which reads only compiled catalogs and ignores --language.
        for module in (click.core, click.exceptions, click.formatting, click.parser, click.types):
            vars(module).update(_=_gettext, ngettext=_ngettext)
        return super().main(*args, **kwargs)

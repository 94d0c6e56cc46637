"""The translated strings for a page's scripts. They're embedded in the page, where `page/reader.js` reads them."""

from faultlab.i18n import _


def words() -> dict[str, object]:
    return {
        "states": {
            "starting": _("Starting Python… You can already play the recorded scenarios."),
            "ready": _("Python is ready. All controls are live."),
            "working": _("Running…"),
            "failed": _("Python didn't start. You can still read the chapter and play the recorded scenarios."),
            "absent": _("This site was built without Python, so panels play recordings."),
        },
        "unavailable": {
            "failed": _("This requires Python, which didn't start. Check your connection and reload the page."),
            "absent": _("This requires Python, and this site was built without it."),
        },
        "start": _("Start Python to change the settings"),
        "size": _("Downloads {n} MB and takes a few seconds"),
        "code": _("Cell code"),
        "keys": _("Shift+Enter to run, Esc to leave the editor"),
        "run": _("Run code"),
        "stop": _("Stop"),
        "back": _("Revert changes"),
        "unsaved": _("This browser couldn't save your edit. Copy your code before you leave the page."),
        "edited": _("You edited this cell."),
        "versions": _("Earlier versions"),
        "useVersion": _("Use this version"),
        "discard": _("Delete this version"),
        "stale": _("This output is from before your edit."),
        "staleAbove": _("This output is out of date, because code that it uses has changed."),
        "update": _("Update the output"),
        "stopped": _("Stopped."),
        "crashed": _("This code crashed Python, so Python has restarted."),
        "gone": _("This panel was closed. Run its cell again to reopen it."),
    }

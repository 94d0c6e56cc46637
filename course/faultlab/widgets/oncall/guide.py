"""The guided drill's hints."""

from faultlab.i18n import _
from faultlab.models.oncall.drill import Drill


def next_hint(drill: Drill, component: str, split: str, tab: str) -> dict[str, str]:
    """Return the next hint's `text`, and the `target` control to highlight. The incident is always a bad deploy."""
    controls = drill.bank.controls
    service, culprit_id = drill.scenario.target, drill.scenario.culprit_id
    version = f"v{controls.changes[culprit_id].version}"
    if controls.is_pending(f"rollback {culprit_id}"):
        return _hint(_("A rollback takes two minutes. Watch the errors to make sure that it works."), "faster")
    if culprit_id in controls.rollback_started_s:
        text = _("That fixed it. Other outages need the other tabs, and the actions that just appeared.")
        return _hint(text, "end")
    if tab == "changes" and (component, split) == (service, "version"):
        return _hint(_("Find the deploy that shipped {version}, and roll it back.", version=version))
    if tab == "changes":
        return _hint(_("Any of these could be the cause. Roll back one only if the graphs point to it."), "tab graphs")
    if component != service:
        text = _("The gateway only reports what customers see. Click the service behind it that's failing.")
        return _hint(text, f"node {service}")
    if tab != "graphs":
        return _hint(_("Go back to the graphs to find out which requests fail."), "tab graphs")
    if not split:
        return _hint(_("Only some requests fail. What do they have in common? Split by zone."), "split zone")
    if split != "version":
        return _hint(_("These lines all fail equally, so that isn't it. Split by version."), "split version")
    text = _("Only {version} fails. You don't need to know why yet. Open the changes.", version=version)
    return _hint(text, "tab changes")


def _hint(text: str, target: str = "") -> dict[str, str]:
    return {"text": text, "target": target}

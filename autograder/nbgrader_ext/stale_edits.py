"""Keep a Formgrader page from overwriting a score or a comment that someone else saved after the page loaded.

nbgrader's handlers write whatever they're sent. Our script also sends the values that the page last saw, so the handler
can compare them with the gradebook's and the page can ask the grader which version to keep.
"""

from collections.abc import Callable
from functools import wraps
from typing import Any

from jinja2.utils import htmlsafe_json_dumps
from tornado import web

from faultlab.i18n import _

SCRIPT = """<script>
(() => {
  const sync = Backbone.sync;
  const describe = (values) => ("manual_comment" in values ? values.manual_comment
    : [values.manual_score ?? "–", values.extra_credit].filter((value) => value !== null).join(" + ")) ?? "";
  Backbone.sync = (method, model, options) => {
    if (method !== "update") return sync(method, model, options);
    const mine = model.toJSON();
    const send = (seen) => sync(method, model, { ...options, attrs: { ...mine, seen }, error(response) {
      if (response.status !== 409) return options.error(response);
      const saved = JSON.parse(response.responseText);
      const question = QUESTION.replace(/{(\\w+)}/g, (_match, name) => describe({ saved, mine }[name]));
      return confirm(question) ? send(saved) : options.success(saved);
    } });
    return send(model.previousAttributes());
  };
})();
</script>"""


def script() -> str:
    question = _("Someone else has changed this to:\n{saved}\n\nReplace it with your version?\n{mine}")
    return SCRIPT.replace("QUESTION", htmlsafe_json_dumps(question))


def rejecting_stale(put: Callable[[Any, str], None], model: Any, *columns: str) -> Callable[[Any, str], None]:
    """Wrap a handler's `put`, so that it responds with 409 and the saved values if `columns` have changed."""

    @web.authenticated
    @wraps(put)
    def compare_and_put(self: Any, row_id: str) -> None:
        seen = (self.get_json_body() or {}).get("seen")
        if not isinstance(seen, dict):
            return put(self, row_id)
        session = self.gradebook.db
        try:
            # An update that changes nothing locks the row until `put` commits, in both SQLite and PostgreSQL.
            query = session.query(model).filter(model.id == row_id)
            query.update({columns[0]: getattr(model, columns[0])}, synchronize_session=False)
            row = query.populate_existing().first()
            if row is None or all(_is_same(getattr(row, column), seen.get(column)) for column in columns):
                return put(self, row_id)
            self.set_status(409)
            return self.write(row.to_dict())
        finally:
            session.rollback()

    return compare_and_put


def _is_same(saved: str | float | None, seen: Any) -> bool:
    # Until the server responds to a save, the page holds the score as the text that was typed.
    try:
        return saved == (float(seen) if isinstance(saved, float) else seen)
    except TypeError, ValueError:
        return False

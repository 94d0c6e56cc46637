"""Which Unix account may submit under which student ID on a shared exchange.

Any student can create a folder with any name in the inbound folder, but can't choose who owns it.
"""

import contextlib
import os
from collections.abc import Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

from autograder.submissions.student_ids import key


class Accounts:
    """Maps student IDs to accounts. By default, a student's ID is the name of their account.

    `c.Faultlab.accounts` overrides that with a pattern, such as "jupyter-{id}", or a dict from IDs to names or UIDs."""

    def __init__(self, config: Any) -> None:
        self.inbound = Path(config.Exchange.root, config.CourseDirectory.course_id.strip(), "inbound")
        settings = config.get("Faultlab", {})
        check_owner = config.get("Collect", {}).get("check_owner", config.get("ExchangeCollect", {}).get("check_owner"))
        self.is_shared = bool(settings.get("shared"))
        self.is_enforced = self.is_shared and check_owner is not False
        accounts = settings.get("accounts", {})
        self._pattern: str = accounts if isinstance(accounts, str) else "{id}"
        self._account_by_id: Mapping[str, str | int] = accounts if isinstance(accounts, Mapping) else {}
        self._account_by_key = {key(student): account for student, account in self._account_by_id.items()}

    def is_staff(self, uid: int) -> bool:
        """Return whether `uid` is root or owns the inbound folder. Either one can submit for any student."""
        with contextlib.suppress(OSError):
            return uid in (0, self.inbound.stat().st_uid)
        return uid == 0

    def owns(self, uid: int, student: str) -> bool:
        """Return whether `student` is the ID of the account `uid`.

        IDs ignore case but account names don't. If two accounts match, the ID belongs to the lowercase one."""
        if (account := self._account_by_key.get(key(student))) is not None:
            return account in (uid, account_name(uid))
        expected_name = key(self._pattern.replace("{id}", student))
        if key(account_name(uid)) != expected_name or student.startswith(".") or not student.strip():
            return False
        import pwd

        try:
            return pwd.getpwnam(expected_name).pw_uid == uid
        except KeyError, ValueError:  # no account has the lowercase name
            return self._uid_by_key.get(expected_name, uid) == uid

    def own_id(self) -> str:
        uid = os.getuid()
        name = account_name(uid)
        own_ids = [student for student, account in self._account_by_id.items() if account in (uid, name)]
        # With one account for everyone, only the hub knows who this is. nbgrader has the same rule for "jovyan".
        may_be_shared = not self.is_enforced or self.is_staff(uid) or name == "jovyan"
        if may_be_shared and (hub_user := os.environ.get("JUPYTERHUB_USER")):
            return hub_user
        prefix, _, suffix = self._pattern.partition("{id}")
        return own_ids[0] if own_ids else name.removeprefix(prefix).removesuffix(suffix)

    @cached_property
    def _uid_by_key(self) -> dict[str, int]:
        import pwd

        return {key(entry.pw_name): entry.pw_uid for entry in reversed(pwd.getpwall())}


def account_name(uid: int) -> str:
    import pwd

    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)

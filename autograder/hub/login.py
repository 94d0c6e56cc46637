"""Password login for the accounts that `faultlab setup-hub` creates."""

from typing import Any

from autograder.hub import accounts


def authenticator_class() -> type:
    # Only a class server has JupyterHub installed.
    from jupyterhub.auth import PAMAuthenticator

    class CaseInsensitiveAuthenticator(PAMAuthenticator):
        """Logs "Ann" in as "ann" if that account exists, and passes any other name to PAM unchanged.

        JupyterHub lowercases a username too, but only after PAM has checked it as typed."""

        def authenticate(self, handler: Any, data: dict[str, str]) -> Any:
            lowercase = data["username"].lower()
            if accounts.USERNAME.fullmatch(lowercase) and accounts.entry(lowercase):
                data = {**data, "username": lowercase}
            return super().authenticate(handler, data)

    return CaseInsensitiveAuthenticator

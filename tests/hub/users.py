"""A person who uses the hub over HTTP, the way their browser would."""

from __future__ import annotations

import json
import re
from functools import cached_property
from typing import Any

import requests
import websocket

from tests.hub.machine import TIMEOUT_S, eventually

HOST = "hub.localhost"
URL = f"https://{HOST}"
GRADING = f"https://grading--service.{HOST}/services/grading/"


class User:
    """`server` is the address of the Jupyter server that this user works in."""

    certificate = ""  # the file with the hub's certificate, which signs itself

    def __init__(self, name: str, server: str = "") -> None:
        self.name, self.server = name, server or f"https://{name}.{HOST}/user/{name}/"
        self.session = requests.Session()
        self.session.trust_env = False
        self.session.verify = self.certificate
        self.session.headers["Connection"] = "close"  # The proxy may close an idle one just as it's reused.

    def visit(self, url: str) -> requests.Response:
        return self.session.get(url, timeout=TIMEOUT_S, headers={"Sec-Fetch-Mode": "navigate"})

    def log_in(self, password: str, then: str = "", typed: str = "") -> requests.Response:
        """Return the page that the login leads to. `typed` is another spelling of the username."""
        self.visit(f"{URL}/hub/login")
        xsrf = self.session.cookies.get("_xsrf", domain=HOST)
        form = {"username": typed or self.name, "password": password, "_xsrf": xsrf}
        return self.session.post(f"{URL}/hub/login", params={"next": then}, data=form, timeout=TIMEOUT_S)

    def create_token(self) -> None:
        """Do what the hub's Token page does, and keep the result in `token`."""
        self.visit(f"{URL}/hub/token")
        headers = {"X-XSRFToken": self.session.cookies.get("_xsrf", domain=HOST)}
        self.token = self.session.post(f"{URL}/hub/api/users/{self.name}/tokens", headers=headers).json()["token"]

    def restart_server(self) -> None:
        url, headers = f"{URL}/hub/api/users/{self.name}/server", {"Authorization": f"token {self.token}"}
        self.session.delete(url, headers=headers)
        eventually(lambda: self.session.post(url, headers=headers).ok, "the old server to stop")
        del self.lab

    @cached_property
    def lab(self) -> dict[str, Any]:
        """Wait for JupyterLab, and return its page's configuration."""
        pattern = re.compile(r'id="jupyter-config-data"[^>]*>(.*?)</script>', re.DOTALL)

        def loaded() -> re.Match[str] | None:
            page = self.visit(f"{self.server}lab")
            assert "Spawn failed" not in page.text
            return pattern.search(page.text)

        return json.loads(eventually(loaded, f"{self.name}'s server")[1])

    def request(self, method: str, path: str, /, **body: Any) -> requests.Response:
        headers = {"Authorization": f"token {self.lab['token']}"}
        url = self.server + path
        return self.session.request(method, url, json=body or None, headers=headers, timeout=TIMEOUT_S)

    def api(self, method: str, path: str, /, **body: Any) -> Any:
        response = self.request(method, path, **body)
        assert response.ok, f"{response.status_code}: {response.text[:500]}"
        return response.json()

    def shell(self, command: str, status: int = 0) -> str:
        """Type a command into a new Lab terminal, assert its exit status, and return its output."""
        name = self.api("POST", "api/terminals")["name"]
        address = f"{self.server.replace('https', 'wss')}terminals/websocket/{name}"
        header = {"Authorization": f"token {self.lab['token']}"}
        terminal = websocket.create_connection(address, TIMEOUT_S, header=header, sslopt={"ca_certs": self.certificate})
        try:
            terminal.send(json.dumps(["stdin", f"echo; echo begin:$$; {command}; echo end:$?:\r"]))
            screen = ""
            while not (done := re.search(r"begin:\d+\r\n(.*)end:(\d+):", screen, re.DOTALL)):
                kind, text, *_rest = json.loads(terminal.recv())
                screen += text if kind == "stdout" else ""
        finally:
            terminal.close()
        assert int(done[2]) == status, f"{command}\n{done[1]}"
        return done[1].replace("\r\n", "\n")

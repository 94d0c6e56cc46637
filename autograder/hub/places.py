"""The accounts and paths that `faultlab setup-hub` creates and the running hub relies on."""

import sys
from pathlib import Path

from faultlab.workspace import layout

# Owns the staff folder and the gradebook. It has no password, so staff reach it only through the grading service.
GRADER = "grader"
# Not under /home, which students can fill.
GRADER_HOME = Path("/srv/grader")
HOMES = Path("/home")
STAFF_GROUP = "faultlab-staff"
STUDENT_GROUP = "faultlab-students"

# The course folder, in the grader's home and in each student's. Commands run from the home folder find it by name.
COURSE_FOLDER = layout.NAME
BIN = Path(sys.executable).parent
HUB_CONFIG = Path("/etc/faultlab/jupyterhub_config.py")
PASSWORDS = HUB_CONFIG.with_name("passwords.csv")
ADDRESS = HUB_CONFIG.with_name("url.txt")
HUB_STATE = Path("/var/lib/faultlab/hub")
HUB_DATABASE = HUB_STATE / "jupyterhub.sqlite"
PROXY_PID = HUB_STATE / "proxy.pid"
UNIT = Path("/etc/systemd/system/faultlab-hub.service")
UNIT_RELOAD = UNIT.with_suffix(".service.d") / "reload.conf"
NBGRADER_CONFIG = Path("/etc/jupyter/nbgrader_config.py")
EXCHANGE = Path("/srv/nbgrader/exchange")



# This is an archived term, so it must never use the current term's gradebook or exchange.
import os

archive = os.path.dirname(os.path.abspath(__file__))
load_subconfig("term_config.json", path=archive)
c.CourseDirectory.course_id = 'reliability'
c.CourseDirectory.db_url = "sqlite:///" + os.path.join(archive, "grading", "gradebook.db")
c.Exchange.root = os.path.join(archive, "grading", "exchange")
c.Exchange.cache = os.path.join(archive, "grading", "cache")
c.Exchange.assignment_dir = os.path.join(archive, "work")
if os.path.isdir(os.path.join(archive, "private-checks")):
    c.JudgeExecute.private_dir = os.path.join(archive, "private-checks")

"""What was out is lost if the desk stops twice in a row."""

CHECK = "resilience.restarts"
REPLACE = [("self.out = {}", "self.out = {}\n        store.save([waiting, {}])")]

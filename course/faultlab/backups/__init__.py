"""Review your own backups with the simulator of exercise 3.3. docs/reference/backups.rst is the manual."""

from faultlab.backups.dataset import Dataset
from faultlab.backups.result import Review, Row
from faultlab.backups.review import review_backups

__all__ = ["Dataset", "Review", "Row", "review_backups"]

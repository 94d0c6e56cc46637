"""The links that a partition cuts. Two groups of 400 nodes have 320,000 of them, so they're listed only on demand."""

from collections.abc import Iterable, Iterator, Set

Link = tuple[str, str]  # source and target


class Partition(Set[Link]):
    """The links between nodes of different groups, in sorted order."""

    def __init__(self, groups: tuple[tuple[str, ...], ...]) -> None:
        self._group_of = {name: number for number, group in enumerate(groups) for name in group}
        self._count = len(self._group_of) ** 2 - sum(len(group) ** 2 for group in groups)

    def __contains__(self, link: object) -> bool:
        match link:
            case (source, target) if source in self._group_of and target in self._group_of:
                return self._group_of[source] != self._group_of[target]
        return False

    def __iter__(self) -> Iterator[Link]:
        members = sorted(self._group_of.items())
        return ((source, target) for source, one in members for target, other in members if one != other)

    def __len__(self) -> int:
        return self._count

    @classmethod
    def _from_iterable[Item](cls, links: Iterable[Item]) -> set[Item]:
        """The result of an operator such as `|`."""
        return set(links)

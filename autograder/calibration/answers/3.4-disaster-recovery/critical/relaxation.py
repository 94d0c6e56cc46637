"""Pushes ends later until nothing moves any more."""


def critical_path(steps):
    end = {name: step["minutes"] for name, step in steps.items()}
    depth = dict.fromkeys(steps, 0)  # this keeps growing even in a cycle that takes no time
    via = dict.fromkeys(steps)
    for _round in range(len(steps) + 1):
        moved = False
        for name, step in steps.items():
            for before in step["after"]:
                if before not in steps:
                    raise ValueError(before)
                if depth[name] <= depth[before]:
                    depth[name], moved = depth[before] + 1, True
                if via[name] is None or end[before] + step["minutes"] > end[name]:
                    end[name], via[name], moved = end[before] + step["minutes"], before, True
        if not moved:
            break
    else:
        raise ValueError("a circle")
    names = [max(end, key=end.get)]
    while via[names[0]]:
        names.insert(0, via[names[0]])
    return end[names[-1]], names

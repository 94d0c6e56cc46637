"""As few copies as will do, and caches for the video service."""


def three(*copies, **more):
    return {"copies": list(copies), "read": 2, "write": 2, **more}


def local(*copies, **more):
    return {"copies": list(copies), "partition_read": "mark", "partition_write": "accept", **more}


CAP_STRATEGY = {
    "position": local("eu", "us", "asia", "oce"),
    "score": local("eu", "us", "asia", "oce", merge="counter"),
    "trade": three("us", "oce", "asia", merge="none", partition_read="mark"),
    "allergies": local("city", "second", "west", "north", read=3, write=2, merge="set"),
    "results": local("city", "second", "west", "north", write=2, merge="set"),
    "dispensing": local("city", "second", "west", "north", read=3, write=2, merge="none", partition_write="refuse"),
    "files": local("us", write=1, cache_s=10**7),
    "pages": local("eu", write=1, cache_s=20),
    "takedowns": three("us", "asia", "oce", partition_read="mark", merge="set", cache_s=15, stale_s=50),
}

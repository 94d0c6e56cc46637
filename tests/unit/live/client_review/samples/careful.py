"""A client that does everything right, and uses the whole of its deadline."""

import asyncio
import random
import time
import uuid
from email.utils import parsedate_to_datetime

import httpx

DEADLINE_S = 3
pool = httpx.AsyncClient(timeout=1)


def asked_wait_s(response):
    value = response.headers.get("Retry-After", "0")
    return float(value) if value.isdecimal() else parsedate_to_datetime(value).timestamp() - time.time()


async def charge(url):
    headers = {"Idempotency-Key": str(uuid.uuid4())}
    async with asyncio.timeout(DEADLINE_S):
        for attempt in range(10):
            wait_s = random.uniform(0, 0.5 * 2**attempt)
            try:
                response = await pool.post(url, json={"amount": 5}, headers=headers)
            except httpx.TransportError:
                pass
            else:
                if response.status_code not in (429, 503):
                    return response.raise_for_status().json()
                wait_s += asked_wait_s(response)
            await asyncio.sleep(wait_s)

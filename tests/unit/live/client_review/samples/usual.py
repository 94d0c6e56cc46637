"""Each library as people usually set it up."""

import aiohttp
import httpx
import requests
import tenacity
from requests.adapters import HTTPAdapter
from urllib3 import Retry

session = requests.Session()
retries = Retry(total=3, backoff_factor=0.25, status_forcelist=[502, 503, 504], allowed_methods=["POST"])
session.mount("http://", HTTPAdapter(max_retries=retries))
pool = httpx.Client(timeout=0.5)


def with_requests(url):
    return session.post(f"{url}/charges", json={"amount": 5}, timeout=0.5).json()


@tenacity.retry(stop=tenacity.stop_after_attempt(3), wait=tenacity.wait_exponential(multiplier=0.5))
def with_tenacity(url):
    pool.post(url, json={"amount": 5}).raise_for_status()


async def with_aiohttp(url):
    async with aiohttp.ClientSession() as client, client.post(url, json={"amount": 5}) as response:
        return await response.json()

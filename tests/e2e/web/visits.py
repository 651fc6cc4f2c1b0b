"""Uses a web application as a person or an agent would: visits.py PROGRAM URL SECRET ROUNDS CA_FILE.

Prints one JSON line for each round. Each round has a new browser profile or MCP session.
"""

import asyncio
import http.cookiejar
import io
import json
import os
import shutil
import ssl
import sys
import uuid
from urllib.parse import urlsplit

import httpx
from mcp import ClientSession
from mcp.client.sse import sse_client
from mcp.client.streamable_http import streamablehttp_client
from PIL import Image
from playwright.sync_api import Browser, Page, sync_playwright

PROGRAM, URL, SECRET, ROUNDS, CA_FILE = sys.argv[1:]
FLAGS = ["--disable-gpu", "--disable-quic", "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND"]


def upload(name: str, content: bytes) -> dict:
    return {"name": name, "mimeType": "application/octet-stream", "buffer": content}


def wagtail(page: Page) -> None:
    page.goto(f"{URL}/admin/images/add/")
    page.fill("[name=username]", "admin")
    page.fill("[name=password]", SECRET)
    page.click("button[type=submit]")
    title, image = uuid.uuid4().hex, io.BytesIO()
    Image.frombytes("RGB", (300, 300), os.urandom(270_000)).save(image, "PNG")
    page.fill("[name=title]", title)
    page.set_input_files("[name=file]", upload(f"{title}.png", image.getvalue()))
    page.click("main button[type=submit]")
    page.wait_for_url("**/admin/images/")
    page.wait_for_function("title => document.querySelector(`img[src*='${title}']`)?.naturalWidth > 0", arg=title[:12])


def jupyter(page: Page) -> None:
    name = uuid.uuid4().hex
    page.goto(f"{URL}/lab/workspaces/{name}")
    page.fill("#password_input", SECRET)
    page.click("#login_submit")
    page.click(".jp-LauncherCard[data-category=Notebook]")
    with page.expect_file_chooser() as chooser:
        page.get_by_title("Upload Files").first.click()
    with page.expect_response(lambda response: response.request.method == "PUT" and f"contents/{name}" in response.url):
        chooser.value.set_files(upload(f"{name} #1;ü.bin", os.urandom(500_000)))
    page.get_by_text("| Idle").wait_for()
    page.fill(".jp-Notebook .cm-content", f"print('size', len(open('{name} #1;ü.bin', 'rb').read()))")
    page.keyboard.press("Shift+Enter")
    page.get_by_text("size 500000").wait_for()


def streamlit(page: Page) -> None:
    page.goto(URL)
    page.set_input_files("input[type=file]", upload("large.bin", os.urandom(12_000_000)))
    page.get_by_text("received 12000000").wait_for()
    page.get_by_role("button", name="Recall").click()
    page.get_by_text("recalled 12000000").wait_for()


def browse(browser: Browser) -> dict:
    credentials = {"username": "buyer", "password": SECRET}
    with browser.new_context(ignore_https_errors=True, http_credentials=credentials) as context:
        context.set_default_timeout(90_000)
        page, responses, errors = context.new_page(), [], []
        page.on("response", lambda response: responses.append((response.status, response.url)))
        # A navigation aborts the previous page's requests. Other hosts, such as Gravatar, are blocked.
        expected = ("net::ERR_ABORTED", "net::ERR_NAME_NOT_RESOLVED", "net::ERR_INTERNET_DISCONNECTED")
        page.on("requestfailed", lambda sent: sent.failure in expected or errors.append((sent.failure, sent.url)))
        page.on("websocket", lambda socket: socket.on("socketerror", lambda error: errors.append(error)))
        try:
            {"wagtail": wagtail, "jupyter": jupyter, "streamlit": streamlit}[PROGRAM](page)
        except Exception as error:
            errors.append(f"{error}\n{page.inner_text('body')[:500]}")
        return {"requests": len(responses), "errors": errors + [each for each in responses if each[0] >= 400]}


def client_without_cookies(**options: object) -> httpx.AsyncClient:
    jar = http.cookiejar.CookieJar(http.cookiejar.DefaultCookiePolicy(allowed_domains=[]))
    return httpx.AsyncClient(**options, cookies=jar, verify=ssl.create_default_context(cafile=CA_FILE), trust_env=False)


async def call_tools(number: int) -> dict:
    connect, path = (sse_client, "sse") if PROGRAM == "sse" else (streamablehttp_client, "mcp")
    url = urlsplit(URL)
    headers = {"Host": url.hostname, "Authorization": f"Bearer {SECRET}", "X-Forwarded-For": f"192.0.2.{number}"}
    transport = connect(f"https://127.0.0.1:{url.port}/{path}", headers, httpx_client_factory=client_without_cookies)
    async with asyncio.timeout(90), transport as streams, ClientSession(*streams[:2]) as session:
        await session.initialize()
        sizes = [1, 1000, 1_000_000, 2, 3]
        results = [int((await session.call_tool("length", {"text": "x" * size})).content[0].text) for size in sizes]
    return {"requests": len(sizes), "errors": [] if results == sizes else results}


if PROGRAM in ("sse", "streamable-http"):
    for number in range(int(ROUNDS)):
        print(json.dumps(asyncio.run(call_tools(number))), flush=True)
else:
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(executable_path=shutil.which("chromium"), args=FLAGS)
        for _ in range(int(ROUNDS)):
            print(json.dumps(browse(chromium)), flush=True)

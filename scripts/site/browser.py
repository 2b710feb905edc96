"""Shows a folder in Chromium without a window, through WebDriver. The browser resolves no host but 127.0.0.1."""

import json
import os
import re
import shutil
import subprocess
import threading
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from http.client import HTTPConnection
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

MAX_WAIT_SECONDS = 120
ARGUMENTS = [
    "--headless=new",
    "--disable-gpu",
    "--disable-dev-shm-usage",  # in containers, /dev/shm is often too small
    "--disable-background-networking",
    "--disable-component-update",
    "--force-prefers-reduced-motion",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--window-size=1400,900",
    *(["--no-sandbox"] if os.geteuid() == 0 else []),  # Chromium's sandbox does not work for root
]


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Browser:
    def __init__(self, driver_port, site):
        self.driver_port, self.site, self.session = driver_port, site, "/session"
        millis = MAX_WAIT_SECONDS * 1000
        options = {"binary": shutil.which("chromium"), "args": ARGUMENTS, "browserStartupTimeout": millis}
        wanted = {"goog:chromeOptions": options, "timeouts": {"script": millis}}
        self.session += "/" + self.call("POST", "", capabilities={"alwaysMatch": wanted})["sessionId"]

    def call(self, method, path, **body):
        with closing(HTTPConnection("127.0.0.1", self.driver_port, timeout=2 * MAX_WAIT_SECONDS)) as connection:
            connection.request(method, self.session + path, json.dumps(body) if body else None)
            response = connection.getresponse()
            value = json.load(response)["value"]
        if response.status != 200:
            raise RuntimeError(value["message"])
        return value

    def open(self, page):
        self.call("POST", "/url", url=self.site + page)

    def run(self, script):
        return self.call("POST", "/execute/sync", script=script, args=[])

    def wait_for(self, expression):
        """Returns the value of a JavaScript expression as soon as it is truthy."""
        return self.run(f"while (!({expression})) await new Promise(wake => setTimeout(wake, 50)); return {expression}")

    def paste(self, text):
        """Inserts text without a key press, as the menu of the mouse does."""
        self.call("POST", "/goog/cdp/execute", cmd="Input.insertText", params={"text": text})

    def press(self, keys):
        presses = [{"type": event, "value": key} for key in keys for event in ("keyDown", "keyUp")]
        self.call("POST", "/actions", actions=[{"type": "key", "id": "keyboard", "actions": presses}])

    def close(self):
        self.call("DELETE", "")


def port_of(driver):
    for line in driver.stdout:
        if started := re.search(r"successfully on port (\d+)", line):
            return int(started[1])
    raise RuntimeError("chromedriver did not start")


@contextmanager
def browse(folder):
    with ExitStack() as opened:
        server = opened.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietHandler, directory=folder)))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        opened.callback(server.shutdown)
        driver = opened.enter_context(subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True))
        opened.callback(driver.terminate)
        yield opened.enter_context(closing(Browser(port_of(driver), f"http://127.0.0.1:{server.server_port}/")))

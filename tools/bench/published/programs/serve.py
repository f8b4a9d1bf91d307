"""The half of the glue that serve.mjs is for Node programs: it offers a program's functions over HTTP."""
import asyncio
import json
import os
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import ThreadingMixIn
from urllib.parse import unquote

# `url` leads to the service.
url = os.environ['SERVICE_URL']
node_id = os.environ['NODE_ID']
package = os.environ['PUBLISHED_LIBRARY'].split('-', 1)[1].rsplit('-', 1)[0]


def event_loop():
    """Starts an event loop in a thread. The result runs a coroutine there, and waits for it."""
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return lambda coroutine: asyncio.run_coroutine_threadsafe(coroutine, loop).result()


class Server(ThreadingMixIn, HTTPServer):
    daemon_threads = True
    request_queue_size = 128


def serve(**operations):
    """Each call gets a thread of its own."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            _, name, value = self.path.split('/')
            try:
                result = operations[name](json.loads(unquote(value)))
                status, text = 200, '' if result is None else json.dumps(result)
            except Exception as error:
                status, text = 500, repr(error)
            body = text.encode()
            self.send_response_only(status)
            self.send_header('Content-Length', len(body))
            self.end_headers()
            self.wfile.write(body)

    Server((os.environ['NODE_HOST'], int(os.environ['NODE_PORT'])), Handler).serve_forever()

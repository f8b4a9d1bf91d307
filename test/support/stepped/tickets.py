"""Hands out numbers over HTTP. With ROLE=node it asks the service for each of them, and with ROLE=client it is a client of Umpire."""
import json, os, sys, threading, uuid
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lock = threading.Lock()


def fetch(host, port):
    connection = HTTPConnection(host, port, timeout=1)
    connection.request('GET', '/')
    return json.loads(connection.getresponse().read())


def next_number():
    with lock, open('data/numbers', 'ab', buffering=0) as file:
        file.write(b'.')
        os.fsync(file.fileno())
        return file.tell()


def check(number):
    line = {'assert_type': 'always', 'message': 'the number is small', 'hit': True, 'condition': number <= int(os.environ['MOST'])}
    with open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'w') as file:
        print(json.dumps({'antithesis_assert': line}), file=file)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if os.environ['ROLE'] == 'node':
            number = fetch(os.environ['SERVICE_HOST'], int(os.environ['SERVICE_PORT']))[0]
            check(number)
        else:
            number = next_number()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps([number, str(uuid.uuid4()), id(self)]).encode())

    def log_message(self, *_):
        pass


def be_client():
    for line in sys.stdin:
        request = json.loads(line)
        if request['type'] == 'open':
            node, response = request['node'], {'type': 'ok'}
        else:
            try:
                response = {'type': 'ok', 'value': fetch(node['host'], node['ports']['http'])[0]}
            except (OSError, ValueError, HTTPException) as error:
                response = {'type': 'info', 'error': str(error)}
        print(json.dumps(response))


if os.environ['ROLE'] == 'client':
    be_client()
else:
    ThreadingHTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Handler).serve_forever()

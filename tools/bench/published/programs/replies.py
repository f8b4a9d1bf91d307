"""Sends a list of texts, one on each line, to a server that echoes them, and answers with what came back."""
import tempfile

from serve import event_loop, package, serve, url

# Without a limit, a call may rightly wait for minutes or for ever on a silent connection.
TIMEOUT = 2


def with_urllib3():
    import urllib3

    http = urllib3.PoolManager(timeout=TIMEOUT)

    def download(body):
        response = http.request('POST', url, body=body, preload_content=False)
        try:
            # Every version takes a head that is cut short for a whole response. That is not the published bug.
            if not response.headers.get('Content-Length'):
                raise ConnectionError('The response ends inside its head.')
            return b''.join(response.stream())
        finally:
            response.release_conn()

    return download


def with_aiohttp():
    import aiohttp

    async def connect():
        return aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=TIMEOUT), raise_for_status=True)

    async def upload(body):
        with tempfile.NamedTemporaryFile(dir='.', buffering=0) as stored:
            stored.write(body)
            with open(stored.name, 'rb') as file:
                async with session.put(url, data=file) as response:
                    return await response.read()

    run = event_loop()
    session = run(connect())
    return lambda body: run(upload(body))


send = {'urllib3': with_urllib3, 'aiohttp': with_aiohttp}[package]()
serve(echo=lambda texts: send('\n'.join(texts).encode()).decode().splitlines())

"""Sends a message to the node's own worker, and answers when that has heard it. With an argument, this file is the worker."""
import subprocess
import sys
import threading
import time
from pathlib import Path

from serve import node_id, package, serve, url

# Without a limit, a call may rightly wait for ever on a silent connection.
TIMEOUTS = {'socket_timeout': 2, 'socket_connect_timeout': 2}
name = f'node{node_id}'


def note(message):
    Path(f'heard{message}').touch()


def with_celery():
    from celery import Celery

    app = Celery('pubsub', broker=url)
    app.conf.update(task_default_queue=name, broker_transport_options=TIMEOUTS)
    task = app.task(note, name='note')
    # The default is one process for each core.
    return task.delay, lambda: app.worker_main(['worker', '--concurrency=1', f'--hostname={name}'])


def with_rq():
    from redis import Redis
    from rq import Worker
    from rq.command import parse_payload, send_command

    class Listener(Worker):
        def handle_payload(self, message):
            super().handle_payload(message)
            note(parse_payload(message)['message'])

    def send(message):
        # An idle worker ignores this command.
        send_command(redis, Path('worker').read_text(), 'kill-horse', message=message)

    def work():
        # The name of a dead worker stays taken for minutes, so each one gets a new name from RQ.
        worker = Listener([name], connection=Redis.from_url(url))
        Path('worker').write_text(worker.name)
        worker.work()

    redis = Redis.from_url(url, **TIMEOUTS)
    return send, work


def supervise():
    """Both manuals ask for a process manager that starts a worker again when it ends."""
    while True:
        subprocess.run([sys.executable, '-Bsu', __file__, 'worker'])
        time.sleep(1)


def hear(message):
    mark = Path(f'heard{message}')
    mark.unlink(missing_ok=True)
    send(message)
    # A message may be lost, so the wait for it has an end.
    deadline = time.monotonic() + 2
    while not mark.exists():
        if time.monotonic() > deadline:
            raise TimeoutError('The worker has not heard the message.')
        time.sleep(0.01)
    mark.unlink()


send, work = {'kombu': with_celery, 'rq': with_rq}[package]()
if sys.argv[1:]:
    work()
else:
    threading.Thread(target=supervise, daemon=True).start()
    serve(hear=hear)

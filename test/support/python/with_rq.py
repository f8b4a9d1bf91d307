"""The service of outbox.py, with RQ as its queue. As a program, this file is the worker, which forks for each job."""

import os

import outbox
from redis import Redis
from rq import Queue, Worker

redis = Redis.from_url(os.environ["REDIS_URL"], socket_connect_timeout=2)
queue = Queue(connection=redis)


def create_app():
    return outbox.create_app(lambda order: queue.enqueue(outbox.write_receipt, order).id)


if __name__ == "__main__":
    Worker([queue], connection=redis).work(logging_level="WARNING")

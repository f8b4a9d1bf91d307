"""The service of outbox.py, with Celery and Redis as its queue."""

import os

import outbox
from celery import Celery

celery = Celery("with_celery", broker=os.environ["REDIS_URL"])
celery.conf.broker_connection_max_retries = None
celery.conf.broker_transport_options = {"socket_timeout": 5, "socket_connect_timeout": 2}


@celery.task
def write_receipt(order):
    outbox.write_receipt(order)


def create_app():
    return outbox.create_app(lambda order: write_receipt.delay(order).id)

"""
A correct service whose receipts are written by jobs, on Flask and psycopg 3. A queue may lose or repeat a job. So the
job is idempotent, and a thread enqueues it again for each order that has waited too long.
"""

import os
import threading
import time

import psycopg
from flask import Flask
from varying import varying

OVERDUE = """
    UPDATE orders SET enqueued = now()
    WHERE NOT is_done AND enqueued < now() - interval '10 seconds' RETURNING id"""
WRITE_RECEIPT = """
    WITH claimed AS (UPDATE orders SET is_done = true WHERE id = %s AND NOT is_done RETURNING id)
    INSERT INTO receipts SELECT id FROM claimed"""


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=2)


def write_receipt(order):
    with connect() as connection:
        connection.execute(WRITE_RECEIPT, [order])


def enqueue_overdue(app, enqueue):
    while True:
        time.sleep(2)
        try:
            with connect() as connection:
                overdue = connection.execute(OVERDUE).fetchall()
            for (order,) in overdue:
                enqueue(order)
        except Exception as error:
            app.logger.warning("overdue orders were not enqueued: %s", error)


def create_app(enqueue):
    """`enqueue` takes an order, and returns the id of its job."""
    app = Flask(__name__)

    @app.post("/orders/<int:order>")
    def place_order(order):
        with connect() as connection:
            connection.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order])
        return {"job": enqueue(order), **varying()}

    threading.Thread(target=enqueue_overdue, args=(app, enqueue), daemon=True).start()
    return app

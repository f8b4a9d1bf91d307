"""
Ten model-planted races, on FastAPI and psycopg 3. FIXED=1 removes them all. Each route hands out tickets, and its race
can hand out the same ticket twice. FastAPI runs a plain function in a thread, and an async function in its event loop.
"""

import asyncio
import collections
import contextlib
import itertools
import os
import queue
import threading
import time
import uuid

import psycopg
from fastapi import FastAPI

FIXED = os.environ.get("FIXED") == "1"
# Memory begins empty in each process, so its tickets are unique only together with this.
PROCESS = uuid.uuid4().hex[:8]

app = FastAPI()

# Races in memory. The fix of each is a lock.

thread_lock = threading.Lock() if FIXED else contextlib.nullcontext()
task_lock = asyncio.Lock() if FIXED else contextlib.nullcontext()
counters = collections.Counter()
sequences = {}
taken_seats = set()


@app.post("/update-around-io")
def update_around_io():
    with thread_lock:
        number = counters["io"]
        with open(os.devnull, "w") as log:
            log.write(f"ticket {number}\n")
        counters["io"] = number + 1
    return f"{PROCESS}-{number}"


@app.post("/update-around-computing")
def update_around_computing():
    with thread_lock:
        number = counters["computing"]
        checksum = number
        for step in range(100_000):
            checksum = (checksum * 31 + step) % 65_521
        counters["computing"] = number + 1
    return f"{PROCESS}-{number}-{checksum}"


def successor(number):
    return number + 1


@app.post("/update-around-call")
def update_around_call():
    with thread_lock:
        number = counters["call"]
        counters["call"] = successor(number)
    return f"{PROCESS}-{number}"


def load_sequence():
    time.sleep(0.002)
    return itertools.count()


@app.post("/lazy-initialization")
def lazy_initialization():
    period = int(time.monotonic() * 10)
    with thread_lock:
        sequence = sequences.get(period)
        if sequence is None:
            sequence = sequences[period] = load_sequence()
    return f"{PROCESS}-{period}-{next(sequence)}"


@app.post("/check-then-await")
async def check_then_await():
    async with task_lock:
        seat = next(seat for seat in itertools.count(len(taken_seats)) if seat not in taken_seats)
        await asyncio.sleep(0.001)
        taken_seats.add(seat)
    return f"{PROCESS}-{seat}"


# Races in SQL.

idle_connections = queue.SimpleQueue()


@contextlib.contextmanager
def connected():
    try:
        connection = idle_connections.get_nowait()
    except queue.Empty:
        connection = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=2)
    try:
        yield connection
    finally:
        if not connection.closed:
            idle_connections.put(connection)


def value_of(connection, query):
    return connection.execute(query).fetchone()[0]


@app.post("/read-then-update")
def read_then_update():
    lock = "FOR UPDATE" if FIXED else ""
    with connected() as connection, connection.transaction():
        number = value_of(connection, f"SELECT value FROM counters WHERE id = 0 {lock}")
        connection.execute("UPDATE counters SET value = %s WHERE id = 0", [number + 1])
    return number


@app.post("/lock-without-transaction")
def lock_without_transaction():
    with connected() as connection, connection.transaction() if FIXED else contextlib.nullcontext():
        number = value_of(connection, "SELECT value FROM counters WHERE id = 0 FOR UPDATE")
        connection.execute("UPDATE counters SET value = %s WHERE id = 0", [number + 1])
    return number


@app.post("/check-then-insert")
def check_then_insert():
    with connected() as connection, connection.transaction():
        if FIXED:
            connection.execute("LOCK TABLE invoices")
        number = value_of(connection, "SELECT coalesce(max(number), 0) + 1 FROM invoices")
        connection.execute("INSERT INTO invoices VALUES (%s)", [number])
    return number


@app.post("/write-skew")
def write_skew(id: int):
    level = "SERIALIZABLE" if FIXED else "REPEATABLE READ"
    with connected() as connection:
        while True:
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                with connection.transaction():
                    connection.execute(f"SET TRANSACTION ISOLATION LEVEL {level}")
                    total = value_of(connection, "SELECT sum(value) FROM counters")
                    connection.execute("UPDATE counters SET value = value + 1 WHERE id = %s", [id % 2])
                return total


@app.post("/claim-without-lock")
def claim_without_lock():
    lock = "FOR UPDATE SKIP LOCKED" if FIXED else ""
    oldest = f"SELECT id FROM jobs WHERE NOT is_claimed ORDER BY id LIMIT 1 {lock}"
    with connected() as connection:
        connection.execute("INSERT INTO jobs DEFAULT VALUES")
        return value_of(connection, f"UPDATE jobs SET is_claimed = true WHERE id = ({oldest}) RETURNING id")

"""An application that throws an exception at the moment that FAILS names."""

import os
import threading
import time

from flask import Flask

FAILS = os.environ["FAILS"]
app = Flask(__name__)
first_request = threading.Event()
served = []


class OutOfStock(Exception):
    pass


def sell():
    raise OutOfStock("none left")


@app.get("/")
def home():
    first_request.set()
    served.append(True)
    if FAILS == "always" or (FAILS == "later" and len(served) > 20):
        sell()
    return "ok"


if FAILS == "start":
    sell()

if __name__ == "__main__":
    address = {"host": os.environ["HOST"], "port": int(os.environ["PORT"])}
    threading.Thread(target=app.run, kwargs=address, daemon=True).start()
    first_request.wait()
    time.sleep(0.5)
    sell()

"""Values that differ between real runs. The services put them in their responses, so a simulated run repeats only if they do."""

import datetime
import os
import random
import secrets
import threading
import time
import uuid


def varying():
    return {
        "uuid": str(uuid.uuid4()),
        "hash": str(hash("umpire")),
        "set": list({"a", "b", "c", "d", "e"}),
        "id": id(object()),
        "random": random.random(),
        "secret": secrets.token_hex(4),
        "time": time.time(),
        "now": datetime.datetime.now().isoformat(),
        "monotonic": time.monotonic(),
        "processor": time.process_time(),
        "pid": os.getpid(),
        "thread": threading.get_ident(),
    }

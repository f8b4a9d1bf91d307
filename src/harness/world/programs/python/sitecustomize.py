"""Every simulated Python loads this. It asks for addresses that repeat, and lets `umpire replay --break-at` stop the process."""
import _signal
import os
import sys

FOLDER = os.path.dirname(__file__)


def check_request(*_):
    if os.path.exists(f'{FOLDER}/break-at'):
        import umpire_break_at
        umpire_break_at.arm(f'{FOLDER}/break-at')


def load_hidden_module():
    """This file hides the `sitecustomize` of the installation."""
    own = sys.modules.pop(__name__)
    position = sys.path.index(FOLDER)
    del sys.path[position]
    try:
        __import__(__name__)
    except ModuleNotFoundError as error:
        if error.name != __name__:
            raise
    finally:
        sys.modules['umpire_sitecustomize'] = own
        sys.modules.setdefault(__name__, own)
        sys.path.append(FOLDER)


# See native/library/heap.c.
os.close(os.open(f'{os.path.dirname(FOLDER)}/heap', os.O_RDONLY))
load_hidden_module()
# Other programs ignore this signal by default.
_signal.signal(_signal.SIGURG, check_request)
check_request()

"""Stops in pdb at the first line of the user's own files that runs from now on, in any thread."""
import json
import os
import pdb
import sys
import sysconfig
import threading
import time

# native/shared.h has these descriptors.
TERMINAL_IN, TERMINAL_OUT = 905, 906
# For so many seconds only the line of the finding counts. A thread may be interrupted on its way there.
PLACE_SECONDS = 0.02
NOT_OF_USER = ('<', os.path.dirname(__file__), sysconfig.get_path('stdlib') + '/')


class Terminal:
    def readline(self):
        line = b''
        while not line.endswith(b'\n') and (byte := os.read(TERMINAL_IN, 1)):
            line += byte
        return line.decode(errors='replace')

    def write(self, text):
        os.write(TERMINAL_OUT, text.encode(errors='replace'))

    def flush(self):
        pass


class Debugger(pdb.Pdb):
    """Quitting would raise an error in the program, and the run would blame the program for it."""

    def set_quit(self):
        self.clear_all_breaks()
        self.set_continue()

    def do_quit(self, _):
        """Remove all breakpoints, and let the run go on to its end."""
        self.set_quit()
        return True

    do_q = do_exit = do_EOF = do_quit


def is_own(file):
    return not file.startswith(NOT_OF_USER) and '-packages/' not in file and '/bin/' not in file


def trace_all_threads(trace):
    threading.settrace(trace)
    for frame in sys._current_frames().values():
        while frame:
            frame.f_trace = trace
            frame = frame.f_back
    if hasattr(threading, 'settrace_all_threads'):
        threading.settrace_all_threads(trace)
    else:
        trace_other_threads(trace)
        sys.settrace(trace)


def trace_other_threads(trace):
    """Before Python 3.12, only a function of C can be set for another thread. That function then sets the one of Python."""
    import ctypes
    pointer, api = ctypes.c_void_p, ctypes.PyDLL(None)
    api.PyInterpreterState_Get.restype = api.PyInterpreterState_ThreadHead.restype = api.PyThreadState_Next.restype = pointer

    @ctypes.PYFUNCTYPE(ctypes.c_int, pointer, ctypes.py_object, ctypes.c_int, pointer)
    def begin(_given, frame, _event, _argument):
        frame.f_trace = trace
        sys.settrace(trace)
        return 0

    trace.begin = begin
    thread = api.PyInterpreterState_ThreadHead(pointer(api.PyInterpreterState_Get()))
    while thread:
        api._PyEval_SetTrace(pointer(thread), begin, None)
        thread = api.PyThreadState_Next(pointer(thread))


def arm(request_path):
    with open(request_path) as file:
        request = json.load(file)
    place = request.get('place')
    place_end = time.monotonic() + PLACE_SECONDS if place else 0
    is_installed = request['hasOnlyPackages'] and not is_own(getattr(sys.modules['__main__'], '__file__', '<string>'))

    def is_of_user(file):
        return '-packages/' in file if is_installed else is_own(file)

    def trace(frame, event, _argument):
        file = frame.f_code.co_filename
        is_in_file = place is not None and os.path.abspath(file) == place['file']
        if not is_in_file and not is_of_user(file):
            return None
        is_at_place = is_in_file and frame.f_lineno == place['line']
        if event != 'line' or not (is_at_place or (is_of_user(file) and time.monotonic() > place_end)):
            return trace
        try:
            # Only the first thread of all processes can remove the file.
            os.remove(request_path)
        except FileNotFoundError:
            return sys.settrace(None)
        return stop(frame, request['title'])

    trace_all_threads(trace)


def stop(frame, title):
    terminal = Terminal()
    terminal.write(f'{title}\n')
    debugger = Debugger(stdin=terminal, stdout=terminal, nosigint=True, readrc=False)
    debugger.use_rawinput = False
    debugger.set_trace(frame)
    debugger.set_step()
    return debugger.trace_dispatch(frame, 'line', None)

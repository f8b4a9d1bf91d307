import ctypes, os, signal, threading, time
from family import Family, checked, libc

NUMBERS = [signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGURG, signal.SIGRTMIN]


def set_of(numbers):
    return (ctypes.c_ulong * 16)(sum(1 << number - 1 for number in set(numbers)))


class Signals(Family):
    WEIGHTS = {'do_send': 3, 'do_mask': 2, 'do_handled': 2}

    def __init__(self, *given):
        super().__init__(*given)
        self.handled = []
        for number in NUMBERS:
            signal.signal(number, self.handle)

    def handle(self, number, _frame):
        self.handled.append(number)

    def number(self):
        return int(self.pick(*NUMBERS))

    def do_action(self):
        return self.step(lambda number, ignores: signal.signal(number, signal.SIG_IGN if ignores else self.handle) == signal.SIG_IGN,
                         self.number(), self.pick(False, False, True))

    def do_mask(self):
        how = int(self.pick(signal.SIG_BLOCK, signal.SIG_BLOCK, signal.SIG_UNBLOCK, signal.SIG_SETMASK, 9))
        return self.step(lambda *given: sorted(map(int, signal.pthread_sigmask(*given))), how, [self.number(), self.pick(self.number(), 9)])

    def do_send(self):
        def send(way, number):
            if way == 'process':
                os.kill(os.getpid(), number)
            elif way == 'thread':
                signal.pthread_kill(threading.get_ident(), number)
            elif os.fork() == 0:
                os._exit(libc.kill(os.getppid(), number))
            else:
                os.wait()

        return self.step(send, self.pick('process', 'thread', 'child'), self.pick(self.number(), self.number(), self.number(), 0, 99))

    def do_handled(self):
        return self.step(lambda: sorted(self.handled))

    def do_pending(self):
        return self.step(lambda: sorted(map(int, signal.sigpending())))

    def do_take(self):
        def take(numbers, seconds):
            info = signal.sigtimedwait(numbers, seconds)
            return info and (info.si_signo, info.si_signo == signal.SIGALRM or info.si_code)

        return self.step(take, [self.number(), self.number()], self.pick(0, 0, 0.001))

    def do_descriptor(self):
        def read(numbers):
            with open(checked(libc.signalfd(-1, set_of(numbers), os.O_NONBLOCK)), 'rb', buffering=0) as source:
                return (source.read(128) or b'')[:4]

        return self.step(read, [self.number(), self.number()])

    def do_poll(self):
        return self.step(lambda mask, ns: checked(libc.ppoll(None, 0, (ctypes.c_long * 2)(0, ns), set_of(mask))),
                         [self.number(), self.number()], self.pick(0, 100000, -1))

    def do_timer(self):
        def run(which, seconds):
            signal.setitimer(which, seconds)
            while signal.getitimer(which)[0] > 0:
                time.sleep(0.001)
            time.sleep(0.001)

        return self.step(run, *self.pick((0, 0.0005), (0, 0), (0, -1), (7, 1)))

    def do_alarm(self):
        return self.step(lambda seconds: (signal.alarm(seconds) > 0, signal.alarm(0) > 0), self.pick(0, 900))

    def do_child(self):
        def end(number, way):
            source, sink = os.pipe()
            child = os.fork()
            if child == 0:
                signal.pthread_sigmask(signal.SIG_BLOCK, NUMBERS)
                os.close(sink)
                os.read(source, 1)
                os._exit(7)
            early = os.waitpid(child, os.WNOHANG)
            os.kill(child, number)
            os.close(sink)
            os.close(source)
            return early, os.waitpid(child, 0)[1] & ~0x80 if way == 'wait4' else os.waitid(os.P_PID, child, os.WEXITED).si_status

        return self.step(end, int(self.pick(0, signal.SIGKILL, signal.SIGTERM, signal.SIGHUP)), self.pick('wait4', 'waitid'))

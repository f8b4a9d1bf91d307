import fcntl, os, select, socket, threading, time
from family import Family


class Polling(Family):
    """Pipes, event counters and Unix sockets. They block only while a thread is about to end the wait."""

    WEIGHTS = {'do_write': 2, 'do_register': 1}

    def __init__(self, *given):
        super().__init__(*given)
        self.epoll = select.epoll()
        self.fds = []
        self.keep(*os.pipe())

    def keep(self, *fds):
        for fd in fds:
            os.set_blocking(fd, False)
        self.fds += fds
        return fds

    def fd(self):
        return self.pick(*self.fds)

    def events(self):
        return self.bits(select.EPOLLIN, select.EPOLLOUT, select.EPOLLRDHUP) or select.EPOLLIN

    def do_pipe(self):
        return self.step(lambda: self.keep(*os.pipe()))

    def do_pair(self):
        kind = self.pick(socket.SOCK_STREAM, socket.SOCK_DGRAM, socket.SOCK_SEQPACKET)
        return self.step(lambda kind: self.keep(*[one.detach() for one in socket.socketpair(type=kind)]), kind)

    def do_counter(self):
        return self.step(lambda *given: self.keep(os.eventfd(*given)), self.pick(0, 2), self.bits(os.EFD_SEMAPHORE))

    def do_close(self):
        return self.step(os.close, self.fds.pop(self.chance.randrange(len(self.fds)))) if len(self.fds) > 1 else None

    def do_dup(self):
        return self.step(lambda fd: self.keep(os.dup(fd)), self.fd())

    def do_read(self):
        return self.step(lambda fd, size: len(os.read(fd, size)), self.fd(), self.pick(0, 1, 8, 5000, 70000))

    def do_write(self):
        return self.step(lambda fd, size: os.write(fd, b'\1' * size), self.fd(), self.pick(0, 1, 8, 8, 4096, 5000))

    def do_fill(self):
        def fill(fd):
            fcntl.fcntl(fd, fcntl.F_GETPIPE_SZ)
            return os.write(fd, bytes(70000))

        return self.step(fill, self.fd())

    def do_poll(self):
        def poll(wanted, ms):
            poller = select.poll()
            for fd, events in wanted:
                poller.register(fd, events)
            return poller.poll(ms)

        return self.step(poll, [(self.pick(self.fd(), 99), self.events()), (self.fd(), self.events())], self.pick(0, 0, 1))

    def do_select(self):
        return self.step(select.select, [self.fd()], [self.pick(self.fd(), self.fd(), 60)], [self.fd()], self.pick(0, 0, 0.001))

    def do_register(self):
        events = self.events() | self.bits(select.EPOLLET, select.EPOLLONESHOT)
        return self.step(lambda call, *given: getattr(self.epoll, call)(*given), self.pick('register', 'register', 'modify'), self.fd(), events)

    def do_unregister(self):
        return self.step(self.epoll.unregister, self.fd())

    def do_epoll(self):
        return self.step(lambda seconds: sorted(self.epoll.poll(seconds)), self.pick(0, 0, 0.001))

    def do_wake(self):
        def wake(way, ending, is_nested):
            source, sink = os.pipe()
            inner = select.epoll()
            inner.register(source)
            watched = inner.fileno() if is_nested else source
            other = threading.Thread(target=lambda: (time.sleep(0.001), ending == 'write' and os.write(sink, b'x'), os.close(sink)))
            other.start()
            if way == 'select':
                select.select([watched], [], [])
            elif way != 'read':
                poller = getattr(select, way)()
                poller.register(watched, select.POLLIN)
                poller.poll()
                del poller
            found = os.read(source, 9)
            other.join()
            inner.close()
            os.close(source)
            return found

        return self.step(wake, self.pick('read', 'select', 'poll', 'epoll'), self.pick('write', 'close'), self.pick(False, True))

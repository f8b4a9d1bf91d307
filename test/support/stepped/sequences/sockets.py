import errno, fcntl, os, select, socket, struct, termios, time
from socket import IPPROTO_TCP, SOL_SOCKET
from family import Family

SIOCSIFFLAGS, IFF_UP = 0x8914, 1
OPTIONS = [
    (SOL_SOCKET, socket.SO_KEEPALIVE), (SOL_SOCKET, socket.SO_BROADCAST), (SOL_SOCKET, socket.SO_TYPE), (SOL_SOCKET, socket.SO_ACCEPTCONN),
    (IPPROTO_TCP, socket.TCP_KEEPIDLE), (IPPROTO_TCP, socket.TCP_KEEPCNT), (IPPROTO_TCP, socket.TCP_KEEPINTVL),
    (socket.IPPROTO_IP, socket.IP_TOS), (socket.IPPROTO_IP, socket.IP_TTL), (socket.IPPROTO_IPV6, socket.IPV6_V6ONLY),
]
is_native = False


def prepare_network():
    """On one processor, the loopback device delivers all packets in order."""
    global is_native
    is_native = True
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack('16sH22x', b'lo', IFF_UP))


class Sockets(Family):
    """
    All sockets are non-blocking. `marks` keeps a socket from the calls that the simulation refuses. Three differences are known, and are
    left out: a shutdown of both directions acts as a close, a reset does not end TIME_WAIT, and a listener that was shut down answers only
    `accept` and `poll` as on Linux.
    """

    WEIGHTS = {'do_pair': 1, 'do_recv': 2, 'do_send': 2, 'do_poll': 2}

    def __init__(self, *given):
        super().__init__(*given)
        self.ports = [2000 + self.seed % 10000 * 3 + index for index in range(3)]
        self.sockets = []
        self.marks = {}
        self.has_closed = self.may_wait_in_vain = False
        self.epoll = select.epoll()
        self.barrier = socket.socket(type=socket.SOCK_DGRAM)
        self.barrier.bind(('127.0.0.1', 0))
        self.barrier.connect(self.barrier.getsockname())

    def settle(self):
        if not is_native:
            return time.sleep(0.02)
        for _ in range(4):
            self.barrier.send(b'x')
            self.barrier.recv(1)

    def keep(self, one, *marks):
        one.setblocking(False)
        one.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sockets.append(one)
        self.marks[one] = set(marks)
        return one.fileno()

    def on_socket(self, call, *arguments, unless=()):
        fit = [one for one in self.sockets[-5:] if not self.marks[one] & set(unless)]
        if not fit:
            return None
        one = self.pick(*fit)
        return (one.fileno(), *arguments), lambda: call(one, *arguments)

    def note_reset(self):
        self.may_wait_in_vain |= self.has_closed

    def address(self):
        return self.pick('127.0.0.1', '127.0.0.1', '127.0.0.2', '0.0.0.0'), self.pick(*self.ports[:2])

    def do_socket(self):
        def make(reuses):
            one = socket.socket()
            one.setsockopt(SOL_SOCKET, socket.SO_REUSEADDR, reuses)
            return self.keep(one)

        return self.step(make, self.pick(0, 1))

    def do_pair(self):
        def make(address, reuses):
            with socket.socket() as listener:
                listener.setsockopt(SOL_SOCKET, socket.SO_REUSEADDR, reuses)
                listener.bind(address)
                listener.listen()
                client = socket.create_connection(address)
                return self.keep(client, 'connected'), self.keep(listener.accept()[0], 'connected')

        is_safe = self.may_wait_in_vain or self.pick(False, True)
        return self.step(make, ('127.0.0.1', self.ports[2]), 1) if is_safe else self.step(make, self.address(), self.pick(0, 1))

    def do_bind(self):
        def bind(one, address):
            one.bind(address)
            self.marks[one].add('bound')

        return None if self.may_wait_in_vain else self.on_socket(bind, self.address(), unless=['connecting', 'connected', 'stopped'])

    def do_listen(self):
        def listen(one):
            one.listen()
            self.marks[one].add('listening')

        return None if self.may_wait_in_vain else self.on_socket(listen, unless=['connecting', 'stopped'])

    def do_connect(self):
        def connect(one, address):
            self.marks[one].add('connecting')
            return errno.errorcode.get(one.connect_ex(address))

        # A bound socket could connect to itself.
        return self.on_socket(connect, self.address(), unless=['connecting', 'stopped', 'bound', 'connected'])

    def do_accept(self):
        return self.on_socket(lambda one: self.keep(one.accept()[0], 'connected'))

    def do_send(self):
        self.note_reset()
        return self.on_socket(socket.socket.send, b'x' * self.pick(0, 1, 1, 5), self.bits(socket.MSG_DONTWAIT, socket.MSG_NOSIGNAL))

    def do_recv(self):
        return self.on_socket(socket.socket.recv, self.pick(1, 9), self.bits(socket.MSG_PEEK, socket.MSG_WAITALL), unless=['deaf', 'unlistened'])

    def do_shutdown(self):
        def shut(one, how):
            marks = self.marks[one]
            marks.add('stopped')
            if 'listening' in marks:
                marks.add('unlistened')
            if how != socket.SHUT_RD:
                marks.add('mute')
            if how != socket.SHUT_WR and 'listening' not in marks:
                marks.add('deaf')
            try:
                one.shutdown(how)
            finally:
                if {'mute', 'deaf'} <= marks:
                    self.close(one, False)

        return self.on_socket(shut, self.pick(socket.SHUT_RD, socket.SHUT_WR, socket.SHUT_WR, socket.SHUT_RDWR))

    def close(self, one, resets):
        if resets:
            one.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
        if resets or self.marks[one] & {'deaf', 'listening'} or fcntl.ioctl(one, termios.FIONREAD, bytes(4)) != bytes(4):
            self.note_reset()
        self.has_closed = True
        self.sockets.remove(one)
        one.close()

    def do_close(self):
        return self.on_socket(self.close, self.pick(False, False, True))

    def do_peer(self):
        return self.on_socket(lambda one: one.getpeername()[0])

    def do_error(self):
        return self.on_socket(lambda one: errno.errorcode.get(one.getsockopt(SOL_SOCKET, socket.SO_ERROR)))

    def do_state(self):
        return self.on_socket(lambda one: one.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 1)[0] == 1)

    def do_unread(self):
        return self.on_socket(lambda one: struct.unpack('i', fcntl.ioctl(one, termios.FIONREAD, bytes(4))), unless=['deaf', 'unlistened'])

    def do_set_option(self):
        return self.on_socket(socket.socket.setsockopt, *self.pick(*OPTIONS), self.pick(-1, 0, 64, 100, 60000))

    def do_option(self):
        return self.on_socket(socket.socket.getsockopt, *self.pick(*OPTIONS))

    def do_poll(self):
        def poll(one, events):
            poller = select.poll()
            poller.register(one, events)
            return poller.poll(0)

        return self.on_socket(poll, self.pick(select.POLLIN, select.POLLIN | select.POLLOUT | select.POLLRDHUP, 0))

    def do_select(self):
        return self.on_socket(lambda one: [len(ready) for ready in select.select([one], [one], [one], 0)], unless=['unlistened'])

    def do_register(self):
        return self.on_socket(self.epoll.register, select.EPOLLIN | self.bits(select.EPOLLOUT, select.EPOLLRDHUP, select.EPOLLONESHOT))

    def do_epoll(self):
        return self.step(lambda: sorted(self.epoll.poll(0)))

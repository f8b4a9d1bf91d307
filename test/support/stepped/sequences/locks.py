import fcntl, os, struct
from family import Family

LAYOUT = 'hhqqi4x'


class Locks(Family):
    """Takes locks in this process, and asks a child process what it sees."""

    WEIGHTS = {'do_lock': 3, 'do_probe': 3}

    def __init__(self, *given):
        super().__init__(*given)
        self.fds = [os.open('file', os.O_RDWR | os.O_CREAT)]
        os.write(self.fds[0], b'0123456789')

    def fd(self):
        return self.pick(*self.fds)

    def do_open(self):
        flags = self.pick(os.O_RDWR, os.O_RDWR, os.O_WRONLY, os.O_RDONLY) | self.bits(os.O_TRUNC)
        return self.step(lambda flags: self.fds.append(os.open('file', flags)), flags)

    def do_dup(self):
        return self.step(lambda fd: self.fds.append(os.dup(fd)), self.fd())

    def do_close(self):
        return self.step(os.close, self.fds.pop(self.chance.randrange(len(self.fds)))) if len(self.fds) > 1 else None

    def do_write(self):
        return self.step(os.pwrite, self.fd(), b'new', self.pick(0, 4))

    def do_truncate(self):
        return self.step(os.truncate, self.pick(self.fd(), 'file'), self.pick(2, 9))

    def do_flush(self):
        return self.step(os.fsync, self.fd())

    def do_flock(self):
        return self.step(fcntl.flock, self.fd(), self.pick(fcntl.LOCK_SH, fcntl.LOCK_EX, fcntl.LOCK_UN) | fcntl.LOCK_NB)

    def do_lock(self):
        def lock(fd, command, kind, start, size):
            fcntl.fcntl(fd, command, struct.pack(LAYOUT, kind, 0, start, size, 0))

        command = self.pick(fcntl.F_SETLK, fcntl.F_SETLK, fcntl.F_OFD_SETLK)
        return self.step(lock, self.fd(), command, self.pick(fcntl.F_RDLCK, fcntl.F_WRLCK, fcntl.F_UNLCK), self.pick(0, 2, 4), self.pick(0, 1, 3))

    def do_probe(self):
        def is_blocked(fd, kind, start):
            return struct.unpack(LAYOUT, fcntl.fcntl(fd, fcntl.F_GETLK, struct.pack(LAYOUT, kind, 0, start, 1, 0)))[0] != fcntl.F_UNLCK

        def probe(kind):
            child = os.fork()
            if child == 0:
                os._exit(sum(is_blocked(self.fds[0], kind, start) << start for start in range(8)))
            return bin(os.waitpid(child, 0)[1] >> 8)

        return self.step(probe, self.pick(fcntl.F_RDLCK, fcntl.F_WRLCK))

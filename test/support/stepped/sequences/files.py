import fcntl, mmap, os, stat, struct, termios
from family import Family, checked, libc

AT_FDCWD, RENAME_NOREPLACE, RENAME_EXCHANGE, PUNCH_HOLE = -100, 1, 2, 3


def facts(status):
    """The size and the links of a directory depend on the file system."""
    is_folder = stat.S_ISDIR(status.st_mode)
    return oct(status.st_mode), is_folder or (status.st_size, status.st_nlink)


class Files(Family):
    WEIGHTS = {'do_open': 6, 'do_write': 2}

    def __init__(self, *given):
        super().__init__(*given)
        os.umask(0o022)
        os.mkdir('d')
        self.fds = [os.open(name, os.O_RDWR | os.O_CREAT) for name in ['a', 'd/a']]

    def name(self):
        return self.pick('a', 'a', 'b', 'b', 'c', 'd', 'd/a', 'd/b', 'd/', 'b/', 'b/a', 'd/../a', '')

    def fd(self):
        return self.pick(*self.fds, *self.fds, 99)

    def size(self):
        return self.pick(0, 1, 3, 10, 600, 5000)

    def offset(self):
        return self.pick(-1, 0, 0, 2, 511, 4097)

    def data(self):
        return bytes([self.chance.randrange(97, 123)]) * self.pick(0, 1, 3, 7)

    def on_file(self, call, *arguments):
        """File systems differ in the positions of a directory."""
        fd = self.fd()
        return None if fd != 99 and stat.S_ISDIR(os.fstat(fd).st_mode) else self.step(call, fd, *arguments)

    def keep(self, fd):
        self.fds.append(fd)
        return fd

    def do_open(self):
        flags = self.pick(os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR, os.O_PATH)
        flags |= self.pick(0, os.O_CREAT, os.O_CREAT, os.O_DIRECTORY, os.O_CREAT | os.O_EXCL)
        flags |= self.bits(os.O_TRUNC, os.O_APPEND, os.O_NOFOLLOW, os.O_DSYNC)
        return self.step(lambda *given: self.keep(os.open(*given)), self.name(), flags)

    def do_unnamed(self):
        return self.step(lambda name: self.keep(os.open(name, os.O_TMPFILE | os.O_RDWR)), self.pick('.', 'd', 'a'))

    def do_close(self):
        return self.step(os.close, self.fds.pop(self.chance.randrange(len(self.fds)))) if len(self.fds) > 1 else None

    def do_dup(self):
        return self.step(lambda fd: self.keep(os.dup(fd)), self.fd())

    def do_read(self):
        return self.step(lambda fd, size: os.read(fd, size).strip(b'\0')[:20], self.fd(), self.size())

    def do_pread(self):
        return self.step(lambda *given: os.pread(*given).hex()[-30:], self.fd(), self.size(), self.offset())

    def do_preadv(self):
        return self.on_file(lambda fd, size, at: os.preadv(fd, [bytearray(size), bytearray(2)], at), self.size(), self.offset())

    def do_write(self):
        return self.step(os.write, self.fd(), self.data())

    def do_writev(self):
        return self.step(os.writev, self.fd(), [self.data(), self.data()])

    def do_pwrite(self):
        return self.step(os.pwrite, self.fd(), self.data(), self.offset())

    def do_pwritev(self):
        return self.step(os.pwritev, self.fd(), [self.data()], self.offset(), self.bits(os.RWF_APPEND, os.RWF_DSYNC))

    def do_lseek(self):
        return self.on_file(os.lseek, self.offset(), self.pick(os.SEEK_SET, os.SEEK_CUR, os.SEEK_END))

    def do_ftruncate(self):
        return self.step(os.ftruncate, self.fd(), self.offset())

    def do_truncate(self):
        return self.step(os.truncate, self.name(), self.offset())

    def do_fallocate(self):
        return self.step(lambda *given: checked(libc.fallocate(*given)), self.fd(), self.pick(0, 1, PUNCH_HOLE), self.size(), self.size())

    def do_flush(self):
        return self.step(lambda name, fd: getattr(os, name)(fd), self.pick('fsync', 'fdatasync'), self.fd())

    def do_sendfile(self):
        def send(to, at):
            with open('source', 'w+b', buffering=0) as source:
                source.write(b'sent')
                source.seek(1)
                return os.sendfile(to, source.fileno(), at, 2), source.tell()

        return self.on_file(send, self.pick(None, 0, 2, 9))

    def do_mmap(self):
        def change(fd, flushes):
            if os.fstat(fd).st_size > 0:
                with mmap.mmap(fd, 1) as mapped:
                    mapped[0] = 42
                    return flushes and mapped.flush()

        return self.on_file(change, self.pick(False, True))

    def do_rename(self):
        def rename(old, new, flags):
            return checked(libc.renameat2(AT_FDCWD, old.encode(), AT_FDCWD, new.encode(), flags))

        return self.step(rename, self.name(), self.name(), self.pick(0, 0, RENAME_NOREPLACE, RENAME_EXCHANGE))

    def do_link(self):
        return self.step(os.link, self.name(), self.name())

    def do_symlink(self):
        return self.step(os.symlink, self.pick('a', 'b', 'c', 'd'), self.name())

    def do_name(self):
        return self.step(lambda call, name: getattr(os, call)(name), self.pick('unlink', 'unlink', 'mkdir', 'rmdir', 'readlink'), self.name())

    def do_stat(self):
        return self.step(lambda call, name: facts(getattr(os, call)(name)), self.pick('stat', 'lstat'), self.name())

    def do_fstat(self):
        return self.step(lambda fd: facts(os.fstat(fd)), self.fd())

    def do_access(self):
        return self.step(os.access, self.name(), self.pick(os.F_OK, os.R_OK, os.X_OK))

    def do_chmod(self):
        return self.step(os.chmod, self.pick(self.name(), self.fd()), self.pick(0o700, 0o1755))

    def do_utime(self):
        def change(target, times):
            os.utime(target, ns=times)
            return os.stat(target).st_atime_ns, os.stat(target).st_mtime_ns

        return self.step(change, self.pick(self.name(), self.fd()), (self.chance.randrange(2**60), self.chance.randrange(-2**59, 2**60)))

    def do_list(self):
        return self.step(lambda name: sorted(os.listdir(name)), self.pick('.', self.name()))

    def do_flags(self):
        def change(fd, flags):
            fcntl.fcntl(fd, fcntl.F_SETFL, flags)
            return fcntl.fcntl(fd, fcntl.F_GETFL)

        return self.step(change, self.fd(), self.bits(os.O_APPEND, os.O_NONBLOCK))

    def do_unread(self):
        return self.on_file(lambda fd: struct.unpack('i', fcntl.ioctl(fd, termios.FIONREAD, bytes(4))))

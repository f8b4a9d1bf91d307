"""Takes the steps of power-loss-cases.ts. After a power loss, it prints the contents that are left, and takes the steps again."""
import ctypes, json, mmap, os, sys, threading, time

cases, rounds = json.loads(sys.argv[1]), int(sys.argv[2])
FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE = 1, 2


def flush_folder():
    folder = os.open('data', os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def take(path, fd, name, first=None, second=None):
    if name == 'reopen':
        return os.open(path, os.O_RDWR | getattr(os, first))
    if name == 'unnamed':
        return os.open('data', os.O_RDWR | os.O_TMPFILE)
    if name == 'write':
        os.pwrite(fd, second.encode(), first)
    elif name == 'truncate':
        os.ftruncate(fd, first)
    elif name == 'flush':
        os.fsync(fd)
    elif name == 'during':
        flusher = threading.Thread(target=os.fsync, args=[fd])
        flusher.start()
        time.sleep(0.00005)
        assert flusher.is_alive()
        take(path, fd, *first)
        flusher.join()
    elif name == 'pwritev':
        os.pwritev(fd, [first.encode()], 0, getattr(os, second))
    elif name == 'allocate':
        os.posix_fallocate(fd, 0, first)
    elif name == 'punch':
        mode = FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE
        assert ctypes.CDLL(None).fallocate(fd, mode, ctypes.c_long(0), ctypes.c_long(first)) == 0
    elif name == 'peek':
        mmap.mmap(fd, 0).close()
    elif name in ['map', 'mapped']:
        with mmap.mmap(fd, 0) as mapped:
            mapped[first] = ord(second)
            if name == 'mapped':
                mapped.flush()
    elif name == 'link':
        os.unlink(path)
        os.link(f'/proc/self/fd/{fd}', path, src_dir_fd=os.open('.', os.O_RDONLY), follow_symlinks=True)
        flush_folder()
    return fd


done = len(os.listdir('data')) // len(cases)
if done > 0:
    print(json.dumps([open(f'data/{done - 1}-{index}').read() for index in range(len(cases))]))
if done < rounds:
    for index, steps in enumerate(cases):
        path = f'data/{done}-{index}'
        fd = os.open(path, os.O_RDWR | os.O_CREAT)
        os.write(fd, b'abcd')
        os.fsync(fd)
        flush_folder()
        for step in steps:
            fd = take(path, fd, *step)
        os.close(fd)
    print('written')
    time.sleep(60)

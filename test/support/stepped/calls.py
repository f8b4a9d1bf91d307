"""Prints what system calls give. The lines have to be the same on a real kernel and in the simulation."""
import asyncio, concurrent.futures, ctypes, errno, fcntl, mmap, multiprocessing, os, select, selectors, shutil, signal, socket, sqlite3
import struct, subprocess, sys, tempfile, threading, time

libc = ctypes.CDLL(None, use_errno=True)


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno) or type(error).__name__


def later(seconds, call, *arguments):
    threading.Timer(seconds, call, arguments).start()


def connected():
    with socket.create_server(('127.0.0.1', 0)) as server:
        client = socket.create_connection(server.getsockname())
        return client, server.accept()[0]


def closed_port():
    with socket.create_server(('127.0.0.1', 0)) as server:
        address = server.getsockname()
    time.sleep(0.01)
    return address


def addresses():
    client, server = connected()
    return client.getsockname() == server.getpeername(), client.getpeername() == server.getsockname(), server.getsockname()[0]


def refused():
    address = closed_port()
    waiting = socket.socket()
    waiting.setblocking(False)
    first = errno.errorcode[waiting.connect_ex(address)]
    select.select([], [waiting], [])
    error = waiting.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
    return outcome(socket.socket().connect, address), first, errno.errorcode[error]


def port_in_use():
    server = socket.create_server(('127.0.0.1', 0))
    address = server.getsockname()
    taken = outcome(socket.socket().bind, address)
    server.close()
    return taken, outcome(socket.socket().bind, address), outcome(socket.socket().bind, ('203.0.113.77', 0))


def unconnected():
    fresh = socket.socket()
    return outcome(fresh.recv, 1), outcome(fresh.send, b'x'), outcome(fresh.getpeername), fresh.getsockname()


def half_close():
    client, server = connected()
    client.sendall(b'question')
    client.shutdown(socket.SHUT_WR)
    question = server.makefile('rb').read()
    server.sendall(b'response')
    server.close()
    return question, client.makefile('rb').read(), outcome(client.send, b'x')


def bytes_after_shutdown():
    client, server = connected()
    client.shutdown(socket.SHUT_RD)
    server.send(b'late')
    time.sleep(0.05)
    client.send(b'reply')
    return server.recv(9)


def reset():
    client, server = connected()
    server.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    server.close()
    return outcome(client.recv, 1), outcome(client.recv, 1), outcome(client.send, b'x')


def close_with_unread_bytes():
    client, server = connected()
    client.sendall(b'unread')
    select.select([server], [], [])
    server.close()
    return outcome(client.recv, 1)


def write_after_close():
    client, server = connected()
    server.close()
    end = client.recv(1)
    first = client.send(b'x')
    time.sleep(0.05)
    return end, first, outcome(client.send, b'x')


def timeouts():
    client, _server = connected()
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack('ll', 0, 20000))
    of_kernel = outcome(client.recv, 1)
    client.settimeout(0.02)
    return of_kernel, outcome(client.recv, 1)


def options():
    client, _server = connected()
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    copy = socket.socket(fileno=os.dup(client.fileno()))
    return copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY), copy.family.name, copy.type.name


def large_transfer():
    client, server = connected()
    data = os.urandom(1000) * 20000
    later(0, client.sendall, data)
    return server.recv(len(data), socket.MSG_WAITALL) == data


def file_to_socket():
    client, server = connected()
    with tempfile.TemporaryFile() as file:
        file.write(b'abc' * 10000)
        file.seek(0)
        return client.sendfile(file), len(server.recv(30000, socket.MSG_WAITALL))


def unix_socket():
    with socket.socket(socket.AF_UNIX) as server, socket.socket(socket.AF_UNIX) as client:
        server.bind('socket')
        server.listen()
        later(0.01, lambda: server.accept()[0].sendall(b'local'))
        client.connect('socket')
        return client.recv(5)


def names():
    found = socket.getaddrinfo('localhost', 80, socket.AF_INET, socket.SOCK_STREAM)
    return found[0][4], socket.gethostname() == os.uname().nodename


def registered_while_waiting():
    selector = selectors.EpollSelector()
    reading, writing = os.pipe()
    os.write(writing, b'x')
    later(0.01, selector.register, reading, selectors.EVENT_READ)
    return selector._selector.poll() == [(reading, select.EPOLLIN)]


def event_loop():
    async def echo(reader, writer):
        writer.write(await reader.read())
        writer.close()

    async def main():
        server = await asyncio.start_server(echo, '127.0.0.1')
        reader, writer = await asyncio.open_connection(*server.sockets[0].getsockname())
        writer.write(await asyncio.to_thread(bytes, 3))
        writer.write_eof()
        child = await asyncio.create_subprocess_exec('sh', '-c', 'sleep 0.01; exit 4')
        return await reader.read(), await child.wait()

    return asyncio.run(main())


def child_programs():
    piped = subprocess.run('cat | wc -c', shell=True, input=bytes(300000), capture_output=True, env={})
    missing = outcome(subprocess.run, ['no-such-program'])
    return piped.stdout, missing, outcome(os.posix_spawn, '/no/such', ['x'], {}), os.system('exit 3')


def child_timeout():
    try:
        subprocess.run(['sleep', '60'], timeout=0.05)
    except subprocess.TimeoutExpired:
        child = subprocess.Popen(['sleep', '60'], start_new_session=True)
        os.killpg(child.pid, signal.SIGTERM)
        return child.wait()


def pools():
    results = []
    for method in ['fork', 'spawn']:
        with multiprocessing.get_context(method).Pool(2) as pool:
            results.append(pool.map(abs, [-1, -2, -3]))
    with concurrent.futures.ThreadPoolExecutor(3) as threads:
        return results, list(threads.map(abs, [-4, -5]))


def signals():
    def interrupt(*_):
        raise InterruptedError(errno.EINTR, 'interrupted')

    signal.signal(signal.SIGALRM, interrupt)
    signal.signal(signal.SIGUSR1, interrupt)
    by_timer = outcome(lambda: (signal.setitimer(signal.ITIMER_REAL, 0.1), time.sleep(20)))
    by_thread = outcome(lambda: (later(0.5, os.kill, os.getpid(), signal.SIGUSR1), threading.Event().wait(20)))
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])
    return by_timer, by_thread, signal.sigtimedwait([signal.SIGUSR2], 0.01)


def restarted_call():
    reading, writing = os.pipe()
    order = []
    signal.signal(signal.SIGALRM, lambda *_: order.append('handler'))
    signal.siginterrupt(signal.SIGALRM, False)
    later(3, lambda: (order.append('write'), os.write(writing, b'x')))
    signal.setitimer(signal.ITIMER_REAL, 1.5)
    return os.read(reading, 1), order


def broken_pipe():
    reading, writing = os.pipe()
    later(0, lambda: (os.read(reading, 1), os.close(reading)))
    return 0 < os.write(writing, bytes(1 << 20)) < 1 << 20, outcome(os.write, writing, b'x')


def file_locks():
    first, second = open('lock', 'w'), open('lock', 'w')
    fcntl.flock(first, fcntl.LOCK_EX)
    busy = outcome(fcntl.flock, second, fcntl.LOCK_EX | fcntl.LOCK_NB)
    later(0.01, first.close)
    return busy, fcntl.flock(second, fcntl.LOCK_EX)


def locks_after_rewrite():
    def is_locked(start):
        child = os.fork()
        if child == 0:
            os._exit(outcome(fcntl.lockf, fd, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, start) is not None)
        return os.waitpid(child, 0)[1] != 0

    fd = os.open('pid', os.O_WRONLY | os.O_CREAT)
    os.write(fd, b'earlier')
    fcntl.lockf(fd, fcntl.LOCK_EX, 1, 2)
    fcntl.lockf(fd, fcntl.LOCK_EX, 1, 0)
    fcntl.lockf(fd, fcntl.LOCK_EX, 0, 4)
    os.ftruncate(fd, 3)
    after_truncation = [is_locked(start) for start in range(6)]
    os.pwrite(fd, b'new', 0)
    return after_truncation, [is_locked(start) for start in range(6)]


def file_times():
    os.mkdir('folder')
    with open('folder/file', 'w') as file:
        file.write('x')
    is_recent = [abs(os.stat(path).st_mtime - time.time()) < 60 for path in ['folder', 'folder/file']]
    os.utime('folder/file', (1000, 2000))
    before = os.stat('folder/file').st_ctime
    time.sleep(0.05)
    os.chmod('folder/file', 0o600)
    shutil.copy2('folder/file', 'copy')
    return is_recent, os.stat('folder/file').st_ctime > before, os.stat('copy').st_mtime


def large_folder():
    os.mkdir('many')
    for number in range(1500):
        open(f'many/{number:040}', 'w').close()
    removed = sum(os.remove(entry) is None for entry in os.scandir('many'))
    return removed, os.listdir('many')


def databases():
    with sqlite3.connect('sqlite.db') as database:
        database.execute('PRAGMA journal_mode=WAL')
        database.execute('CREATE TABLE t AS SELECT 1')
    with open('mapped', 'w+b') as file:
        file.truncate(10)
        mmap.mmap(file.fileno(), 10)[:2] = b'ab'
        return sqlite3.connect('sqlite.db').execute('SELECT * FROM t').fetchall(), file.read(3)


def spinning():
    end = time.monotonic() + 0.01
    while time.monotonic() < end:
        pass
    flag = []
    later(0.01, flag.append, 1)
    while not flag:
        str(len(flag) + 1000)
    return flag


def random_device():
    with open('/dev/urandom', 'rb') as device:
        return len(set(device.read(100000)))


def in_child(work):
    child = os.fork()
    if child == 0:
        os._exit(work() or 0)
    return child


def after_child_has(work, then=lambda: None):
    source, sink = os.pipe()
    child = in_child(lambda: (work(), os.write(sink, b'x'), then())[2])
    os.read(source, 1)
    return child


def robust_mutex():
    mutex = ctypes.byref(ctypes.c_char.from_buffer(mmap.mmap(-1, 4096)))
    kind = ctypes.create_string_buffer(16)
    libc.pthread_mutexattr_setpshared(kind, 1)
    libc.pthread_mutexattr_setrobust(kind, 1)
    libc.pthread_mutex_init(mutex, kind)
    after_child_has(lambda: libc.pthread_mutex_lock(mutex), lambda: time.sleep(0.05))
    return errno.errorcode[libc.pthread_mutex_lock(mutex)]


def lock_cycle():
    one, other = tempfile.TemporaryFile(), tempfile.TemporaryFile()
    fcntl.lockf(one, fcntl.LOCK_EX)
    child = after_child_has(lambda: fcntl.lockf(other, fcntl.LOCK_EX), lambda: outcome(fcntl.lockf, one, fcntl.LOCK_EX) is not None)
    has_failed = outcome(fcntl.lockf, other, fcntl.LOCK_EX) is not None
    one.close()
    return has_failed + (os.waitpid(child, 0)[1] >> 8)


def lock_of_dead_process():
    file = tempfile.TemporaryFile()
    child = after_child_has(lambda: fcntl.lockf(file, fcntl.LOCK_EX), lambda: time.sleep(60))
    later(0.01, os.kill, child, signal.SIGKILL)
    return fcntl.lockf(file, fcntl.LOCK_EX)


def shared_locks_on_host():
    with open(sys.executable) as file:
        return fcntl.flock(file, fcntl.LOCK_SH), fcntl.lockf(file, fcntl.LOCK_SH), outcome(fcntl.lockf, file, fcntl.LOCK_EX)


def reset_after_partial_read():
    client, server = connected()
    server.send(b'ab')
    select.select([client], [], [])
    server.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    server.close()
    return client.recv(9, socket.MSG_WAITALL), outcome(client.recv, 9)


def shutdown_ends_accept():
    server = socket.create_server(('127.0.0.1', 0))
    later(0.01, server.shutdown, socket.SHUT_RDWR)
    return outcome(server.accept)


def chosen_source():
    with socket.create_server(('127.0.0.1', 0)) as server:
        client = socket.create_connection(server.getsockname(), source_address=('127.0.0.9', 0))
        return server.accept()[1] == client.getsockname()


def descriptors_in_messages():
    one, other = socket.socketpair()
    source, sink = os.pipe()
    socket.send_fds(one, [b'x'], [sink])
    os.write(socket.recv_fds(other, 1, 1)[1][0], b'passed')
    return os.read(source, 9)


def remaining_times():
    limit, left = (ctypes.c_long * 2)(0, 10000), (ctypes.c_long * 2)()
    libc.select(0, None, None, None, limit)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
    slept = libc.nanosleep((ctypes.c_long * 2)(900, 0), left), libc.pause(), libc.sigsuspend(bytes(128))
    signal.setitimer(signal.ITIMER_REAL, 0)
    return limit[1], slept, 800 < left[0] < 900


def timers():
    timer, state = ctypes.c_void_p(), (ctypes.c_long * 4)()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer))
    invalid = libc.timer_settime(timer, 0, (ctypes.c_long * 4)(0, 0, 0, -1), None)
    libc.timer_settime(timer, 0, (ctypes.c_long * 4)(900, 0, 0, 1000000), None)
    taken = signal.sigwaitinfo([signal.SIGALRM]).si_code
    libc.timer_gettime(timer, state)
    return invalid, taken, state[0], libc.timer_delete(timer), libc.timer_delete(timer)


def clocks():
    start = time.process_time()
    time.sleep(0.3)
    return time.process_time() - start < 0.1, outcome(time.clock_gettime, 99), time.clock_getres(time.CLOCK_MONOTONIC) < 1e-5


def time_after_mapped_write():
    file = tempfile.TemporaryFile()
    file.truncate(4096)
    before = os.fstat(file.fileno()).st_mtime
    mmap.mmap(file.fileno(), 0)[0] = 1
    return os.fstat(file.fileno()).st_mtime >= before


def own_process():
    paths = [f'/proc/{os.getpid()}/stat', '/proc/self/fd', '/proc/999999999']
    return [(os.access(path, os.F_OK), os.path.exists(path)) for path in paths], os.path.realpath('/proc/self/exe') == os.path.realpath(sys.executable)


def watched_files():
    instance = libc.inotify_init()
    watches = [libc.inotify_add_watch(instance, path, 0x100) for path in [b'.', b'/usr', b'/no/such']]
    later(0.01, lambda: open('watched', 'w').close())
    return watches, os.read(instance, 99)[16:23]


def faults():
    def run(source):
        return subprocess.run([sys.executable, '-S', '-c', f'import ctypes, faulthandler, os; {source}'], capture_output=True)

    handled = run('faulthandler.enable(); os.system("true"); ctypes.string_at(0)')
    return run('os.kill(os.getpid(), 11)').returncode, handled.returncode, b'Segmentation fault' in handled.stderr


def machine():
    os.sched_yield()
    os.chown('.', -1, -1)
    os.dup2(0, 77)
    os.closerange(77, 2000)
    facts = [os.times().user, os.statvfs('.').f_bavail, len(os.sched_getaffinity(0)), os.getpriority(os.PRIO_PROCESS, 0) + 20]
    return [fact >= 0 for fact in facts], outcome(os.fstat, 77), len(os.getrandom(3)), os.isatty(0)


CASES = [
    addresses, refused, port_in_use, unconnected, half_close, bytes_after_shutdown, reset, close_with_unread_bytes, write_after_close,
    timeouts, options, large_transfer, file_to_socket, unix_socket, names, registered_while_waiting, event_loop, child_programs,
    child_timeout, pools, signals, restarted_call, broken_pipe, file_locks, locks_after_rewrite, file_times, large_folder, databases,
    spinning, random_device, robust_mutex, lock_cycle, lock_of_dead_process, shared_locks_on_host, reset_after_partial_read,
    shutdown_ends_accept, chosen_source, descriptors_in_messages, remaining_times, timers, clocks, time_after_mapped_write, own_process,
    watched_files, faults, machine,
]

if __name__ == '__main__':
    for case in CASES:
        print(case.__name__, case(), flush=True)
    print('cases', len(CASES))

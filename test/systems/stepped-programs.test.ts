/** Programs other than Node.js in the simulation: each call is right, or is refused by name. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newFolder } from '../support/stacks/run.ts';
import { compareSequences } from '../support/stepped/compare-sequences.ts';
import { PYTHON, runPython, runStepped } from '../support/stepped/run.ts';

const CALLS = join(import.meta.dirname, '../support/stepped/calls.py');
const seeds = (count: number) => Array.from({ length: count }, (_, index) => `${index}`);

function compiled(source: string, ...flags: string[]) {
  const program = join(newFolder(), 'program');
  execFileSync('cc', ['-xc', '-', '-pthread', ...flags, '-o', program], { input: source });
  return program;
}

test('sockets, children, signals and files give what a real kernel gives', async () => {
  const real = execFileSync(PYTHON, ['-B', CALLS], { cwd: newFolder(), encoding: 'utf8' });
  const { lines, exit, failure } = await runStepped({ command: [PYTHON, CALLS] });
  expect([failure, exit?.code, lines]).toEqual([undefined, 0, real.trimEnd().split('\n')]);
  expect(lines.at(-1)).toBe('cases 46');
});

test('the calls that Python does not make give what a real kernel gives', async () => {
  const program = compiled(readFileSync(join(CALLS, '../raw-calls.c'), 'utf8'));
  const real = execFileSync(program, { cwd: newFolder(), encoding: 'utf8' });
  const { lines, exit, failure } = await runStepped({ command: [program] });
  expect([failure, exit?.code, `${lines.join('\n')}\n`]).toEqual([undefined, 0, real]);
});

test('generated sequences of calls give what a real kernel gives', async () => {
  const { calls, differences } = await compareSequences(0, 90);
  expect(differences).toEqual([]);
  expect(calls).toBeGreaterThan(4000);
});

test.runIf(process.arch === 'x64')('the time counter and AT_RANDOM follow the seed', async () => {
  const program = compiled(`#include <stdio.h>
    #include <sys/auxv.h>
    #include <x86intrin.h>
    int main(void) {
      unsigned processor;
      unsigned long long start = __rdtsc();
      while (__rdtscp(&processor) < start + 1000000) {}
      printf("%llu %lx", start, *(long *)getauxval(AT_RANDOM));
    }`);
  const run = async (seed) => (await runStepped({ command: [program] }, { seed })).lines.join();
  const first = await run('1');
  expect([first, await run('1')]).toEqual([expect.stringMatching(/^1000\d{9} \w+$/), first]);
  expect(await run('2')).not.toBe(first);
});

test('no process, lock or pipe of the host is in reach', async () => {
  const cwd = newFolder();
  execFileSync('mkfifo', [join(cwd, 'pipe')]);
  writeFileSync(join(cwd, 'file'), '');
  const run = (source) =>
    runStepped({ command: [PYTHON, '-c', `import fcntl, os; ${source}`], cwd });
  const listed = await run(`os.chdir('/'); print(os.path.exists('proc/${process.pid}'))`);
  expect(listed.lines).toEqual(['False']);
  expect((await run("open('pipe', 'w')")).failure).toContain(
    'opens pipe, a named pipe of the host',
  );
  const locked = await run("fcntl.flock(open('file'), fcntl.LOCK_EX)");
  expect(locked.failure).toContain(`exclusive lock on ${cwd}/file, a real file`);
});

test.each([
  ['kill', 0, 'EADDRINUSE'],
  ['kill', 1, 'bound'],
  ['losePower', 0, 'bound'],
])('after a %s, a server with SO_REUSEADDR of %i gets %s', async (fault, reuses, outcome) => {
  const source = `import errno, os, socket, time
server = socket.socket()
server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, ${reuses})
try: server.bind(('127.0.0.1', 7000))
except OSError as error: exit(errno.errorcode[error.errno])
if os.path.exists('/tmp/served'): exit('bound')
open('/tmp/served', 'w')
server.listen()
client = socket.create_connection(server.getsockname())
server.accept()[0].close()
client.recv(1)
print('served')
time.sleep(60)`;
  const onLine = (line, { host, restart }) => line === 'served' && host[fault](restart);
  expect((await runPython(source, { onLine })).lines).toEqual(['served', outcome]);
});

test('a seed decides all values, whatever is in the caches of Python', async () => {
  const cwd = newFolder();
  const source = `import glob, os, random, ssl, tempfile, threading, time, uuid
print(hash('x'), id(object()), random.random(), uuid.uuid4(), ssl.RAND_bytes(4), tempfile.mkdtemp(), time.time(), time.monotonic())
print(os.getpid(), threading.get_ident(), os.stat(__file__).st_mtime, glob.glob('*'), open('/dev/urandom', 'rb').read(4))
print(os.pread(os.open('/dev/urandom', os.O_RDONLY), 4, 0))`;
  writeFileSync(join(cwd, 'values.py'), source);
  const run = async (seed: string) =>
    (await runStepped({ command: [PYTHON, '-c', 'import values'], cwd }, { seed })).lines;
  const first = await run('1');
  execFileSync(PYTHON, ['-m', 'compileall', '-q', cwd]);
  expect([first.length, await run('1')]).toEqual([3, first]);
  expect(await run('2')).not.toEqual(first);
});

test('further files and another path do not change the addresses in a server', async () => {
  const source = `import socket
server = socket.create_server(('127.0.0.1', 0))
socket.create_connection(server.getsockname())
server.accept()
print([id(one) for one in [object() for _ in range(5)]])`;
  const run = async (name: string, others: string[]) => {
    const cwd = join(newFolder(), name);
    mkdirSync(cwd);
    for (const file of ['server.py', ...others]) writeFileSync(join(cwd, file), source);
    return (await runStepped({ command: [PYTHON, '-c', 'import server'], cwd })).lines;
  };
  const first = await run('short', []);
  expect(first).toEqual([expect.stringMatching(/^\[\d+, /)]);
  expect(await run('a-much-longer-name-of-the-folder', ['notes.txt', 'run.log'])).toEqual(first);
});

test('the C library gets no real time, and more than 335 processes can start', async () => {
  const program = compiled(`#include <stdio.h>
    #include <sys/wait.h>
    #include <time.h>
    #include <unistd.h>
    int main(void) {
      struct timespec now;
      for (int count = 0; count < 400; count++) {
        int status;
        if (fork() == 0) _exit(0);
        if (wait(&status) < 0 || status != 0) return 1;
      }
      timespec_get(&now, TIME_UTC);
      printf("%ld", now.tv_sec);
    }`);
  const { lines, exit } = await runStepped({ command: [program] });
  expect([exit.code, lines]).toEqual([0, ['1767225600']]);
});

test('a thread that signals a condition and then waits on it does not wake itself', async () => {
  const program = compiled(`#include <pthread.h>
    #include <stdio.h>
    #include <time.h>
    int main(void) {
      pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
      pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
      time_t start = time(NULL);
      pthread_mutex_lock(&mutex);
      pthread_cond_signal(&condition);
      pthread_cond_timedwait(&condition, &mutex, &(struct timespec){ start + 60, 0 });
      printf("%ld", time(NULL) - start);
    }`);
  expect((await runStepped({ command: [program] })).lines).toEqual(['60']);
});

test.each([
  ['is found without a lock', 'contextlib.nullcontext()', true],
  ['does not happen with a lock', 'threading.Lock()', false],
])('a lost update between threads that never wait %s', async (_, lock, isLost) => {
  const source = `import contextlib, socket, threading
total, lock = 0, ${lock}
def add():
    global total
    for _ in range(200):
        with lock:
            before = total
            str([before] * 3)
            total = before + 1
server = socket.create_server(('127.0.0.1', 0))
socket.create_connection(server.getsockname())
threads = [threading.Thread(target=add) for _ in range(8)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(total)`;
  const totals = [];
  for (const seed of seeds(8)) totals.push(...(await runPython(source, { seed })).lines);
  expect([totals.length, totals.some((total) => total !== '1600')]).toEqual([8, isLost]);
});

test.each([
  ['os.mkfifo("pipe")', 'makes the system call mknodat, which Umpire does not know'],
  ['open("/usr/new-file", "w")', 'writes to /usr/new-file, a real file outside'],
  ['socket.create_connection(("127.100.9.9", 80))', 'connects to port 80 of 127.100.9.9, an'],
  [
    '__import__("ctypes").CDLL("libm.so.6", os.RTLD_DEEPBIND)',
    'loads libm.so.6 with RTLD_DEEPBIND',
  ],
  ['os.pwritev(1, [b"x"], 0, os.RWF_NOWAIT)', 'makes the system call pwritev2 with RWF_NOWAIT'],
  ['socket.socket().recv(1, socket.MSG_OOB)', 'makes the system call recvfrom with MSG_OOB'],
  [
    'socket.socket().setsockopt(6, 13, b"bbr")',
    'makes the system call setsockopt with TCP_CONGESTION',
  ],
  ['__import__("fcntl").fcntl(0, 1024)', 'makes the system call fcntl with F_SETLEASE'],
  ['__import__("fcntl").ioctl(0, 0x5452)', 'makes the system call ioctl with FIOASYNC'],
  ['os.openpty()', 'opens the device /dev/ptmx'],
  ['socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("127.0.0.1", 9))', 'sends a UDP datagram'],
  ['os.system(sys.executable + " -E -c \'import json\'")', 'runs Python with -E or -I'],
])('%s ends the run, also if the program catches errors', async (statement, sentence) => {
  const source = `import os, socket, sys\ntry: ${statement}\nexcept BaseException: pass`;
  const { failure, exit } = await runPython(source);
  expect([exit, failure]).toEqual([undefined, expect.stringContaining(`node 1 ${sentence}`)]);
});

test('the lookup of an outside name only fails', async () => {
  const source = `import socket\ntry: socket.getaddrinfo("bank.example", 80)\nexcept OSError as error: print(error.errno == socket.EAI_NONAME)`;
  const { failure, lines } = await runPython(source);
  expect([failure, lines]).toEqual([undefined, ['True']]);
});

test('a thread that overfills the outbox ends the run', async () => {
  const source = `import socket
server = socket.create_server(('127.0.0.1', 0))
client = socket.create_connection(server.getsockname())
client.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 9000)
for _ in range(70_000):
    client.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)`;
  expect((await runPython(source)).failure).toContain('makes too many calls on its sockets');
});

test('a UDP socket that is connected to itself gets its datagrams, as in PostgreSQL 14', async () => {
  const source = `import os, select, socket
own = socket.socket(type=socket.SOCK_DGRAM)
own.bind(('127.0.0.1', 0))
own.connect(own.getsockname())
if os.fork() == 0:
    own.send(b'first')
    own.send(b'second')
    os._exit(0)
select.select([own], [], [])
print(own.recv(99), own.recvfrom(99) == (b'second', own.getpeername()))
own.connect(('127.0.0.1', 9))
own.send(b'elsewhere')`;
  const { lines, failure } = await runPython(source);
  expect(lines).toEqual(["b'first' True"]);
  expect(failure).toContain('sends a UDP datagram');
});

test('a socket of the host is refused', async () => {
  const path = join(newFolder(), 'socket');
  let connections = 0;
  const server = createServer(() => connections++).listen(path);
  onTestFinished(() => void server.close());
  const source = 'import socket, sys; socket.socket(socket.AF_UNIX).connect(sys.argv[1])';
  const { failure } = await runStepped({ command: [PYTHON, '-c', source, path] });
  expect([connections, failure]).toEqual([0, expect.stringContaining('a socket of the host')]);
});

test('static programs and those in Go are refused at their start, also as children', async () => {
  const folder = newFolder();
  writeFileSync(join(folder, 'main.go'), 'package main\nfunc main() {}\n');
  execFileSync('go', ['build', '-o', 'inGo', 'main.go'], { cwd: folder });
  const inC = compiled('int main(void) {}', '-static');
  for (const [command, why] of [
    [[join(folder, 'inGo')], 'is written in Go'],
    [['sh', '-c', `${inC}; echo over`], 'is linked statically'],
  ]) {
    const { failure, nowUs } = await runStepped({ command });
    expect(failure).toMatch(new RegExp(`which ${why}, so it cannot be simulated. Use real nodes`));
    expect(nowUs).toBeLessThan(1000);
  }
});

test("a program has its own /tmp, and sees the host's folder that it names", async () => {
  const folder = newFolder();
  mkdirSync(join(folder, 'inner'));
  const script = `echo own >/tmp/umpire-own-file; cat /tmp/umpire-own-file; ls ${folder}`;
  expect((await runStepped({ command: ['sh', '-c', script] })).lines).toEqual(['own', 'inner']);
  expect(() => readFileSync('/tmp/umpire-own-file')).toThrow('ENOENT');
});

test('a project directly in /tmp is refused, because its programs would not see its files', () => {
  expect(() => runStepped({ command: ['ls'], cwd: '/tmp' })).toThrow('cannot be simulated');
});

test('a wrong clock changes the wall clock and the times of files, and no timeout', async () => {
  const source = `import os, time
wall, steady = time.time(), time.monotonic()
print('ready')
time.sleep(10)
open('file', 'w').close()
print(round(time.time() - wall), round(os.stat('file').st_mtime - wall), round(time.monotonic() - steady))`;
  const onLine = (_, { host }) => host.setClock(-60_000, 2000);
  expect((await runPython(source, { onLine })).lines.at(-1)).toBe('-40 -40 10');
});

const REWRITE = (flush: string) => `import os, time
if os.path.exists('data/file'):
    print(open('data/file').read())
else:
    for text in ['old', 'new']:
        with open('data/file', 'w', buffering=1) as file:
            file.write(text + '\\n')
            ${flush}
        if text == 'old':
            print('ready')
            time.sleep(0.001)
            os.fsync(os.open('data', os.O_RDONLY))
    print('written')
    time.sleep(60)`;

test.each([
  ['pass', ['', 'new']],
  ['os.fsync(file.fileno())', ['new']],
])('a power loss after a write and `%s` leaves %j', async (flush, expected) => {
  const onLine = (line, { host, restart }) => line === 'written' && host.losePower(restart);
  const left = new Set();
  for (const seed of seeds(8))
    left.add((await runPython(REWRITE(flush), { seed, onLine })).lines[2]);
  expect([...left]).toEqual(expect.arrayContaining(expected));
  expect(left.has('')).toBe(expected.includes(''));
});

test.each([
  ['losePower', false],
  ['kill', true],
])('after %s, the monotonic clock goes on: %s', async (fault, goesOn) => {
  const source = `import os, time
is_first = not os.listdir('data')
os.fsync(os.open('data/file', os.O_CREAT))
time.sleep(600 * is_first)
print(round(time.monotonic()))
time.sleep(is_first)`;
  let faults = 1;
  const onLine = (_, { host, restart }) => faults-- > 0 && host[fault](restart);
  const [before, after] = (await runPython(source, { onLine })).lines.map(Number);
  expect([before, after]).toEqual([1600, goesOn ? 1600 : 1000]);
});

test('a file that cannot be written keeps its mode and its time in a power loss', async () => {
  const source = `import os, time
if not os.listdir('data'):
    os.write(os.open('data/file', os.O_CREAT | os.O_WRONLY, 0o444), b'x')
    os.fsync(os.open('data', os.O_RDONLY))
    print('written')
    time.sleep(60)
status = os.stat('data/file')
print(oct(status.st_mode & 0o777), round(time.time() - status.st_mtime))`;
  const onLine = (line, { host, restart }) => line === 'written' && host.losePower(restart);
  expect((await runPython(source, { onLine })).lines).toEqual(['written', '0o444 0']);
});

test('a kill can fall between two changes of a file', async () => {
  const onLine = (line, { host, restart }) => line === 'ready' && host.kill(restart, 1);
  expect((await runPython(REWRITE('pass'), { onLine })).lines).toEqual(['ready', '']);
});

test('a power loss keeps the flushed end of a large file that was mapped after a write', async () => {
  const source = `import mmap, os, time
fd = os.open('data/file', os.O_RDWR | os.O_CREAT)
if os.fstat(fd).st_size == 0:
    os.pwrite(fd, b'end', 65 << 20)
    os.fsync(fd)
    os.pwrite(fd, b'x', 0)
    mmap.mmap(fd, 1)
    print('mapped')
    time.sleep(60)
print(os.pread(fd, 3, 65 << 20))`;
  const onLine = (line, { host, restart }) => line === 'mapped' && host.losePower(restart);
  expect((await runPython(source, { onLine })).lines).toEqual(['mapped', "b'end'"]);
});

/*
 * scheduler ADDRESS PORT LIMIT_MS COMMAND…
 *
 * Runs a server one thread at a time, in namespaces of its own. The harness sends records on descriptor 0, and gets the answers
 * there. When that descriptor closes, all processes and files of the server end.
 */
#include "shared.h"
#include <arpa/inet.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/resource.h>
#include <time.h>

enum { NOBODY = 65534, SLICE_MS = 100, MOST_TURNS = 1000000, MOST_FILES = 4096, SMALL_BYTES = 128 };

/* The server may send `credit` more bytes. */
static struct connection { int fd; bool isFull; int64_t credit; } connections[PORTS];
static struct shared memory;
static struct sockaddr_in server = { .sin_family = AF_INET };
static int events, logFd, limitMs, waitedMs, turns;
static char buffer[1 << 20];
/* The size of the TAKEN records in the outbox, or SIZE_MAX if this step has already sent other records. */
static size_t takenBytes;

struct shared *shared(void) { return &memory; }

static void flush(void) {
  for (size_t sent = 0; sent < memory.outBytes;) {
    ssize_t size = send(0, memory.outbox + sent, memory.outBytes - sent, MSG_NOSIGNAL);
    if (size < 0) _exit(1);
    sent += size;
  }
  memory.outBytes = 0;
  takenBytes = SIZE_MAX;
}

/* Passes on the bytes in `buffer`. */
static void pass(enum kind kind, int id, size_t size) {
  emit(kind, id, 0, buffer, size);
  if (memory.outBytes > OUTBOX_BYTES / 2) flush();
}

static void passLog(void) {
  static off_t passed;
  for (ssize_t size; logFd > 0 && (size = pread(logFd, buffer, sizeof buffer, passed)) > 0; passed += size) pass(LOG, 0, size);
}

static void fail(const char *what, int error) {
  passLog();
  emit(FAILED, 0, error, what, strlen(what));
  flush();
  _exit(1);
}
static void require(bool holds, const char *what) { if (!holds) fail(what, errno); }

static void watch(int id, int operation) {
  struct connection *one = &connections[id];
  struct epoll_event wanted = { (one->credit > 0 ? EPOLLIN : 0) | (one->isFull ? EPOLLOUT : 0), { .u32 = id } };
  epoll_ctl(events, operation, one->fd, &wanted);
}

static void closeConnection(int id) {
  close(connections[id].fd);
  connections[id].fd = 0;
}

static void reportClose(int id, bool isReset) {
  emit(CLOSE, id, isReset, NULL, 0);
  closeConnection(id);
}

static int byId(const void *left, const void *right) {
  return (int)((const struct epoll_event *)left)->data.u32 - (int)((const struct epoll_event *)right)->data.u32;
}

/* A process that has not waited for a connection yet will look at it by itself. */
static void wakeOwner(int id) {
  if (memory.owners[id] != 0) wake(memory.owners[id], false);
}

/* Takes the bytes that the server has sent. Killed processes close in any order. */
static void collect(void) {
  static struct epoll_event ready[MOST_FILES];
  int count = epoll_wait(events, ready, MOST_FILES, 0);
  if (count > 1) qsort(ready, count, sizeof *ready, byId);
  for (int at = 0; at < count; at++) {
    int id = ready[at].data.u32;
    struct connection *one = &connections[id];
    ssize_t size = 1;
    while (one->credit > 0 && (size = read(one->fd, buffer, 2 * SOCKET_BYTES)) > 0) {
      one->credit -= size;
      /* The writer may wait for room. Fewer bytes cannot have filled its socket. */
      if (size > SMALL_BYTES) wakeOwner(id);
      pass(DATA, id, size);
    }
    bool hasRoom = one->isFull && ready[at].events & EPOLLOUT;
    if (hasRoom) emit(ROOM, id, 0, NULL, 0);
    one->isFull &= !hasRoom;
    if (size == 0 || (size < 0 && errno != EAGAIN)) reportClose(id, size < 0);
    else if (hasRoom || one->credit <= 0) watch(id, EPOLL_CTL_MOD);
  }
}

/* With 0 it frees all. */
static void freeSlots(int pid) {
  for (struct slot *one = memory.slots; one < memory.slots + memory.slotCount; one++) {
    if (pid != 0 && one->pid != pid) continue;
    if (one->endFd > 0) close(one->endFd);
    one->pid = one->endFd = 0;
  }
}

static void endServer(void) {
  int status = 0;
  kill(-1, SIGKILL);
  waitpid(memory.slots[0].pid, &status, 0);
  while (wait(NULL) > 0);
  freeSlots(0);
  memory.slotCount = 0;
  collect();
  for (int id = 0; id < PORTS; id++) if (connections[id].fd > 0) reportClose(id, true);
  passLog();
  emit(ENDED, 0, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), NULL, 0);
}

static void failAsStuck(int pid) {
  clockid_t clock;
  struct timespec used[2] = { 0 };
  clock_getcpuclockid(pid, &clock);
  clock_gettime(clock, &used[0]);
  sleep(1);
  clock_gettime(clock, &used[1]);
  fail(memcmp(&used[0], &used[1], sizeof *used) ? "computes for too long" : "waits in a call that Umpire does not know", 0);
}

/* Returns when the thread waits again, or when its process has ended. */
static void giveTurn(struct slot *one) {
  int pid = one->pid;
  if (++turns > MOST_TURNS) fail("never comes to rest", 0);
  if (one->endFd == 0) one->endFd = syscall(SYS_pidfd_open, pid, 0);
  require(one->endFd > 0 || errno == ESRCH, "needs Linux 5.3 or newer, and a free descriptor");
  struct pollfd ends[] = { { DONE_FD, POLLIN, 0 }, { one->endFd, POLLIN, 0 }, { 0, POLLRDHUP, 0 } };
  one->isDue = false;
  __atomic_store_n(&one->hasTurn, 1, __ATOMIC_RELEASE);
  syscall(SYS_futex, &one->hasTurn, FUTEX_WAKE, 1, NULL);
  while (ends[1].fd >= 0 && poll(ends, 3, SLICE_MS) <= 0) if ((waitedMs += SLICE_MS) > limitMs) failAsStuck(pid);
  if (ends[2].revents) _exit(0);
  if (memory.hasStrayThread) fail("starts a thread in a way that Umpire does not know", 0);
  if (ends[0].revents) eventfd_read(DONE_FD, &(eventfd_t){ 0 });
  else if (pid == memory.slots[0].pid) return endServer();
  else {
    /* This call takes the kernel's lock of the process list, so the parent has its SIGCHLD afterwards. */
    waitid(P_ALL, 0, &(siginfo_t){ 0 }, WEXITED | WNOHANG | WNOWAIT);
    wake(one->parent, false);
    freeSlots(pid);
  }
  collect();
}

/* The seed chooses among the threads that can go on, until all wait. Returns the time at which the first one is due. */
static int64_t settle(void) {
  for (collect();;) {
    static struct slot *due[SLOTS];
    int count = 0;
    int64_t nextUs = NEVER;
    for (struct slot *one = memory.slots; one < memory.slots + memory.slotCount; one++) {
      int64_t dueUs = one->isDue ? 0 : one->wakeUs < one->alarmUs ? one->wakeUs : one->alarmUs;
      if (one->pid != 0 && dueUs <= memory.nowUs) due[count++] = one;
      else if (one->pid != 0 && dueUs < nextUs) nextUs = dueUs;
    }
    if (count == 0) return nextUs;
    giveTurn(due[drawBelow(count)]);
  }
}

/* The command runs freely until it replaces itself by a program with the library, which then has the first turn. */
static void startServer(char **command, uint64_t seed) {
  memory.random = seed;
  memory.slotCount = 1;
  memory.slots[0] = (struct slot){ .wakeUs = NEVER, .alarmUs = NEVER };
  int pid = fork();
  require(pid >= 0, "cannot be started");
  if (pid == 0) {
    while (!__atomic_exchange_n(&memory.slots[0].hasTurn, 0, __ATOMIC_ACQUIRE)) sched_yield();
    dup2(open("/dev/null", O_RDONLY), 0);
    dup2(logFd, 1);
    dup2(logFd, 2);
    execvp(command[0], command);
    _exit(127);
  }
  memory.slots[0].pid = pid;
  giveTurn(&memory.slots[0]);
}

/* The server accepts at once, so that its backlog stays empty. */
static void openConnection(int id, int64_t credit, const char *host) {
  struct sockaddr_in client = { .sin_family = AF_INET, .sin_port = htons(id), .sin_addr = { inet_addr(host) } };
  struct sockaddr_un from = unixAddress(&client), to = unixAddress(&server);
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  require(fd >= 0, "has too many connections");
  connections[id] = (struct connection){ .fd = fd, .credit = credit };
  memory.owners[id] = 0;
  setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
  if (bind(fd, (void *)&from, UNIX_BYTES) || connect(fd, (void *)&to, UNIX_BYTES)) return reportClose(id, true);
  watch(id, EPOLL_CTL_ADD);
  wake(memory.slots[0].pid, false);
  settle();
}

static void serveConnection(struct record order, const char *bytes) {
  struct connection *one = &connections[order.id];
  if (one->fd == 0) return;
  if (order.kind == CREDIT) one->credit += order.value;
  else wakeOwner(order.id);
  if (order.kind == SHUT) shutdown(one->fd, SHUT_WR);
  if (order.kind == CLOSE) closeConnection(order.id);
  if (order.kind == DATA) {
    ssize_t size = send(one->fd, bytes, order.size, MSG_NOSIGNAL);
    emit(TAKEN, order.id, size < 0 ? 0 : size, NULL, 0);
    if (takenBytes != SIZE_MAX) takenBytes += sizeof(struct record);
    one->isFull = size < (ssize_t)order.size;
  }
  if (order.kind == CREDIT || (order.kind == DATA && one->isFull)) watch(order.id, EPOLL_CTL_MOD);
}

static void signalServer(int number) {
  if (memory.slotCount == 0) return;
  if (number == SIGKILL) return endServer();
  kill(memory.slots[0].pid, number);
  wake(memory.slots[0].pid, true);
}

/*
 * Most of a server's timers have no effect outside of it. To save an exchange for each of them, the server continues on its own
 * until it has output, or until the next event of the simulation. Returns the time at which the next thread is due.
 */
static int64_t runUntil(int64_t untilUs) {
  int64_t startUs = memory.nowUs;
  for (;;) {
    int64_t nextUs = settle();
    passLog();
    if (memory.outBytes != takenBytes || nextUs >= untilUs) {
      if (memory.nowUs > startUs) emit(AHEAD, 0, memory.nowUs, NULL, 0);
      return nextUs;
    }
    memory.nowUs = nextUs;
    waitedMs = turns = 0;
  }
}

/* A step has the time as its value, and the orders as its bytes. The harness reads no answer until it has sent all of them. */
static void serveStep(struct record step, char **command) {
  char *orders = malloc(step.size + 1);
  if (!orders || fread(orders, 1, step.size, stdin) != step.size) _exit(1);
  memory.nowUs = step.value;
  waitedMs = turns = 0;
  takenBytes = 0;
  int64_t untilUs = 0;
  struct record order;
  for (char *at = orders; at < orders + step.size; at += order.size) {
    memcpy(&order, at, sizeof order);
    at += sizeof order;
    if (order.kind == UNTIL) untilUs = order.value;
    else if (order.kind == START) startServer(command, order.value);
    else if (order.kind == SIGNAL) signalServer(order.value);
    else if (order.kind == PREPARE) memory.isPreparing = order.value != 0;
    else if (order.kind == OPEN) openConnection(order.id, order.value, at);
    else serveConnection(order, at);
  }
  free(orders);
  int64_t nextUs = runUntil(untilUs);
  emit(IDLE, 0, nextUs, NULL, 0);
  flush();
}

static bool writeLine(const char *path, const char *format, int outerId) {
  int fd = open(path, O_WRONLY);
  return dprintf(fd, format, NOBODY, outerId) > 0 && close(fd) == 0;
}

/* Process ids and addresses repeat in there. The user is not root, which some servers refuse. */
static void enterNamespaces(void) {
  int uid = geteuid(), gid = getegid();
  require(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNET) == 0 &&
          writeLine("/proc/self/setgroups", "deny", 0) && writeLine("/proc/self/uid_map", "%d %d 1", uid) &&
          writeLine("/proc/self/gid_map", "%d %d 1", gid) && mount("umpire", HOME, "tmpfs", 0, "mode=700") == 0 && chdir(HOME) == 0,
          "needs user namespaces");
  personality(ADDR_NO_RANDOMIZE);
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){ MOST_FILES, MOST_FILES });
  setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
  int first = fork();
  require(first >= 0, "cannot be started");
  if (first > 0) _exit(waitpid(first, NULL, 0) < 0);
}

int main(int count, char **words) {
  if (count < 5) return 64;
  server.sin_addr.s_addr = inet_addr(words[1]);
  server.sin_port = htons(atoi(words[2]));
  limitMs = atoi(words[3]);
  enterNamespaces();
  struct stat home;
  require(dup2(memfd_create("shared", MFD_CLOEXEC), SHARED_FD) >= 0 && ftruncate(SHARED_FD, sizeof memory) == 0 &&
          mmap(&memory, sizeof memory, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, SHARED_FD, 0) != MAP_FAILED &&
          dup2(eventfd(0, EFD_CLOEXEC), DONE_FD) >= 0 && (logFd = memfd_create("log", MFD_CLOEXEC)) >= 0 &&
          fcntl(logFd, F_SETFL, O_APPEND) == 0 && (events = epoll_create1(EPOLL_CLOEXEC)) >= 0 &&
          mkdir("undo", 0700) == 0 && stat(HOME, &home) == 0, "cannot get its memory");
  memory.disk = home.st_dev;
  for (struct record step; fread(&step, sizeof step, 1, stdin) == 1;) serveStep(step, words + 4);
}

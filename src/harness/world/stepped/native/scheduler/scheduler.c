/*
 * scheduler ADDRESS HOSTNAME LIMIT_MS VISIBLE…
 *
 * Runs the processes of one machine, one thread at a time. The harness sends records on descriptor 0, and gets the responses there.
 * When that descriptor closes, all processes and files of the machine end.
 */
#include "scheduler.h"
#include <arpa/inet.h>
#include <sched.h>
#include <sys/eventfd.h>

enum { MOST_TURNS = 1000000, UPTIME_SECONDS = 1000 };

static struct shared memory;
struct shared *shared = &memory;
/* They are counted within one moment of the simulation. */
static int turns;
static int firstStatus;
/* As on real nodes, the standard input is a pipe that stays open and empty. */
static int silentInput[2];
/* The size of the TAKEN records in the outbox, or SIZE_MAX if this step has already sent other records. */
static size_t takenBytes;

static void flush(void) {
  for (size_t sent = 0; sent < memory.outBytes;) {
    ssize_t size = send(0, memory.outbox + sent, memory.outBytes - sent, MSG_NOSIGNAL);
    if (size < 0) _exit(1);
    sent += size;
  }
  memory.outBytes = 0;
  takenBytes = SIZE_MAX;
}

static void makeRoom(void) {
  if (memory.outBytes > OUTBOX_BYTES / 2) flush();
}

void pass(enum kind kind, int id, const char *bytes, size_t size) {
  emit(kind, id, 0, bytes, size);
  makeRoom();
}

static void passLog(void) {
  static char buffer[1 << 20];
  static off_t passed;
  for (ssize_t size; (size = pread(LOG_FD, buffer, sizeof buffer, passed)) > 0; passed += size) pass(LOG, 0, buffer, size);
}

void fail(const char *what, int error) {
  passLog();
  emit(FAILED, 0, error, what, strlen(what));
  flush();
  _exit(1);
}

void require(bool holds, const char *what) {
  if (!holds) fail(what, errno);
}

static void freeSlot(struct slot *one) {
  *one = (struct slot){ 0 };
}

/* Returns a descriptor that becomes readable when the process of the thread has ended, or -1 if it is gone. */
static int endFdOf(const struct slot *one) {
  static struct { int pid, fd; } known[SLOTS];
  typeof(*known) *own = &known[one - memory.slots];
  if (own->pid == one->pid) return own->fd;
  if (own->fd > 0) close(own->fd);
  own->pid = one->pid;
  own->fd = syscall(SYS_pidfd_open, one->pid, 0);
  require(own->fd > 0 || errno == ESRCH, "has too many processes");
  return own->fd;
}

/* Collects the first process and orphans. This also takes the kernel's lock of the process list, so each parent has its SIGCHLD. */
static void reap(int options) {
  int status;
  for (int pid; (pid = waitpid(-1, &status, options)) > 0;) {
    if (pid == memory.slots[0].pid) firstStatus = status;
  }
}

static void endMachine(void) {
  kill(-1, SIGKILL);
  reap(0);
  EACH_SLOT(one) freeSlot(one);
  memory.slotCount = 0;
  memory.timerCount = 0;
  memory.changesLeft = 0;
  memory.isHalted = memory.isAsking = false;
  collectEvents();
  closeAllConnections();
  forgetClosedListeners();
  passLog();
  bool isSignalled = WIFSIGNALED(firstStatus);
  if (isSignalled && WTERMSIG(firstStatus) == SIGSYS) fail("makes a system call before Umpire's library is loaded", 0);
  emit(ENDED, 0, isSignalled ? -WTERMSIG(firstStatus) : WEXITSTATUS(firstStatus), NULL, 0);
}

static void endProcess(int pid, int parent) {
  reap(WNOHANG);
  releaseVforkParent(pid);
  noteSignal(parent);
  EACH_SLOT(one) {
    if (one->pid == pid) freeSlot(one);
    /* A child may have asked for a signal at the death of its parent. */
    if (one->parent == pid) noteSignal(one->pid);
  }
  EACH_TIMER(one) {
    if (one->pid == pid) one->pid = 0;
  }
}

static void endThread(struct slot *one) {
  /* The kernel has cleared the futex of the thread when its id is gone. */
  while (syscall(SYS_tgkill, one->pid, one->tid, 0) == 0) sched_yield();
  freeSlot(one);
}

/* Returns true when the thread waits again, and false when its process has ended. */
static bool runThread(struct slot *one) {
  struct pollfd ends[] = { { DONE_FD, POLLIN, 0 }, { endFdOf(one), POLLIN, 0 }, { 0, POLLRDHUP, 0 } };
  if (ends[1].fd < 0) return false;
  memory.running = one - memory.slots;
  __atomic_store_n(&one->hasTurn, 1, __ATOMIC_RELEASE);
  syscall(SYS_futex, &one->hasTurn, FUTEX_WAKE, 1, NULL);
  beginTurn();
  while (poll(ends, COUNT(ends), SLICE_MS) <= 0) {
    if (!memory.isAtTerminal) endSlice();
  }
  if (ends[2].revents) _exit(0);
  return ends[0].revents && eventfd_read(DONE_FD, &(eventfd_t){ 0 }) == 0;
}

/* The random state when the running thread got its turn. It changes whenever a thread gets on with its program. */
static uint64_t randomAtTurn;

static void continueTurn(struct slot *one) {
  bool isAlive = runThread(one);
  makeRoom();
  if (isAlive && memory.isAsking) return;
  if (!isAlive || memory.random != randomAtTurn) {
    EACH_SLOT(other) other->isDue |= other->awaitsRelease;
  }
  if (isAlive) {
    if (one->isEnding) endThread(one);
  } else if (one->pid == memory.slots[0].pid) {
    return endMachine();
  } else {
    endProcess(one->pid, one->parent);
  }
  collectEvents();
}

static void giveTurn(struct slot *one) {
  if (++turns > MOST_TURNS) fail("never comes to rest", 0);
  if (one->hasSignal) {
    EACH_SLOT(other) other->isDue |= other->pid == one->pid;
  }
  one->isDue = one->hasSignal = false;
  randomAtTurn = memory.random;
  continueTurn(one);
}

/* Sends the signals of the timers that are due. Returns the time of the next one. */
static int64_t fireTimers(void) {
  int64_t nextUs = NEVER;
  EACH_TIMER(one) {
    if (one->pid == 0) continue;
    if (one->dueUs <= memory.nowUs) {
      siginfo_t info = { .si_signo = one->signal, .si_code = SI_TIMER };
      info.si_value = one->value;
      syscall(SYS_rt_sigqueueinfo, one->pid, one->signal, &info);
      noteSignal(one->pid);
      one->dueUs = one->intervalUs > 0 ? memory.nowUs + one->intervalUs : NEVER;
    }
    if (one->dueUs < nextUs) nextUs = one->dueUs;
  }
  return nextUs;
}

/*
 * The seed ranks the threads, and the ranks change only when a thread gets on with its program. So a thread that was woken for nothing
 * has no effect on the run.
 */
static uint64_t rankOf(const struct slot *one) {
  uint64_t rank = mixed(memory.random ^ mixed(one->tid)) >> 1;
  return one->hasSignal ? rank : rank | 1UL << 63;
}

/* Gives turns until all threads wait. Returns the time at which the first one is due. */
static int64_t settle(void) {
  collectEvents();
  while (!memory.isHalted && !memory.isAsking) {
    int64_t nextUs = fireTimers();
    struct slot *chosen = NULL;
    EACH_SLOT(one) {
      if (one->pid == 0 || one->suspendedFor != 0) continue;
      if (one->isDue || one->wakeUs <= memory.nowUs) {
        if (!chosen || rankOf(one) < rankOf(chosen)) chosen = one;
      } else if (one->wakeUs < nextUs) {
        nextUs = one->wakeUs;
      }
    }
    if (!chosen) return nextUs;
    giveTurn(chosen);
  }
  return NEVER;
}

/* Takes a list of strings that begins with its length. */
static char **takeList(char **at) {
  int count = atoi(*at);
  char **list = calloc(count + 1, sizeof *list);
  *at += strlen(*at) + 1;
  for (int index = 0; index < count; index++) {
    list[index] = *at;
    *at += strlen(*at) + 1;
  }
  return list;
}

static void copyList(char *to, size_t room, char **list) {
  for (const char *end = to + room; *list; list++) {
    if (to + strlen(*list) + 2 > end) fail("has too many variables or paths for its start", 0);
    to = stpcpy(to, *list) + 1;
  }
  *to = 0;
}

/* `bytes` has three lists: the working directory, the command and the environment. */
static _Noreturn void execute(char *bytes, int pipeFd) {
  char *folder = *takeList(&bytes);
  char **command = takeList(&bytes);
  environ = takeList(&bytes);
  dup2(pipeFd > 0 ? pipeFd : silentInput[0], 0);
  dup2(pipeFd > 0 ? pipeFd : LOG_FD, 1);
  dup2(LOG_FD, 2);
  setsid();
  if (chdir(folder) == 0) execvp(command[0], command);
  perror(errno == ENOENT && access(folder, F_OK) != 0 ? folder : command[0]);
  _exit(127);
}

/*
 * The command runs freely until it replaces itself by a program with the library, which then has the first turn. If the order has an
 * id, that connection is the standard input and output.
 */
static void startProgram(struct record order, char *bytes) {
  if (memory.bootUs == 0) memory.bootUs = memory.nowUs - UPTIME_SECONDS * 1000000L;
  copyList(memory.unlisted, sizeof memory.unlisted, takeList(&bytes));
  copyList(memory.keptVariables, sizeof memory.keptVariables, takeList(&bytes));
  int pair[2] = { 0 };
  if (order.id != 0) {
    require(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) == 0, "cannot be started");
    fcntl(pair[0], F_SETFL, O_NONBLOCK);
    addConnection(order.id, pair[0], INT64_MAX);
  }
  struct slot *first = memory.slots;
  memory.random = order.value;
  memory.hasFilter = false;
  memory.slotCount = 1;
  *first = (struct slot){ .wakeUs = NEVER };
  int pid = fork();
  require(pid >= 0, "cannot be started");
  if (pid == 0) {
    while (!__atomic_exchange_n(&first->hasTurn, 0, __ATOMIC_ACQUIRE)) sched_yield();
    execute(bytes, pair[1]);
  }
  if (order.id != 0) close(pair[1]);
  first->pid = first->tid = pid;
  giveTurn(first);
}

static void signalProgram(int number) {
  if (memory.slotCount == 0) return;
  if (number == SIGKILL) return endMachine();
  kill(memory.slots[0].pid, number);
  noteSignal(memory.slots[0].pid);
}

/*
 * Most of a program's timers have no effect outside of it. To save an exchange for each of them, the program continues on its own
 * until it has output, or until the next event of the simulation. Returns the time at which the next thread is due.
 */
static int64_t runUntil(int64_t untilUs) {
  int64_t startUs = memory.nowUs;
  for (;;) {
    int64_t nextUs = settle();
    forgetClosedListeners();
    passLog();
    if (memory.outBytes != takenBytes || nextUs >= untilUs) {
      if (memory.nowUs > startUs) emit(AHEAD, 0, memory.nowUs, NULL, 0);
      return nextUs;
    }
    memory.nowUs = nextUs;
    turns = 0;
    beginMoment();
  }
}

static void serveOrder(struct record order, char *bytes) {
  switch (order.kind) {
    case START: return startProgram(order, bytes);
    case SIGNAL: return signalProgram(order.value);
    case SIGNAL_ALL:
      kill(-1, order.value);
      EACH_SLOT(one) noteSignal(one->pid);
      return;
    case POWER_OFF:
      memory.bootUs = 0;
      memset(memory.portUses, 0, sizeof memory.portUses);
      return;
    case LOG_CALLS: {
      memory.logsCalls = true;
      return;
    }
    case PREPARE: {
      memory.isUndisturbed = order.value != 0;
      return;
    }
    case SET_CLOCK:
      require(order.size == sizeof memory.skew, "has got a wrong order");
      memcpy(&memory.skew, bytes, sizeof memory.skew);
      return;
    case CLOCK: return emit(CLOCK, 0, wallUsAt(memory.nowUs) - memory.nowUs, NULL, 0);
    case COUNT_CHANGES: {
      memory.changesLeft = order.value;
      return;
    }
    case PROVIDED:
      if (!memory.isAsking) return;
      memory.isAsking = false;
      return continueTurn(&memory.slots[memory.running]);
    case OPEN: return openConnection(order, bytes);
  }
  size_t before = memory.outBytes;
  serveConnection(order, bytes);
  if (order.kind == DATA && takenBytes != SIZE_MAX) takenBytes += memory.outBytes - before;
}

/* A step has the time as its value, and the orders as its bytes. The harness reads no response until it has sent all of them. */
static void serveStep(struct record step) {
  char *orders = malloc(step.size + 1);
  if (!orders || fread(orders, 1, step.size, stdin) != step.size) _exit(1);
  memory.nowUs = step.value;
  turns = 0;
  beginMoment();
  takenBytes = 0;
  int64_t untilUs = 0;
  struct record order;
  for (char *at = orders; at < orders + step.size; at += order.size) {
    memcpy(&order, at, sizeof order);
    at += sizeof order;
    if (order.kind == UNTIL) untilUs = order.value;
    else serveOrder(order, at);
  }
  free(orders);
  int64_t nextUs = runUntil(untilUs);
  emit(IDLE, 0, nextUs, NULL, 0);
  flush();
}

static void keepAs(int number, int fd) {
  require(fd >= 0 && dup2(fd, number) == number && close(fd) == 0, "cannot get its descriptors");
}

static void shareMemory(void) {
  keepAs(SHARED_FD, memfd_create("shared", 0));
  keepAs(DONE_FD, eventfd(0, 0));
  keepAs(READERS_FD, epoll_create1(0));
  keepAs(WRITERS_FD, epoll_create1(0));
  keepAs(LOG_FD, memfd_create("log", 0));
  fcntl(LOG_FD, F_SETFL, O_APPEND);
  require(ftruncate(SHARED_FD, sizeof memory) == 0, "cannot get its memory");
  void *mapped = mmap(&memory, sizeof memory, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, SHARED_FD, 0);
  require(mapped != MAP_FAILED, "cannot get its memory");
}

int main(int count, char **words) {
  if (count < 4) return 64;
  limitComputing(atoi(words[3]));
  bool hasTerminal = fcntl(4, F_GETFD) >= 0;
  keepAs(TERMINAL_IN_FD, hasTerminal ? 3 : open("/dev/null", O_RDONLY));
  keepAs(TERMINAL_OUT_FD, hasTerminal ? 4 : open("/dev/null", O_WRONLY));
  enterSandbox(words + 4);
  shareMemory();
  beginConnections();
  require(pipe2(silentInput, O_CLOEXEC) == 0, "cannot get its descriptors");
  struct stat home;
  struct stat pipe;
  require(stat(HOME, &home) == 0 && fstat(silentInput[0], &pipe) == 0, "cannot get its folders");
  memory.pipes = pipe.st_dev;
  memory.disk = home.st_dev;
  inet_pton(AF_INET6, words[1], &memory.address);
  snprintf(memory.hostname, sizeof memory.hostname, "%s", words[2]);
  for (struct record step; fread(&step, sizeof step, 1, stdin) == 1;) serveStep(step);
}

/*
 * The memory that the scheduler shares with all threads of a machine. Only the thread that has the turn runs, so nothing here needs a
 * lock. stepper.ts has the other end of the records.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

/* The machine's disk. It is a private file system in memory, which ends with the scheduler. */
#define HOME "/dev/shm"
/* Umpire's own files on that disk. */
#define OWN HOME "/.umpire"
/* The host's /proc. The machine's own /proc has only fixed files, and a link to the entry `self` in here. */
#define HOST_PROC OWN "/proc"
#define NEVER INT64_MAX
#define UNUSED __attribute__((unused))
#define COUNT(array) (sizeof(array) / sizeof *(array))

enum {
  SLOTS = 4096,
  MOST_FILES = 4096,
  MOST_LISTENERS = 256,
  MOST_PORTS = 512,
  MOST_OPTIONS = 16,
  MOST_INODES = 4 << 20,
  INTEREST_BITS = 1024,
  SOCKET_BYTES = 64 << 10,
  OUTBOX_BYTES = 4 << 20,
};

/* Every process inherits these descriptors, and the library hides them from the program. */
enum {
  SHARED_FD = 900,
  /* A thread writes to this eventfd when it gives the turn back. */
  DONE_FD,
  /* The scheduler learns from these two epoll instances that a descriptor has become readable or writable. */
  READERS_FD,
  WRITERS_FD,
  LOG_FD,
  /* The user's terminal, for a debugger in the program. In other runs they are /dev/null. */
  TERMINAL_IN_FD,
  TERMINAL_OUT_FD,
  LAST_OWN_FD = TERMINAL_OUT_FD,
};

/* records.ts lists them, and the compiler gets that list as a macro. */
enum kind { KINDS };
enum diskEvent { DISK_EVENTS };
enum undoKind { UNDO_KINDS };

/* `size` bytes follow. `id` is that of a socket. */
struct record {
  uint16_t kind;
  uint16_t id;
  uint32_t size;
  double value;
};

/* A set of descriptors, as a Bloom filter of their inodes. A false hit only costs a turn in which the thread finds nothing. */
struct interest {
  uint64_t words[INTEREST_BITS / 64];
};

/* One thread. It is free while `pid` is 0. */
struct slot {
  int pid;
  int tid;
  int parent;
  /* The futex on which the thread really waits. */
  int hasTurn;
  bool isDue;
  /* Only for main threads. Linux offers a signal to the main thread first, and Python relies on that. */
  bool hasSignal;
  bool isEnding;
  bool mayAwaitTimer;
  bool isInEpoll;
  bool isInVfork;
  /* The process is a child of `vfork`, and has not run another program yet. */
  bool borrowsMemory;
  /* It waits for a lock, and nothing tells of the release. So it looks again whenever another thread has run. */
  bool awaitsRelease;
  /* The process that holds the record lock for which it waits, or 0. */
  int lockHolder;
  /* The child that has to run another program or exit before this thread can take a turn, or 0. */
  int suspendedFor;
  int64_t wakeUs;
  /* When the last interruption of the thread in its computing ended. */
  int64_t interruptedAtUs;
  /* The futex that the program waits on, and the place of the thread in the queue of that futex. */
  const void *awaited;
  uint64_t ticket;
  /* The kernel clears this futex when the thread ends. */
  const void *joined;
  /* Where a thread continues after `clone`, and its signal mask after `clone` or `execve`. */
  uintptr_t resumeAt;
  uint64_t mask;
  struct interest interest;
};

/* A timer that sends a signal. The id -1 is the timer of `setitimer`. It is free while `pid` is 0. */
struct timer {
  int pid;
  int id;
  int signal;
  int clock;
  union sigval value;
  int64_t dueUs;
  int64_t intervalUs;
};

/* IPv4 addresses are stored in their mapped form. */
struct endpoint {
  struct in6_addr address;
  uint16_t port;
};

/* What decides whether two sockets may have the same port. */
struct sharing {
  bool reusesAddress;
  bool reusesPort;
  bool isOnlyV6;
};

/* Connections keep their local port in use while they are open, and in TIME_WAIT afterwards. */
struct portUse {
  struct endpoint local;
  struct sharing sharing;
  int connections;
  int64_t untilUs;
};

/* Nanoseconds since the fixed time of unchanged files. */
struct fileTimes {
  int64_t accessed;
  int64_t modified;
  int64_t changed;
};

/* What the program sees of an Internet socket. TCP has timers in the kernel, so the real socket is a Unix socket. */
struct socket {
  enum { IS_FRESH, IS_LISTENING, IS_CONNECTING, IS_CONNECTED, IS_REFUSED, IS_ENDED, IS_STOPPED } state;
  int family;
  int type;
  /* The next call on the socket fails with this error. */
  int error;
  /* The scheduler has the other end, so the id is not free. */
  bool isHeld;
  bool resetsAtClose;
  /* Each side has sent its FIN. */
  bool hasShut;
  bool hasPeerShut;
  /* Bytes have arrived after SHUT_RD. TCP would deliver them, but a Unix socket cannot. */
  bool hasDroppedBytes;
  struct sharing sharing;
  struct endpoint local;
  struct endpoint peer;
  int optionCount;
  struct option {
    int level;
    int name;
    int64_t value[2];
  } options[MOST_OPTIONS];
};

static inline bool haveBothShut(const struct socket *socket) {
  return socket->hasShut && socket->hasPeerShut;
}

/* The harness chooses the ids of incoming connections below FIRST_OWN_ID. Outgoing connections lead to the scheduler at EXCHANGE_ID. */
enum { EXCHANGE_ID = 0, FIRST_OWN_ID = 32768, LAST_OWN_ID = 60999, IDS = 1 << 16 };
/* These bytes fill a socket while it connects, so that it is not writable. The scheduler drops them. */
enum { FILLER_BYTES = SOCKET_BYTES * 5 / 8 };

/* It fills whole pages, because the scheduler maps it over a variable. */
struct __attribute__((aligned(1 << 16))) shared {
  /* The true time. */
  int64_t nowUs;
  /* The last reading of a clock. It may be a little ahead of the simulation. */
  int64_t readUs;
  /* The monotonic clock is 0 at this time. */
  int64_t bootUs;
  /* The error of the wall clock. */
  struct skew {
    double offsetUs;
    double sinceUs;
    double drift;
  } skew;
  uint64_t random;
  uint64_t tickets;
  dev_t disk;
  /* The device of pipes without a name. */
  dev_t pipes;
  struct in6_addr address;
  char hostname[65];
  /* Directory listings leave out these names and absolute paths. Each ends with a zero byte, and an empty one ends the list. */
  char unlisted[8192];
  /* In the same form: variables as NAME=VALUE, which a program gets even if its parent leaves them out. */
  char keptVariables[8192];
  /* No thread is interrupted, because the harness is the only client, or because a debugger is in use. */
  bool isUndisturbed;
  /* The running thread waits for the user, so no time limit applies. */
  bool isAtTerminal;
  /* Counts the entries of the undo logs. */
  uint64_t changes;
  /* The machine halts after so many further changes of its disk. With 0 they are not counted. */
  int changesLeft;
  bool isHalted;
  /* The thread that had the last turn waits for the harness, and gets the next turn. */
  bool isAsking;
  /* The space that removed files take while the journal of names keeps them. It may be too high after the harness has emptied it. */
  int64_t keptBytes;
  /* Each call is written to a log, to find where two runs differ. */
  bool logsCalls;
  /* The first process has installed the seccomp filter, which all others inherit. */
  bool hasFilter;
  /* The slot of the thread that has the turn. */
  int running;
  /* The thread or process that is being created. `hasBegun` is a futex. */
  struct birth {
    int slot;
    int hasBegun;
    bool sharesMemory;
  } birth;
  int slotCount;
  struct slot slots[SLOTS];
  int timerCount;
  struct timer timers[SLOTS];
  int lastId;
  int listenerCount;
  int listeners[MOST_LISTENERS];
  /* The sockets for which the program has chosen a port. Some may be closed. */
  int boundCount;
  int bound[MOST_PORTS];
  struct portUse portUses[MOST_PORTS];
  struct socket sockets[IDS];
  /* By inode. The disk numbers its inodes in sequence. */
  struct fileTimes fileTimes[MOST_INODES];
  size_t outBytes;
  char outbox[OUTBOX_BYTES];
};

extern struct shared *shared;

#define EACH_SLOT(one) for (struct slot *one = shared->slots; one < shared->slots + shared->slotCount; one++)
#define EACH_TIMER(one) for (struct timer *one = shared->timers; one < shared->timers + shared->timerCount; one++)

/* This is the output function of SplitMix64. */
static inline uint64_t mixed(uint64_t bits) {
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

static inline uint64_t randomBelow(uint64_t limit) {
  shared->random += 0x9e3779b97f4a7c15;
  return mixed(shared->random) % limit;
}

static inline int64_t wallUsAt(int64_t trueUs) {
  struct skew skew = shared->skew;
  return trueUs + (int64_t)skew.offsetUs + (int64_t)((trueUs - skew.sinceUs) * skew.drift);
}

static inline void appendRecord(enum kind kind, int id, double value, const void *bytes, size_t size) {
  struct record head = { kind, id, size, value };
  char *end = mempcpy(shared->outbox + shared->outBytes, &head, sizeof head);
  if (size > 0) memcpy(end, bytes, size);
  shared->outBytes += sizeof head + size;
}

/* Only the scheduler can empty the outbox. If a thread fills it, a record that ends the run takes the place of the others. */
static inline void emit(enum kind kind, int id, double value, const void *bytes, size_t size) {
  static const char FULL[] = "makes too many calls on its sockets without waiting";
  size_t limit = OUTBOX_BYTES - sizeof(struct record) - sizeof FULL;
  if (shared->outBytes + sizeof(struct record) + size <= limit) return appendRecord(kind, id, value, bytes, size);
  if (shared->outBytes > limit) return;
  appendRecord(FAILED, 0, 0, FULL, sizeof FULL - 1);
}

/* Gives a process the turn, so that it takes a signal. After its main thread, the scheduler wakes the other threads. */
static inline void noteSignal(int pid) {
  EACH_SLOT(one) {
    if (one->pid == pid && one->tid == pid) one->isDue = one->hasSignal = true;
  }
}

static inline void releaseVforkParent(int child) {
  EACH_SLOT(one) {
    if (one->suspendedFor != child) continue;
    one->suspendedFor = 0;
    one->isDue = true;
  }
}

/* The abstract name of a Unix socket holds its id. */
struct name {
  sa_family_t family;
  char prefix[6];
  uint16_t id;
};

static inline struct name nameOf(int id) {
  return (struct name){ AF_UNIX, "\0umpir", id };
}

/* Returns -1 for a name that the program has chosen. */
static inline int idIn(const struct name *name, socklen_t size) {
  bool isOurs = size == sizeof *name && name->prefix[0] == 0 && !strncmp(name->prefix + 1, "umpir", 5);
  return isOurs ? name->id : -1;
}

/*
 * The memory that the scheduler shares with all threads of a server. Only the one that has the turn runs, so nothing here needs a lock.
 * stepper.ts has the other end of the records.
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
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

/* The working directory of the server. It is a private file system in memory, which ends with the scheduler. */
#define HOME "/dev/shm"
#define NEVER INT64_MAX
enum { SLOTS = 4096, PORTS = 1 << 16, SHARED_FD = 900, DONE_FD = 901, SOCKET_BYTES = 64 << 10, OUTBOX_BYTES = 4 << 20 };

enum kind {
  STEP, UNTIL, START, SIGNAL, PREPARE, OPEN, SHUT, CREDIT, /* from the harness */
  DATA, CLOSE, /* both ways */
  TAKEN, ROOM, KEEP_IDLE, KEEP_INTERVAL, KEEP_COUNT, USER_TIMEOUT, LOG, ENDED, FAILED, AHEAD, IDLE /* to the harness */
};
/* `size` bytes follow. The id of a connection is the port of its client. */
struct record { uint16_t kind, id; uint32_t size; double value; };

/* One thread. Without `awaited` it waits for its descriptors. `endFd` tells the scheduler of the end of its process. */
struct slot { int pid, parent, endFd, hasTurn; bool isDue; const void *awaited; int64_t wakeUs, alarmUs; };

/* It fills whole pages, because the scheduler maps it over a variable. */
struct __attribute__((aligned(1 << 16))) shared {
  int64_t nowUs;
  /* The last reading of the wall clock. It may be a little ahead of the simulation. */
  int64_t readUs;
  uint64_t random;
  dev_t disk;
  /* A thread runs that has no slot, because its creator went around the library. */
  bool hasStrayThread;
  /* The harness is the only client, so an interruption would show nothing and only take time. */
  bool isPreparing;
  int slotCount;
  struct slot slots[SLOTS];
  /* By the id of a connection: the process that waits for it, or 0. Waking all would take quadratic time with large pools. */
  int owners[PORTS];
  size_t outBytes;
  char outbox[OUTBOX_BYTES];
};

#define UNUSED __attribute__((unused))
/* A server may have the same names. */
#define HIDDEN __attribute__((visibility("hidden")))

/* Another library may need the memory before any constructor has run. */
HIDDEN struct shared *shared(void);

/* This is SplitMix64. */
static inline uint64_t drawBelow(uint64_t limit) {
  uint64_t bits = shared()->random += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return (bits ^ bits >> 31) % limit;
}

static inline void emit(enum kind kind, int id, double value, const void *bytes, size_t size) {
  struct record head = { kind, id, size, value };
  char *end = mempcpy(shared()->outbox + shared()->outBytes, &head, sizeof head);
  if (size > 0) memcpy(end, bytes, size);
  shared()->outBytes += sizeof head + size;
}

/* Makes the threads of a process due, or with 0 those of all. Only a signal concerns one that waits for a lock or a flush. */
static inline void wake(int pid, bool isSignal) {
  for (struct slot *one = shared()->slots; one < shared()->slots + shared()->slotCount; one++)
    if ((pid == 0 || one->pid == pid) && (isSignal || !one->awaited)) one->isDue = true;
}

/* TCP has timers in the kernel, so Unix sockets take its place. Their abstract names hold the family, port and address. */
enum { NAME_BYTES = 8, UNIX_BYTES = offsetof(struct sockaddr_un, sun_path) + 1 + NAME_BYTES };
static inline struct sockaddr_un unixAddress(const void *internet) {
  struct sockaddr_un address = { .sun_family = AF_UNIX };
  memcpy(address.sun_path + 1, internet, NAME_BYTES);
  return address;
}

/* The two parts of the library share these. */
HIDDEN int64_t drawMagnitude(int64_t least, int doublings);
HIDDEN void sleepFor(int64_t us);
HIDDEN _Noreturn void refuse(const char *what);

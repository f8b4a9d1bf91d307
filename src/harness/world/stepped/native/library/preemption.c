/*
 * Interrupts a running thread at a place that the seed chooses. Computing takes no simulated time, so threads would otherwise switch
 * only where they wait, and races would stay hidden. The places are system calls and calls of `memcmp` and `malloc`, because those can
 * be counted exactly. An interpreter with a global lock hands it over if its holder is interrupted for long enough.
 */
#include "library.h"
#include <pthread.h>

enum { MOST_COMPARISONS = 64, MOST_CALLS = 8, ALLOCATION_DOUBLINGS = 12 };
/* A thread that has allocated so often without waiting has used about so much time. This also lets others end a loop of polling. */
enum { LONG_ALLOCATIONS = 1 << 22, LONG_US = 200000 };
/* The same for mutexes that are taken without any allocation in between, as in a loop that waits for another thread. */
enum { LONG_LOCKS = 1 << 16, LONG_LOCKS_US = 4000 };
/* Threads count as concurrent for so long after one has followed another. */
enum { CONCURRENT_US = 50000 };
/* Interpreters hand over their lock after about 5 ms. */
enum { LEAST_HANDOVER_US = 6000, HANDOVER_WITHIN_US = 10 };

/* The running thread is interrupted when one of these counts reaches 0. */
static int comparisonsLeft;
static int callsLeft;
static int locksLeft = LONG_LOCKS;
static int allocationsLeft = LONG_ALLOCATIONS;
static int allocationsGiven = LONG_ALLOCATIONS;
/* The most allocations that a thread has recently made between two waits. */
static int usualAllocations;

/* The process has used a connection. Its start is not interrupted, because its counts depend on where the program is installed. */
static bool isServing;
static bool hasAccepted;
/* A thread may wait for another in a loop without any call. That loop would never end if the other were interrupted while it computes. */
static bool hasBusyWaits;
static int lastThread;
static int64_t concurrentUntilUs;

/* Each order of magnitude is equally likely. */
int64_t randomMagnitude(int64_t least, int doublings) {
  int64_t low = least << randomBelow(doublings);
  return low + randomBelow(low);
}

void beginProcess(void) {
  isServing = hasAccepted = false;
  lastThread = usualAllocations = concurrentUntilUs = 0;
}

/* A server often connects to its database in the middle of its start, so its first client begins another heap. */
void beginServing(bool isAccepting) {
  if (!isServing || (isAccepting && !hasAccepted)) beginFreshHeap();
  if (!isServing) allocationsGiven = allocationsLeft = LONG_ALLOCATIONS;
  if (!isServing) hasBusyWaits = getenv("UMPIRE_BUSY_WAITS") != NULL;
  isServing = true;
  hasAccepted |= isAccepting;
}

static bool isThreaded(void) {
  return shared->nowUs < concurrentUntilUs;
}

/* Half of the choices spread evenly over a usual turn, so that a race late in a request is as likely as an early one. */
static int chooseAllocations(void) {
  if (randomBelow(2)) return 1 + randomBelow(usualAllocations + 1);
  return randomMagnitude(1, ALLOCATION_DOUBLINGS);
}

/* Called whenever a thread gets on with its program after a wait. It always uses a random number: see `rankOf` in scheduler.c. */
void chooseInterruption(void) {
  int choice = randomBelow(4);
  int used = allocationsGiven - allocationsLeft;
  comparisonsLeft = callsLeft = 0;
  locksLeft = LONG_LOCKS;
  allocationsGiven = allocationsLeft = LONG_ALLOCATIONS;
  if (!isServing || shared->isUndisturbed) return;
  /* A power of two hardly ever changes if a count is slightly different. */
  int rounded = 1 << (32 - __builtin_clz(used | 1));
  if (isThreaded()) usualAllocations = rounded > usualAllocations ? rounded : usualAllocations - usualAllocations / 32;
  if (lastThread != 0 && lastThread != ME->tid) concurrentUntilUs = shared->nowUs + CONCURRENT_US;
  lastThread = ME->tid;
  /* A first process with one thread usually only starts others, or has nobody to race with. */
  if (!isThreaded() && ME->pid == shared->slots[0].pid) return;
  if (choice == 0 || (choice > 1 && hasBusyWaits)) callsLeft = 1 + randomBelow(MOST_CALLS);
  else if (choice > 1 && isThreaded()) allocationsGiven = allocationsLeft = chooseAllocations();
  else if (choice > 1) comparisonsLeft = 1 + randomBelow(MOST_COMPARISONS);
}

/* A thread that computes is interrupted for up to 24 ms. After a call, or as a process, it is interrupted for up to 4 ms. */
long interrupt(void) {
  if (locksLeft == 0) {
    useProcessor(LONG_LOCKS_US);
    sleepFor(LONG_LOCKS_US);
  } else if (allocationsLeft > 0) {
    sleepFor(randomMagnitude(60, 6));
  } else if (allocationsGiven == LONG_ALLOCATIONS) {
    useProcessor(LONG_US);
    sleepFor(LONG_US);
  } else {
    sleepFor(randomMagnitude(LEAST_HANDOVER_US, 2));
    ME->interruptedAtUs = clockUs();
  }
  return 0;
}

/*
 * A thread that waits for a futex right after its interruption has probably just handed over a lock. It stays away for a while, or it
 * would get the lock back before another thread has reached the same code.
 */
void lagIfInterrupted(int64_t waitBeganUs) {
  bool lags = ME->interruptedAtUs + HANDOVER_WITHIN_US >= waitBeganUs;
  ME->interruptedAtUs = 0;
  if (lags) sleepFor(randomMagnitude(LEAST_HANDOVER_US, 2));
}

/* Processes share only files, but threads may race around any call. */
void countCall(bool isOfFile) {
  if ((isOfFile || isThreaded()) && callsLeft > 0 && --callsLeft == 0) interrupt();
}

/* A database calls this function some dozen times in a statement, so other statements can run within it. */
REPLACES int memcmp(const void *left, const void *right, size_t size) {
  if (comparisonsLeft > 0 && --comparisonsLeft == 0) syscall(CALL_INTERRUPT);
  const unsigned char *one = left;
  const unsigned char *other = right;
  for (; size > 0; size--, one++, other++) {
    if (*one != *other) return *one - *other;
  }
  return 0;
}

void countAllocation(size_t size) {
  locksLeft = LONG_LOCKS;
  if (size < LARGE_BYTES && --allocationsLeft == 0) syscall(CALL_INTERRUPT);
}

static typeof(pthread_mutex_lock) *nextLock;
static typeof(pthread_mutex_trylock) *nextTrylock;

/* Call it before the process has a second thread. The lookup may call an allocator that takes a mutex, which then has no effect. */
void findMutexFunctions(void) {
  nextLock = NEXT(pthread_mutex_lock);
  nextTrylock = NEXT(pthread_mutex_trylock);
}

static void countLock(void) {
  if (--locksLeft == 0) syscall(CALL_INTERRUPT);
}

REPLACES int pthread_mutex_lock(pthread_mutex_t *mutex) {
  countLock();
  return nextLock ? nextLock(mutex) : 0;
}

REPLACES int pthread_mutex_trylock(pthread_mutex_t *mutex) {
  countLock();
  return nextTrylock ? nextTrylock(mutex) : 0;
}

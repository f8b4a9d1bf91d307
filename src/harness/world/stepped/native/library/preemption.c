/*
 * Interrupts a running thread at a place that the seed chooses. Computing takes no simulated time, so threads would otherwise switch
 * only where they wait, and races would stay hidden. The places are system calls and calls of `memcmp` and `malloc`, because those can
 * be counted exactly. An interpreter with a global lock hands it over if its holder is interrupted for long enough.
 */
#include "library.h"

enum { MOST_COMPARISONS = 64, ALLOCATION_DOUBLINGS = 14, MOST_CALLS = 8 };
/* A thread that has allocated so often without waiting has used about so much time. This also lets others end a loop of polling. */
enum { LONG_ALLOCATIONS = 1 << 22, LONG_US = 200000 };

/* The running thread is interrupted when one of these counts reaches 0. */
static int comparisonsLeft;
static int allocationsLeft = LONG_ALLOCATIONS;
static int callsLeft;
static bool isLong = true;

/* The process has waited for a descriptor. Its start is not interrupted, because its counts depend on where the program is installed. */
static bool isServing;
/* More than one thread of the process has run since then. */
static bool isThreaded;
static int lastThread;

/* Each order of magnitude is equally likely. */
int64_t randomMagnitude(int64_t least, int doublings) {
  int64_t low = least << randomBelow(doublings);
  return low + randomBelow(low);
}

void beginProcess(void) {
  isServing = isThreaded = false;
  lastThread = 0;
}

void beginServing(void) {
  isServing = true;
}

/* Called whenever a thread gets on with its program after a wait. It always uses a random number: see `rankOf` in scheduler.c. */
void chooseInterruption(void) {
  int choice = randomBelow(4);
  comparisonsLeft = callsLeft = 0;
  allocationsLeft = LONG_ALLOCATIONS;
  isLong = true;
  if (!isServing || shared->isUndisturbed) return;
  isThreaded |= lastThread != 0 && lastThread != ME->tid;
  lastThread = ME->tid;
  /* A first process with one thread usually only starts others, or has nobody to race with. */
  if (!isThreaded && ME->pid == shared->slots[0].pid) return;
  if (choice == 0) {
    callsLeft = 1 + randomBelow(MOST_CALLS);
  } else if (choice > 1 && !isThreaded) {
    comparisonsLeft = 1 + randomBelow(MOST_COMPARISONS);
  } else if (choice > 1) {
    allocationsLeft = randomMagnitude(1, ALLOCATION_DOUBLINGS);
    isLong = false;
  }
}

/* Threads are interrupted for up to 15 ms, and processes for up to 4 ms. */
long interrupt(bool isAfterLongWork) {
  sleepFor(isAfterLongWork ? LONG_US : isThreaded ? randomMagnitude(240, 6) : randomMagnitude(60, 6));
  return 0;
}

/* Processes share only files, but threads may race around any call. */
void countCall(bool isOfFile) {
  if ((isOfFile || isThreaded) && callsLeft > 0 && --callsLeft == 0) interrupt(false);
}

/* A database calls this function some dozen times in a statement, so other statements can run within it. */
REPLACES int memcmp(const void *left, const void *right, size_t size) {
  if (comparisonsLeft > 0 && --comparisonsLeft == 0) syscall(CALL_INTERRUPT, false);
  const unsigned char *one = left;
  const unsigned char *other = right;
  for (; size > 0; size--, one++, other++) {
    if (*one != *other) return *one - *other;
  }
  return 0;
}

REPLACES void *malloc(size_t size) {
  if (--allocationsLeft == 0) syscall(CALL_INTERRUPT, isLong);
  return NEXT(malloc)(size);
}

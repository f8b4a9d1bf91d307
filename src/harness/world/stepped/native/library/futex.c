/* Futexes. The C library builds mutexes, conditions, semaphores and `pthread_join` on them. */
#include "library.h"

enum { PAGE_MASK = 4095 };

static void release(struct slot *waiter) {
  waiter->awaited = NULL;
  waiter->isDue = true;
}

/* Other processes may map a shared futex elsewhere, so all waiters at its offset in a page are woken. A futex may wake for nothing. */
static long wakeShared(const void *address) {
  long count = 0;
  EACH_SLOT(one) {
    if (!one->awaited || ((uintptr_t)one->awaited ^ (uintptr_t)address) & PAGE_MASK) continue;
    release(one);
    count++;
  }
  return count;
}

/* As in Linux, the thread that has waited longest comes first. */
long wakeFutex(const void *address, int most, bool isPrivate) {
  if (!isPrivate) return wakeShared(address);
  long count = 0;
  for (; count < most; count++) {
    struct slot *first = NULL;
    EACH_SLOT(one) {
      if (one->awaited == address && one->pid == ME->pid && (!first || one->ticket < first->ticket)) first = one;
    }
    if (!first) break;
    release(first);
  }
  return count;
}

static long awaitFutex(const int *address, int value, int64_t endUs) {
  if (*address != value) return -EAGAIN;
  /* A loop of waits that have already timed out has to let others run. */
  struct wait wait = { .endUs = endUs > clockUs() ? endUs : clockUs() + 1, .restarts = endUs == NEVER };
  ME->awaited = address;
  ME->ticket = shared->tickets++;
  long result = 0;
  while (ME->awaited && result == 0) result = awaitChange(&wait);
  ME->awaited = NULL;
  return endWait(&wait, result);
}

long doFutex(const int *address, int operation, int value, const struct timespec *time) {
  bool isPrivate = operation & FUTEX_PRIVATE_FLAG;
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
      return awaitFutex(address, value, endAfter(time));
    case FUTEX_WAIT_BITSET:
      return awaitFutex(address, value, endAt(operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC, time));
    case FUTEX_WAKE:
      return wakeFutex(address, value, isPrivate);
    case FUTEX_WAKE_BITSET:
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE:
      return wakeFutex(address, INT_MAX, isPrivate);
  }
  refuse("calls futex with the operation %d", operation & FUTEX_CMD_MASK);
}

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

/* When the owner of a robust mutex ends, the kernel marks the futex. Its wake does not reach the threads that wait in here. */
static bool hasOwnerDied(const int *address, int value) {
  return ME->awaitsRelease && *address != value && *address & FUTEX_OWNER_DIED;
}

static long awaitFutex(const int *address, int value, int64_t endUs, bool isPrivate) {
  if (*address != value) return -EAGAIN;
  /* A loop of waits that have already timed out has to let others run. */
  struct wait wait = { .endUs = endUs > clockUs() ? endUs : clockUs() + 1, .restarts = endUs == NEVER };
  int64_t beganUs = clockUs();
  ME->awaited = address;
  ME->ticket = shared->tickets++;
  long result = 0;
  ME->awaitsRelease = !isPrivate && value & FUTEX_WAITERS;
  while (ME->awaited && result == 0 && !hasOwnerDied(address, value)) result = awaitChange(&wait);
  ME->awaitsRelease = false;
  ME->awaited = NULL;
  lagIfInterrupted(beganUs);
  return endWait(&wait, result);
}

/* A requeue or a wake with a bit set wakes all waiters. They have to expect that, and look at their futex again. */
long doFutex(const int *address, int operation, int value, const struct timespec *time) {
  bool isPrivate = operation & FUTEX_PRIVATE_FLAG;
  int command = operation & FUTEX_CMD_MASK;
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) return wakeFutex(address, command == FUTEX_WAKE ? value : INT_MAX, isPrivate);
  if (!isValidTime(time)) return -EINVAL;
  int clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  return awaitFutex(address, value, command == FUTEX_WAIT ? endAfter(time) : endAt(clock, time), isPrivate);
}

/*
 * Timers that a program reads as descriptors. The descriptor is a real timerfd, which the real clock never sets off. A thread that
 * looks at descriptors first sets off the timers of its process that are due on the simulated clock.
 */
#include "library.h"
#include <sys/timerfd.h>

enum { MOST_TIMER_FILES = 64 };

/* It is free while `pid` is 0. */
static struct timerFile {
  int pid;
  int fd;
  int clock;
  int64_t dueUs;
  int64_t intervalUs;
  /* How often it has expired since it was last set or read. */
  uint64_t expirations;
} timerFiles[MOST_TIMER_FILES];
static int timerFileCount;

#define EACH_TIMER_FILE(one) for (struct timerFile *one = timerFiles; one < timerFiles + timerFileCount; one++)

/* The library does not see `close`. */
static bool isTimerFile(int fd) {
  struct itimerspec state;
  return sys(SYS_timerfd_gettime, fd, &state) == 0;
}

static struct timerFile *timerFileOf(int fd) {
  EACH_TIMER_FILE(one) {
    if (one->pid == ME->pid && one->fd == fd && isTimerFile(fd)) return one;
  }
  return NULL;
}

long doTimerfdCreate(int clock, int flags) {
  long fd = sys(SYS_timerfd_create, clock, flags);
  if (fd < 0) return fd;
  struct timerFile *added = NULL;
  EACH_TIMER_FILE(one) {
    if (one->pid != ME->pid || one->fd == fd || !isTimerFile(one->fd)) one->pid = 0;
    if (one->pid == 0) added = one;
  }
  if (!added && timerFileCount == MOST_TIMER_FILES) refuse("has too many timers");
  if (!added) added = &timerFiles[timerFileCount++];
  *added = (struct timerFile){ .pid = ME->pid, .fd = fd, .clock = clock, .dueUs = NEVER };
  return fd;
}

static void setOff(struct timerFile *timer) {
  int64_t count = timer->intervalUs > 0 ? 1 + (shared->nowUs - timer->dueUs) / timer->intervalUs : 1;
  timer->dueUs = timer->intervalUs > 0 ? timer->dueUs + count * timer->intervalUs : NEVER;
  timer->expirations += count;
  struct itimerspec past = { .it_value = { 0, 1 } };
  struct pollfd asked = { timer->fd, POLLIN, 0 };
  bool isClosed = sys(SYS_timerfd_settime, timer->fd, TFD_TIMER_ABSTIME, &past, NULL) != 0;
  if (isClosed) timer->pid = 0;
  /* The kernel takes a moment even for a time in the past. */
  else sys(SYS_ppoll, &asked, 1, NULL, NULL);
}

/* Returns the time at which the next timer of this process is due. */
int64_t setOffTimerFiles(void) {
  int64_t nextUs = NEVER;
  EACH_TIMER_FILE(one) {
    if (one->pid == ME->pid && one->dueUs <= shared->nowUs) setOff(one);
    if (one->pid == ME->pid && one->dueUs < nextUs) nextUs = one->dueUs;
  }
  return nextUs;
}

bool hasTimerFiles(void) {
  return timerFileCount > 0;
}

/* Without `given` it only reads the timer. */
long doTimerfdSettime(int fd, int flags, const struct itimerspec *given, struct itimerspec *before) {
  struct timerFile *timer = timerFileOf(fd);
  if (!timer && isTimerFile(fd)) refuse("uses a timerfd that it has duplicated or inherited");
  struct itimerspec stopped = { 0 };
  if (!timer) return sys(SYS_timerfd_gettime, fd, &stopped);
  if (given && !(isValidTime(&given->it_value) && isValidTime(&given->it_interval))) return -EINVAL;
  setOffTimerFiles();
  if (before) *before = stateOfTimer(timer->dueUs, timer->intervalUs);
  if (!given) return 0;
  sys(SYS_timerfd_settime, fd, 0, &stopped, NULL);
  timer->expirations = 0;
  timer->intervalUs = usOf(&given->it_interval);
  timer->dueUs = dueUsOfTimer(timer->clock, flags, &given->it_value);
  /* Another thread may already wait for it. The time of its next look must not depend on wakes that find nothing. */
  EACH_SLOT(one) one->isDue |= one->pid == ME->pid && one->mayAwaitTimer;
  return 0;
}

/* Call it after a successful read. The kernel has counted only the last expiration. */
void countExpirations(int fd, const struct iovec *parts) {
  struct timerFile *timer = timerFileOf(fd);
  if (!timer) return;
  if (parts->iov_len >= sizeof timer->expirations) memcpy(parts->iov_base, &timer->expirations, sizeof timer->expirations);
  timer->expirations = 0;
}

/*
 * Preloaded into a migration and its server before a simulated run. They run freely, but their wall clock begins when the simulated
 * clocks do, and depends only on what they do. So the timestamps that a migration stores are the same on every machine.
 *
 * Each new program and each accepted connection begins one millisecond after the one before. From there, the clock of a thread
 * advances by a microsecond at each reading, and by the length of each wait that lasts until its timeout.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define START_SECONDS 1767225600
#define NEXT(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

/* It is in a file that all processes share. The harness sets it to 0 when the server is ready. */
static int64_t *turns;
static int64_t turnUs;
static __thread int64_t spentUs __attribute__((tls_model("initial-exec")));

static void takeTurn(void) {
  if (turns) turnUs = 1000 * __atomic_add_fetch(turns, 1, __ATOMIC_SEQ_CST);
  spentUs = 0;
}

__attribute__((constructor)) static void start(void) {
  const char *path = getenv("UMPIRE_CLOCK_TURNS");
  int fd = path ? open(path, O_RDWR) : -1;
  if (fd < 0) return;
  void *shared = mmap(NULL, sizeof *turns, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (shared != MAP_FAILED) turns = shared;
  close(fd);
  takeTurn();
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  int accepted = NEXT(accept)(fd, address, size);
  if (accepted >= 0) takeTurn();
  return accepted;
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  int accepted = NEXT(accept4)(fd, address, size, flags);
  if (accepted >= 0) takeTurn();
  return accepted;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) return syscall(SYS_clock_gettime, clock, time);
  int64_t us = turnUs + ++spentUs;
  *time = (struct timespec){ START_SECONDS + us / 1000000, us % 1000000 * 1000 };
  return 0;
}

/* Libraries call it for their own timeouts, as often as they happen to wake up. So it does not advance the clock. */
time_t time(time_t *result) {
  time_t seconds = START_SECONDS + (turnUs + spentUs) / 1000000;
  if (result) *result = seconds;
  return seconds;
}

static int64_t usOf(const struct timespec *time) {
  return time->tv_sec * 1000000 + time->tv_nsec / 1000;
}

/* `result` is 0 after a timeout. */
static int waited(int result, int64_t us) {
  if (result == 0 && us > 0) spentUs += us;
  return result;
}

int epoll_wait(int fd, struct epoll_event *events, int count, int ms) {
  return waited(NEXT(epoll_wait)(fd, events, count, ms), ms * 1000LL);
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int ms, const sigset_t *mask) {
  return waited(NEXT(epoll_pwait)(fd, events, count, ms, mask), ms * 1000LL);
}

int poll(struct pollfd *fds, nfds_t count, int ms) {
  return waited(NEXT(poll)(fds, count, ms), ms * 1000LL);
}

int select(int count, fd_set *reading, fd_set *writing, fd_set *failing, struct timeval *limit) {
  int64_t us = limit ? limit->tv_sec * 1000000 + limit->tv_usec : 0;
  return waited(NEXT(select)(count, reading, writing, failing, limit), us);
}

int nanosleep(const struct timespec *length, struct timespec *rest) {
  int64_t us = usOf(length);
  return waited(NEXT(nanosleep)(length, rest), us);
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *rest) {
  struct timespec now = { 0 };
  if (flags & TIMER_ABSTIME) clock_gettime(clock, &now);
  /* The program has computed its deadline a moment ago. */
  int64_t us = (usOf(time) - usOf(&now) + 999) / 1000 * 1000;
  return waited(NEXT(clock_nanosleep)(clock, flags, time, rest), us);
}

/* The kernel would take a deadline on the fixed clock for a time long ago. Deadlines on the monotonic clock are much smaller. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  if (deadline->tv_sec < START_SECONDS) return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
  if (deadline->tv_sec > INT32_MAX) return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, deadline);
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  int64_t us = (usOf(deadline) - usOf(&now) + 999) / 1000 * 1000;
  clock_gettime(CLOCK_MONOTONIC, &now);
  int64_t endUs = usOf(&now) + (us > 0 ? us : 0);
  int result = pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &(struct timespec){ endUs / 1000000, endUs % 1000000 * 1000 });
  waited(result != ETIMEDOUT, us);
  return result;
}

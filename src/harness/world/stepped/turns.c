/* The part of the preloaded library that replaces the clock, and gives the turn back wherever a thread would wait. */
#include "shared.h"
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/time.h>

#define OF_THREAD static __thread __attribute__((tls_model("initial-exec")))
enum { AHEAD_US = 100, RETRY_US = 20, LONGEST_RETRY_US = 10000, MOST_COMPARISONS = 64 };
OF_THREAD int me;
/* The thread is interrupted after so many comparisons. With 0 it runs until it waits. */
OF_THREAD int budget;
static const struct timespec atOnce;

struct shared *shared(void) {
  static struct shared *memory;
  if (!memory) memory = mmap(NULL, sizeof *memory, PROT_READ | PROT_WRITE, MAP_SHARED, SHARED_FD, 0);
  return memory;
}

/* Each order of magnitude is equally likely. */
int64_t drawMagnitude(int64_t least, int doublings) {
  int64_t low = least << drawBelow(doublings);
  return low + drawBelow(low);
}

static int64_t clockUs(void) { return shared()->readUs > shared()->nowUs ? shared()->readUs : shared()->nowUs; }
static int64_t endOf(int64_t us) { return us < 0 ? NEVER : us == 0 ? 0 : clockUs() + us; }
static int64_t usOf(const struct timespec *time) { return time->tv_sec * 1000000 + (time->tv_nsec + 999) / 1000; }

/* No handler may run out of turn. Returns the mask from before. */
static sigset_t blockSignals(void) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  return before;
}

/* Returns true if a signal was delivered. Only the children of the first process are interrupted, because only they run side by side. */
static bool awaitTurn(const sigset_t *mask) {
  struct slot *own = &shared()->slots[me];
  while (!__atomic_exchange_n(&own->hasTurn, 0, __ATOMIC_ACQUIRE)) syscall(SYS_futex, &own->hasTurn, FUTEX_WAIT, 0, NULL);
  bool mayBeInterrupted = own->pid != shared()->slots[0].pid && !shared()->isPreparing;
  budget = mayBeInterrupted && drawBelow(2) ? 1 + drawBelow(MOST_COMPARISONS) : 0;
  if (own->alarmUs <= shared()->nowUs) {
    own->alarmUs = NEVER;
    raise(SIGALRM);
  }
  sigset_t pending;
  sigpending(&pending);
  bool isSignalled = false;
  for (int number = 1; number < 32; number++) isSignalled |= sigismember(&pending, number) && !sigismember(mask, number);
  pthread_sigmask(SIG_SETMASK, mask, NULL);
  return isSignalled;
}

/* The turn may come back early, so each caller looks again. */
static bool park(int64_t wakeUs, const void *awaited) {
  int error = errno;
  sigset_t mask = blockSignals();
  while (me == 0 && gettid() != getpid()) {
    shared()->hasStrayThread = true;
    pause();
  }
  shared()->slots[me].wakeUs = wakeUs;
  shared()->slots[me].awaited = awaited;
  eventfd_write(DONE_FD, 1);
  bool isSignalled = awaitTurn(&mask);
  errno = error;
  return isSignalled;
}

void sleepFor(int64_t us) {
  for (int64_t endUs = clockUs() + us; shared()->nowUs < endUs;) park(endUs, &atOnce);
}

void refuse(const char *what) {
  emit(FAILED, 0, 0, what, strlen(what));
  for (;;) park(NEVER, what);
}

/* No two readings are equal, as on a real machine. A loop that waits for the clock lets the simulation catch up. */
static int64_t readClock(void) {
  if (clockUs() > shared()->nowUs + AHEAD_US) sleepFor(0);
  return shared()->readUs = clockUs() + 1;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int64_t us = clock == CLOCK_REALTIME ? readClock() : clockUs();
  *time = (struct timespec){ us / 1000000, us % 1000000 * 1000 };
  return 0;
}
int gettimeofday(struct timeval *time, void *zone) {
  int64_t us = readClock();
  *time = (struct timeval){ us / 1000000, us % 1000000 };
  if (zone) *(struct timezone *)zone = (struct timezone){ 0, 0 };
  return 0;
}
time_t time(time_t *result) {
  if (result) *result = clockUs() / 1000000;
  return clockUs() / 1000000;
}

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *before) {
  if (which != ITIMER_REAL || before || timerisset(&timer->it_interval)) refuse("uses an interval timer");
  int64_t us = timer->it_value.tv_sec * 1000000 + timer->it_value.tv_usec;
  shared()->slots[me].alarmUs = us > 0 ? endOf(us) : NEVER;
  return 0;
}

/* Real processes overlap at any instruction. A statement calls this function some dozen times, so others can run within it. */
int memcmp(const void *left, const void *right, size_t size) {
  if (budget > 0 && --budget == 0) sleepFor(drawMagnitude(60, 6));
  const unsigned char *a = left, *b = right;
  for (; size > 0; size--, a++, b++) if (*a != *b) return *a - *b;
  return 0;
}

/* `ready` is the result of a call that did not wait. A poll without a timeout takes a moment too, or its loop would never end. */
static bool waitsAgain(int *ready, int64_t endUs) {
  if (*ready == 0 && endUs == 0) readClock();
  if (*ready != 0 || shared()->nowUs >= endUs) return false;
  if (!park(endUs, NULL)) return true;
  *ready = -1;
  errno = EINTR;
  return false;
}
/* Makes this process the one that is woken when the descriptor is a connection and has news. */
static void claim(int fd) {
  int error = errno;
  struct sockaddr_in peer = { 0 };
  getpeername(fd, (struct sockaddr *)&peer, &(socklen_t){ sizeof peer });
  if (peer.sin_family == AF_INET) shared()->owners[ntohs(peer.sin_port)] = getpid();
  errno = error;
}
int epoll_ctl(int events, int operation, int fd, struct epoll_event *wanted) {
  if (operation == EPOLL_CTL_ADD) claim(fd);
  return syscall(SYS_epoll_ctl, events, operation, fd, wanted);
}
int epoll_wait(int fd, struct epoll_event *events, int most, int ms) {
  for (int64_t endUs = endOf(ms * 1000L);;) {
    int ready = epoll_pwait(fd, events, most, 0, NULL);
    if (!waitsAgain(&ready, endUs)) return ready;
  }
}
int poll(struct pollfd *fds, nfds_t count, int ms) {
  for (nfds_t i = 0; i < count; i++) claim(fds[i].fd);
  for (int64_t endUs = endOf(ms * 1000L);;) {
    int ready = ppoll(fds, count, &atOnce, NULL);
    if (!waitsAgain(&ready, endUs)) return ready;
  }
}
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *limit) {
  fd_set *sets[] = { reads, writes, errors }, wanted[3];
  for (int i = 0; i < 3; i++) if (sets[i]) wanted[i] = *sets[i];
  for (int fd = 0; fd < count; fd++) if ((reads && FD_ISSET(fd, reads)) || (writes && FD_ISSET(fd, writes))) claim(fd);
  for (int64_t endUs = endOf(limit ? limit->tv_sec * 1000000 + limit->tv_usec : -1);;) {
    int ready = pselect(count, reads, writes, errors, &atOnce, NULL);
    if (!waitsAgain(&ready, endUs)) return ready;
    for (int i = 0; i < 3; i++) if (sets[i]) *sets[i] = wanted[i];
  }
}
int nanosleep(const struct timespec *length, struct timespec *left) {
  int ready = 0;
  int64_t endUs = endOf(usOf(length));
  while (waitsAgain(&ready, endUs));
  int64_t leftUs = endUs > clockUs() ? endUs - clockUs() : 0;
  if (left) *left = (struct timespec){ leftUs / 1000000, leftUs % 1000000 * 1000 };
  return ready;
}
int usleep(useconds_t us) { return nanosleep(&(struct timespec){ us / 1000000, us % 1000000 * 1000 }, NULL); }
pid_t waitpid(pid_t pid, int *status, int options) {
  for (;;) {
    int ended = wait4(pid, status, options | WNOHANG, NULL);
    if (ended != 0 || options & WNOHANG) return ended;
    park(NEVER, NULL);
  }
}

static int wakeWaiters(const void *awaited) {
  for (int i = 0; i < shared()->slotCount; i++) shared()->slots[i].isDue |= shared()->slots[i].awaited == awaited;
  return 0;
}
int sem_wait(sem_t *semaphore) {
  while (sem_trywait(semaphore) != 0) park(NEVER, semaphore);
  return 0;
}
int sem_post(sem_t *semaphore) {
  wakeWaiters(semaphore);
  return ((typeof(sem_post) *)dlsym(RTLD_NEXT, "sem_post"))(semaphore);
}
/* A server may hold a mutex for ever to keep a thread idle, so the pauses between the attempts grow. */
int pthread_mutex_lock(pthread_mutex_t *mutex) {
  int error;
  int64_t pauseUs = RETRY_US;
  while ((error = pthread_mutex_trylock(mutex)) == EBUSY) {
    sleepFor(pauseUs);
    if (pauseUs < LONGEST_RETRY_US) pauseUs *= 2;
  }
  return error;
}
static int awaitCondition(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t endUs) {
  pthread_mutex_unlock(mutex);
  park(endUs, condition);
  pthread_mutex_lock(mutex);
  return shared()->nowUs >= endUs ? ETIMEDOUT : 0;
}
int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) { return awaitCondition(condition, mutex, NEVER); }
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
  return awaitCondition(condition, mutex, usOf(end));
}
int pthread_cond_signal(pthread_cond_t *condition) { return wakeWaiters(condition); }
int pthread_cond_broadcast(pthread_cond_t *condition) { return wakeWaiters(condition); }

/* A process dies of SIGKILL out of turn, so the sender waits for that. */
int kill(pid_t pid, int number) {
  if (number != 0) wake(pid == -1 ? 0 : abs(pid), true);
  struct pollfd end = { number == SIGKILL ? syscall(SYS_pidfd_open, pid, 0) : -1, POLLIN, 0 };
  int result = syscall(SYS_kill, pid, number);
  if (end.fd < 0) return result;
  ppoll(&end, 1, NULL, NULL);
  close(end.fd);
  return result;
}

static int addSlot(int pid, int parent) {
  int free = 0;
  while (free < shared()->slotCount && shared()->slots[free].pid != 0) free++;
  if (free == SLOTS) refuse("starts too many processes");
  if (free == shared()->slotCount) shared()->slotCount++;
  shared()->slots[free] = (struct slot){ .pid = pid, .parent = parent, .isDue = true, .wakeUs = NEVER, .alarmUs = NEVER };
  return free;
}

pid_t fork(void) {
  sigset_t mask = blockSignals();
  int slot = addSlot(0, getpid());
  budget = 0;
  pid_t pid = ((typeof(fork) *)dlsym(RTLD_NEXT, "fork"))();
  if (pid == 0) {
    me = slot;
    awaitTurn(&mask);
    return 0;
  }
  if (pid > 0) shared()->slots[slot].pid = pid;
  pthread_sigmask(SIG_SETMASK, &mask, NULL);
  return pid;
}

static struct thread { void *(*main)(void *), *argument; sigset_t mask; } threads[SLOTS];
static void *runThread(void *given) {
  struct thread *own = given;
  me = own - threads;
  awaitTurn(&own->mask);
  own->main(own->argument);
  refuse("ends a thread");
}
int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*main)(void *), void *argument) {
  struct thread *added = &threads[addSlot(getpid(), getppid())];
  *added = (struct thread){ main, argument, blockSignals() };
  int error = ((typeof(pthread_create) *)dlsym(RTLD_NEXT, "pthread_create"))(id, attributes, runThread, added);
  if (error != 0) refuse("cannot start a thread");
  return pthread_sigmask(SIG_SETMASK, &added->mask, NULL);
}

/* Another program would run on the real clock. */
int system(UNUSED const char *command) { refuse("starts a shell command"); }
FILE *popen(UNUSED const char *command, UNUSED const char *mode) { refuse("starts a shell command"); }

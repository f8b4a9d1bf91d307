/*
 * Waiting for descriptors. A thread asks the kernel without waiting. If nothing is ready, it adds the descriptors to the scheduler's
 * epoll instances and to its own `interest`, and the scheduler wakes it when one of them changes.
 */
#include "library.h"

/* All descriptors that this process has added to its own epoll instances. */
static struct interest ofEpoll;

/* By descriptor: what this process has last given to `epoll_ctl`. */
static struct epoll_event registered[MOST_FILES];

/* The Unix socket behind a TCP socket hangs up at the same moments, but does not have its errors. */
static int asOfTcp(int fd, int ready, int wanted) {
  const struct socket *socket = ready & POLLHUP ? socketOf(fd) : NULL;
  if (!socket) return ready;
  if (socket->state == IS_STOPPED) {
    int ofReading = socket->hasPeerShut ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    return POLLHUP | (wanted & (POLLOUT | POLLWRNORM | ofReading));
  }
  return (ready & ~POLLERR) | (socket->error != 0 ? POLLERR : 0);
}

static void watchFor(int fd, bool isOutput, struct interest *interest) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0) return;
  uint32_t bit = (2 * file.st_ino + isOutput) % INTEREST_BITS;
  interest->words[bit / 64] |= 1UL << bit % 64;
  struct epoll_event wanted = { EPOLLET | (isOutput ? EPOLLOUT : EPOLLIN | EPOLLRDHUP | EPOLLPRI), { .u32 = bit } };
  long result = sys(SYS_epoll_ctl, isOutput ? WRITERS_FD : READERS_FD, EPOLL_CTL_ADD, fd, &wanted);
  /* The kernel refuses regular files with EPERM, because they never change their readiness. */
  if (result != 0 && result != -EEXIST && result != -EPERM) refuse("waits for a descriptor that Umpire cannot watch (error %ld)", -result);
}

/* The bits of `poll` and `epoll` are the same. Both always report errors and the end of a connection. */
static void watch(int fd, int events, struct interest *interest) {
  if (events & POLLOUT) watchFor(fd, true, interest);
  if (events & ~POLLOUT & 0xffff || !(events & POLLOUT)) watchFor(fd, false, interest);
}

static long awaitDescriptors(struct wait *wait) {
  ME->mayAwaitTimer = wait->lookUs != 0;
  long result = awaitChange(wait);
  ME->mayAwaitTimer = false;
  return result;
}

static long endPolling(const struct wait *wait, long result) {
  ME->interest = (struct interest){ 0 };
  if (result != -ETIMEDOUT) return endWait(wait, result);
  if (!wait->hasWaited) tick();
  return endWait(wait, 0);
}

static long pollUntil(struct pollfd *fds, nfds_t count, struct wait *wait) {
  /* A server may have a thread for each connection, which no timer should wake. */
  bool mayHaveTimer = false;
  for (nfds_t at = 0; at < count && hasTimerFiles(); at++) mayHaveTimer |= !socketOf(fds[at].fd);
  for (;;) {
    if (mayHaveTimer) wait->lookUs = setOffTimerFiles();
    long result = sys(SYS_ppoll, fds, count, &(struct timespec){ 0 }, NULL);
    if (result == 0 && !wait->hasWaited && wait->endUs > shared->nowUs) {
      for (nfds_t at = 0; at < count; at++) watch(fds[at].fd, fds[at].events, &ME->interest);
    }
    if (result == 0) result = awaitDescriptors(wait);
    if (result != 0) return endPolling(wait, result);
  }
}

long doPoll(struct pollfd *fds, nfds_t count, int64_t endUs, const uint64_t *mask) {
  long result = pollUntil(fds, count, &(struct wait){ .endUs = endUs, .mask = mask });
  for (nfds_t at = 0; result > 0 && at < count; at++) fds[at].revents = asOfTcp(fds[at].fd, fds[at].revents, fds[at].events);
  return result;
}

bool isReady(int fd, int events) {
  struct pollfd asked = { fd, events, 0 };
  return sys(SYS_ppoll, &asked, 1, &(struct timespec){ 0 }, NULL) != 0;
}

/* Waits as a read or write on this descriptor would. Returns 0 when it is ready, and otherwise the result of that call. */
long awaitReady(int fd, int events) {
  if (sys(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) {
    tick();
    return -EAGAIN;
  }
  int64_t endUs = endOfTransfer(fd, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO);
  long result = pollUntil(&(struct pollfd){ fd, events, 0 }, 1, &(struct wait){ .endUs = endUs, .restarts = endUs == NEVER });
  return result > 0 ? 0 : result == 0 ? -EAGAIN : result;
}

static void watchSet(int count, const uint64_t *set, int events) {
  for (int fd = 0; fd < count; fd++) {
    if (set[fd / 64] >> fd % 64 & 1) watch(fd, events, &ME->interest);
  }
}

long doSelect(int count, fd_set *reads, fd_set *writes, fd_set *errors, int64_t endUs, const uint64_t *mask) {
  if (count < 0) return -EINVAL;
  if (count > MOST_FILES) count = MOST_FILES;
  fd_set *sets[] = { reads, writes, errors };
  uint64_t wanted[3][MOST_FILES / 64];
  size_t size = (count + 63) / 64 * sizeof(uint64_t);
  for (int at = 0; at < 3; at++) {
    if (sets[at]) memcpy(wanted[at], sets[at], size);
  }
  struct wait wait = { .endUs = endUs, .mask = mask };
  for (;;) {
    wait.lookUs = setOffTimerFiles();
    long result = sys(SYS_pselect6, count, reads, writes, errors, &(struct timespec){ 0 }, NULL);
    if (result == 0 && !wait.hasWaited && endUs > shared->nowUs) {
      for (int at = 0; at < 3; at++) {
        if (sets[at]) watchSet(count, wanted[at], at == 1 ? POLLOUT : POLLIN);
      }
    }
    if (result == 0) result = awaitDescriptors(&wait);
    if (result > 0 || result == -ETIMEDOUT) return endPolling(&wait, result);
    for (int at = 0; at < 3; at++) {
      if (sets[at]) memcpy(sets[at], wanted[at], size);
    }
    if (result != 0) return endPolling(&wait, result);
  }
}

long doEpollCtl(int instance, int operation, int fd, struct epoll_event *wanted) {
  long result = sys(SYS_epoll_ctl, instance, operation, fd, wanted);
  if (result == 0 && fd < MOST_FILES) registered[fd] = operation == EPOLL_CTL_DEL ? (struct epoll_event){ 0 } : *wanted;
  if (result != 0 || operation == EPOLL_CTL_DEL) return result;
  watch(fd, wanted->events, &ofEpoll);
  /* Another thread may already wait for this instance. */
  EACH_SLOT(one) one->isDue |= one->pid == ME->pid && one->isInEpoll;
  return 0;
}

/* The kernel's order could depend on wakes that found nothing. */
static void sortEvents(struct epoll_event *events, int count) {
  for (int next = 1; next < count; next++) {
    struct epoll_event moved = events[next];
    int at = next;
    /* Some programs set only the lower half of the data. */
    for (; at > 0 && events[at - 1].data.u32 > moved.data.u32; at--) events[at] = events[at - 1];
    events[at] = moved;
  }
}

/* An event does not name its descriptor, so that is found by its data. */
static void correctEvent(struct epoll_event *event) {
  for (int fd = 0; event->events & EPOLLHUP && fd < MOST_FILES; fd++) {
    if (registered[fd].events == 0 || registered[fd].data.u64 != event->data.u64 || !socketOf(fd) || !isReady(fd, 0)) continue;
    event->events = asOfTcp(fd, event->events, registered[fd].events);
    return;
  }
}

long doEpollWait(int instance, struct epoll_event *events, int most, int64_t endUs, const uint64_t *mask) {
  struct wait wait = { .endUs = endUs, .mask = mask };
  long result = 0;
  while (result == 0) {
    wait.lookUs = setOffTimerFiles();
    result = sys(SYS_epoll_pwait, instance, events, most, 0, NULL);
    if (result != 0) break;
    ME->interest = ofEpoll;
    ME->isInEpoll = true;
    result = awaitDescriptors(&wait);
    ME->isInEpoll = false;
  }
  for (int at = 0; at < result; at++) correctEvent(&events[at]);
  sortEvents(events, result);
  return endPolling(&wait, result);
}

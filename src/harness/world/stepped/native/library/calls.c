/* Chooses the function for each system call that the filter in trap.c does not let through. A call that is not listed ends the run. */
#include "library.h"
#include <linux/sockios.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/times.h>

/* The arguments of the call, as a number and as a pointer. */
#define N(index) words[index].number
#define P(index) words[index].pointer
#define ONE_PART(index) (&(struct iovec){ P(index), N((index) + 1) })
#define WORDS(...) ((union word *)(long[6]){ AS_WORDS(__VA_ARGS__, 0, 0, 0, 0, 0, 0) })

/* The result of a function below that does not know the call. */
enum { NOT_LISTED = -1000 };
enum { YIELD_US = 20, TICK_US = 10000 };
/* Older C libraries lack these numbers. They are the same on all processors. */
enum { IO_URING_SETUP = 425, CLONE3 = 435, CLOSE_RANGE = 436, OPENAT2 = 437, FACCESSAT2 = 439, EPOLL_PWAIT2 = 441, FCHMODAT2 = 452 };

static int64_t endAfterMs(int ms) {
  struct timespec length = timespecOf(ms * 1000L);
  return endAfter(ms < 0 ? NULL : &length);
}

static long doYield(void) {
  sleepFor(YIELD_US);
  return 0;
}

static long zeroed(void *bytes, size_t size) {
  if (bytes) memset(bytes, 0, size);
  return 0;
}

static long doFcntl(int fd, int operation, void *argument) {
  if (isOwnFd(fd)) return -EBADF;
  if (operation == F_SETFL) return sys(SYS_fcntl, fd, operation, (long)argument & ~O_DIRECT);
  bool isLock = (operation >= F_GETLK && operation <= F_SETLKW) || (operation >= F_OFD_GETLK && operation <= F_OFD_SETLKW);
  return isLock ? doRecordLock(fd, operation, argument) : sys(SYS_fcntl, fd, operation, argument);
}

static long doIoctl(int fd, unsigned command, void *argument) {
  if (isOwnFd(fd)) return -ENOTTY;
  /* The interfaces of a machine have no driver. */
  return command == SIOCETHTOOL ? -EOPNOTSUPP : sys(SYS_ioctl, fd, command, argument);
}

/* `ppoll` or `pselect6`. Both leave the remaining time in their timeout. */
static long pollWithin(long number, union word *words, struct timespec *limit, const uint64_t *mask) {
  if (!isValidTime(limit)) return -EINVAL;
  int64_t endUs = endAfter(limit);
  long result = number == SYS_ppoll ? doPoll(P(0), N(1), endUs, mask) : doSelect(N(0), P(1), P(2), P(3), endUs, mask);
  if (limit && endUs != 0) *limit = timeUntil(endUs);
  return result;
}

static long doDup(long number, union word *words) {
  if (isOwnFd(N(1))) refuse("uses the descriptor %d, which Umpire needs", (int)N(1));
  return callAt(GATE, number, &words->number);
}

static long doCloseRange(unsigned first, unsigned last, int flags) {
  long result = first > last ? -EINVAL : 0;
  if (result == 0 && first < SHARED_FD) result = sys(CLOSE_RANGE, first, last < SHARED_FD ? last : SHARED_FD - 1, flags);
  if (result == 0 && last > LAST_OWN_FD) result = sys(CLOSE_RANGE, first > LAST_OWN_FD ? first : LAST_OWN_FD + 1, last, flags);
  return result;
}

/* Root has no id on the machine. A file of its disk that is given to root keeps its owner, and a file of the host may not be given away. */
static long doChown(int folder, const char *path, uid_t owner, gid_t group, int flags) {
  union word *words = WORDS(folder, path, owner == 0 ? -1 : (long)owner, group == 0 ? -1 : (long)group, flags);
  if (owner == 0 && sys(SYS_fchownat, folder, path, -1, -1, flags) == -EROFS) return -EPERM;
  return changeStatus(SYS_fchownat, words, folder, path, flags);
}

static long performOnPath(long number, union word *words) {
  switch (number) {
    case SYS_openat: return doOpen(N(0), P(1), N(2), N(3));
    case SYS_newfstatat: return doStat(N(0), P(1), P(2), N(3));
    case SYS_statx: return doStatx(N(0), P(1), N(2), N(3), P(4));
    case SYS_mkdirat:
    case SYS_unlinkat: return changeName(number, words, N(0), P(1));
    case SYS_symlinkat: return changeName(number, words, N(1), P(2));
    case SYS_linkat: return changeName(number, words, N(2), P(3));
    case SYS_renameat: return doRename(N(0), P(1), N(2), P(3), 0);
    case SYS_renameat2: return doRename(N(0), P(1), N(2), P(3), N(4));
    case SYS_fchmodat: return changeStatus(number, words, N(0), P(1), 0);
    case SYS_fchownat: return doChown(N(0), P(1), N(2), N(3), N(4));
    case SYS_faccessat: return sys(number, N(0), pathInRun(P(1)), N(2));
    case SYS_readlinkat: return doReadlink(N(0), P(1), P(2), N(3));
    case SYS_inotify_add_watch: return doAddWatch(N(0), P(1), N(2));
    case SYS_utimensat: return doUtimens(N(0), P(1), P(2), N(3));
    case SYS_truncate: return doTruncate(P(0), N(1));
#ifdef __x86_64__
    case SYS_open: return doOpen(AT_FDCWD, P(0), N(1), N(2));
    case SYS_creat: return doOpen(AT_FDCWD, P(0), O_CREAT | O_WRONLY | O_TRUNC, N(1));
    case SYS_stat: return doStat(AT_FDCWD, P(0), P(1), 0);
    case SYS_lstat: return doStat(AT_FDCWD, P(0), P(1), AT_SYMLINK_NOFOLLOW);
    case SYS_mkdir: return performOnPath(SYS_mkdirat, WORDS(AT_FDCWD, N(0), N(1)));
    case SYS_rmdir: return performOnPath(SYS_unlinkat, WORDS(AT_FDCWD, N(0), AT_REMOVEDIR));
    case SYS_unlink: return performOnPath(SYS_unlinkat, WORDS(AT_FDCWD, N(0)));
    case SYS_symlink: return performOnPath(SYS_symlinkat, WORDS(N(0), AT_FDCWD, N(1)));
    case SYS_link: return performOnPath(SYS_linkat, WORDS(AT_FDCWD, N(0), AT_FDCWD, N(1)));
    case SYS_rename: return doRename(AT_FDCWD, P(0), AT_FDCWD, P(1), 0);
    case SYS_chmod: return changeStatus(number, words, AT_FDCWD, P(0), 0);
    case SYS_chown: return doChown(AT_FDCWD, P(0), N(1), N(2), 0);
    case SYS_lchown: return doChown(AT_FDCWD, P(0), N(1), N(2), AT_SYMLINK_NOFOLLOW);
    case SYS_access: return sys(number, pathInRun(P(0)), N(1));
    case SYS_readlink: return doReadlink(AT_FDCWD, P(0), P(1), N(2));
#endif
  }
  return NOT_LISTED;
}

static long performOnDescriptor(long number, union word *words) {
  switch (number) {
    case SYS_read: return doRead(N(0), ONE_PART(1), 1);
    case SYS_readv: return doRead(N(0), P(1), N(2));
    case SYS_write: return doWrite(N(0), ONE_PART(1), 1, -1);
    case SYS_writev: return doWrite(N(0), P(1), N(2), -1);
    case SYS_pwrite64: return N(3) < 0 ? -EINVAL : doWrite(N(0), ONE_PART(1), 1, N(3));
    case SYS_pwritev: return N(3) < 0 ? -EINVAL : doWrite(N(0), P(1), N(2), N(3));
    case SYS_pwritev2: return doPwritev2(N(0), P(1), N(2), N(3), N(5));
    case SYS_sendfile: return doSendfile(N(0), N(1), P(2), N(3));
    case SYS_fsync:
    case SYS_fdatasync: return doFsync(N(0), number == SYS_fdatasync);
    case SYS_mmap: return doMmap(words);
    case SYS_msync: return doMsync(N(0), N(1), N(2));
    case SYS_ftruncate: return doFtruncate(N(0), N(1));
    case SYS_fallocate: return doFallocate(N(0), N(1), N(2), N(3));
    case SYS_fstat: return doStat(N(0), "", P(1), AT_EMPTY_PATH);
    case SYS_getdents64: return doGetdents(N(0), P(1), N(2));
    case SYS_fchmod: return changeStatus(number, words, N(0), NULL, 0);
    case SYS_fchown: return doChown(N(0), "", N(1), N(2), AT_EMPTY_PATH);
    case SYS_fcntl: return doFcntl(N(0), N(1), P(2));
    case SYS_flock: return doFlock(N(0), N(1));
    case SYS_dup3: return doDup(number, words);
    case CLOSE_RANGE: return doCloseRange(N(0), N(1), N(2));
    case SYS_ppoll: return pollWithin(number, words, P(2), P(3));
    case SYS_pselect6: return pollWithin(number, words, P(4), P(5) ? *(uint64_t **)P(5) : NULL);
    case SYS_epoll_ctl: return doEpollCtl(N(0), N(1), N(2), P(3));
    case SYS_epoll_pwait: return doEpollWait(N(0), P(1), N(2), endAfterMs(N(3)), P(4));
    case EPOLL_PWAIT2: return doEpollWait(N(0), P(1), N(2), endAfter(P(3)), P(4));
    case SYS_socket: return doSocket(N(0), N(1), N(2));
    case SYS_bind: return doBind(N(0), P(1), N(2));
    case SYS_listen: return doListen(N(0), N(1));
    case SYS_connect: return doConnect(N(0), P(1), N(2));
    case SYS_accept: return doAccept(N(0), P(1), P(2), 0);
    case SYS_accept4: return doAccept(N(0), P(1), P(2), N(3));
    case SYS_shutdown: return doShutdown(N(0), N(1));
    case SYS_getsockname:
    case SYS_getpeername: return doGetName(number, N(0), P(1), P(2));
    case SYS_setsockopt: return doSetsockopt(N(0), N(1), N(2), P(3), N(4));
    case SYS_getsockopt: return doGetsockopt(N(0), N(1), N(2), P(3), P(4));
    case SYS_recvfrom: return doRecvfrom(N(0), *ONE_PART(1), N(3), P(4), P(5));
    case SYS_recvmsg: return doRecvmsg(N(0), P(1), N(2));
    case SYS_sendto: return doSendmsg(N(0), &(struct msghdr){ P(4), N(5), ONE_PART(1), 1, NULL, 0, 0 }, N(3));
    case SYS_sendmsg: return doSendmsg(N(0), P(1), N(2));
#ifdef __x86_64__
    case SYS_dup2: return doDup(number, words);
    case SYS_poll: return doPoll(P(0), N(1), endAfterMs(N(2)), NULL);
    case SYS_epoll_wait: return doEpollWait(N(0), P(1), N(2), endAfterMs(N(3)), NULL);
    case SYS_select: {
      struct timeval *limit = P(4);
      struct timespec left = { 0 };
      if (limit) left = (struct timespec){ limit->tv_sec + limit->tv_usec / 1000000, limit->tv_usec % 1000000 * 1000 };
      long result = pollWithin(number, words, limit ? &left : NULL, NULL);
      if (limit && result != -EINVAL) TIMESPEC_TO_TIMEVAL(limit, &left);
      return result;
    }
#endif
  }
  return NOT_LISTED;
}

static long performOnProcess(long number, union word *words) {
  switch (number) {
    case SYS_futex: return doFutex(P(0), N(1), N(2), P(3));
    case SYS_clone: return doClone(N(0), P(CLONE_FUTEX_ARGUMENT));
    case SYS_execve: return doExecve(P(0), P(1), P(2));
    case SYS_exit: return doExit(N(0));
    case SYS_wait4: return doWait(number, words, 2);
    case SYS_waitid: return doWait(number, words, 3);
    case SYS_kill: return doKill(N(0), N(1));
    case SYS_tgkill: return doTgkill(N(0), N(1), N(2));
    case SYS_tkill: return doTgkill(ME->pid, N(0), N(1));
    case SYS_rt_sigaction: return doSigaction(N(0), P(1), P(2));
    case SYS_rt_sigprocmask: return doSigprocmask(N(0), P(1), P(2));
    case SYS_rt_sigsuspend: return doSigsuspend(P(0));
    case SYS_rt_sigtimedwait: return doSigtimedwait(P(0), P(1), P(2));
    case SYS_clock_gettime: return doClockGettime(N(0), P(1));
    case SYS_gettimeofday: return doGettimeofday(P(0), P(1));
    case SYS_nanosleep: return doSleep(CLOCK_MONOTONIC, 0, P(0), P(1));
    case SYS_clock_nanosleep: return doSleep(N(0), N(1), P(2), P(3));
    case SYS_setitimer: return doSetitimer(N(0), P(1), P(2));
    case SYS_getitimer: return doSetitimer(N(0), NULL, P(1));
    case SYS_timer_create: return doTimerCreate(N(0), P(1), P(2));
    case SYS_timer_settime: return doTimerSettime(N(0), N(1), P(2), P(3));
    case SYS_timer_gettime: return doTimerSettime(N(0), 0, NULL, P(1));
    case SYS_timer_delete: return doTimerDelete(N(0));
    case SYS_timerfd_create: return doTimerfdCreate(N(0), N(1));
    case SYS_timerfd_settime: return doTimerfdSettime(N(0), N(1), P(2), P(3));
    case SYS_timerfd_gettime: return doTimerfdSettime(N(0), 0, NULL, P(1));
    case SYS_sched_yield: return doYield();
#ifdef __x86_64__
    case SYS_fork: return doClone(0, NULL);
    case SYS_vfork: return doClone(CLONE_VM | CLONE_VFORK, NULL);
    case SYS_pause: return doSigsuspend(NULL);
    case SYS_alarm: return doAlarm(N(0));
    case SYS_time: return doTime(P(0));
#endif
  }
  return NOT_LISTED;
}

static long performOnMachine(long number, union word *words) {
  switch (number) {
    case SYS_getrandom: return doGetrandom(P(0), N(1));
    case SYS_pread64: return doPread(N(0), ONE_PART(1), 1, N(3));
    case SYS_preadv: return doPread(N(0), P(1), N(2), N(3));
    case SYS_preadv2: return doPreadv2(N(0), P(1), N(2), N(3));
    case SYS_ioctl: return doIoctl(N(0), N(1), P(2));
    case SYS_prctl: return callAt(GATE, number, &words->number);
    case SYS_uname: return doUname(P(0));
    case SYS_sysinfo: return doSysinfo(P(0));
    case SYS_sched_getaffinity: return doGetaffinity(N(1), P(2));
    case SYS_statfs:
    case SYS_fstatfs: return doStatfs(number, words);
    case SYS_getrusage: return sys(number, N(0), P(1)) ?: zeroed(P(1), sizeof(struct rusage));
    case SYS_times: tick(); return zeroed(P(0), sizeof(struct tms)) + readClock(CLOCK_MONOTONIC) / TICK_US;
    case SYS_getcpu: return zeroed(P(0), sizeof(int)) + zeroed(P(1), sizeof(int));
    case SYS_clock_getres:
      if (P(1)) *(struct timespec *)P(1) = timespecOf(1);
      return 0;
    /* The kernel's 20 is the niceness 0. */
    case SYS_getpriority: return 20;
    /* One thread runs at a time, and the user has no further groups. */
    case SYS_setpriority:
    case SYS_sched_setaffinity:
    case SYS_sched_setscheduler:
    case SYS_getgroups: return 0;
    case SYS_setgroups: return -EPERM;
    case SYS_setxattr:
    case SYS_lsetxattr:
    case SYS_fsetxattr: return -ENOTSUP;
    /* Older kernels lack these calls, so programs have another way. */
    case CLONE3:
    case OPENAT2:
    case FACCESSAT2:
    case FCHMODAT2:
    case IO_URING_SETUP:
    case SYS_io_setup:
    case SYS_copy_file_range:
    case SYS_pidfd_send_signal:
    case SYS_pkey_alloc:
    case SYS_get_mempolicy: return -ENOSYS;
  }
  return NOT_LISTED;
}

long perform(long number, union word *words) {
  if (number == CALL_INTERRUPT) return interrupt();
  if (number == CALL_REFUSE) refuse(P(0), P(1));
  if (number == CALL_UNKNOWN_NAME) {
    emit(UNKNOWN_NAME, 0, 0, P(0), strlen(P(0)));
    return 0;
  }
  if (number == CALL_SLEEP) {
    sleepFor(0);
    return 0;
  }
  checkFlags(number, words);
  long result = performOnProcess(number, words);
  if (result == NOT_LISTED) result = performOnMachine(number, words);
  if (result != NOT_LISTED) return result;
  result = performOnDescriptor(number, words);
  bool isOfPath = result == NOT_LISTED;
  if (isOfPath) result = performOnPath(number, words);
  if (result != NOT_LISTED) {
    countCall(isOfPath);
    return result;
  }
  emit(UNKNOWN_CALL, 0, number, NULL, 0);
  halt();
}

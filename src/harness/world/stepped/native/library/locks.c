/* Locks on files. The kernel holds those of the machine's own files. A lock on a file of the host would affect real processes. */
#include "library.h"
#include <sys/file.h>

/* Follows the holders of record locks from one waiting process to the next. */
static bool leadsToMe(int holder) {
  for (int left = shared->slotCount; left > 0 && holder > 0 && holder != ME->pid; left--) {
    int next = 0;
    EACH_SLOT(one) {
      if (one->pid == holder && one->lockHolder != 0) next = one->lockHolder;
    }
    holder = next;
  }
  return holder == ME->pid;
}

/* Returns 0 if the lock belongs to an open file instead of a process. Linux finds no deadlock among such locks. */
static int holderOf(int fd, struct flock wanted) {
  return sys(SYS_fcntl, fd, F_GETLK, &wanted) == 0 && wanted.l_type != F_UNLCK && wanted.l_pid > 0 ? wanted.l_pid : 0;
}

/* Repeats `flock` or `fcntl` with an operation that does not wait. */
static long awaitLock(long number, int fd, int operation, struct flock *lock) {
  struct wait wait = { .endUs = NEVER, .restarts = true };
  long result;
  do {
    result = sys(number, fd, operation, lock);
    if (result != -EAGAIN) break;
    ME->lockHolder = number == SYS_fcntl && operation == F_SETLK ? holderOf(fd, *lock) : 0;
    ME->awaitsRelease = true;
    result = leadsToMe(ME->lockHolder) ? -EDEADLK : awaitChange(&wait);
  } while (result == 0);
  ME->awaitsRelease = false;
  ME->lockHolder = 0;
  return endWait(&wait, result);
}

/* Nobody in the machine has an exclusive lock on a file of the host, so a shared one is always granted. */
long doFlock(int fd, int operation) {
  if (isOwnFd(fd)) return -EBADF;
  if (!isOfHost(fd)) return operation & LOCK_NB ? sys(SYS_flock, fd, operation) : awaitLock(SYS_flock, fd, operation | LOCK_NB, NULL);
  static char path[PATH_MAX];
  readPathOf(fd, path);
  if (operation & LOCK_EX) refuse("takes an exclusive lock on %s, a real file, instead of a file in /tmp or $TMPDIR", path);
  return operation & (LOCK_SH | LOCK_UN) ? 0 : -EINVAL;
}

/* A write lock needs a descriptor that is open for writing, which files of the host never have. */
static long lockOnHost(int operation, struct flock *lock) {
  if (operation != F_GETLK && operation != F_OFD_GETLK) return lock->l_type == F_WRLCK ? -EBADF : 0;
  lock->l_type = F_UNLCK;
  return 0;
}

long doRecordLock(int fd, int operation, struct flock *lock) {
  if (isOfHost(fd)) return lockOnHost(operation, lock);
  if (operation == F_SETLKW) return awaitLock(SYS_fcntl, fd, F_SETLK, lock);
  if (operation == F_OFD_SETLKW) return awaitLock(SYS_fcntl, fd, F_OFD_SETLK, lock);
  return sys(SYS_fcntl, fd, operation, lock);
}

/* Closing any descriptor of a file releases the record locks that the process holds on it. The library's own descriptors must not. */
#include "library.h"

enum { MOST_LOCKS = 64 };

struct locks {
  int count;
  struct flock held[MOST_LOCKS];
};

/* Unlike F_GETLK, F_OFD_GETLK also reports the locks of this process. It names any one lock in the range. An `end` of 0 is no limit. */
static void findOwn(struct locks *own, int fd, off_t from, off_t end) {
  struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = from, .l_len = end == 0 ? 0 : end - from };
  if (sys(SYS_fcntl, fd, F_OFD_GETLK, &lock) != 0 || lock.l_type == F_UNLCK) return;
  if (lock.l_pid == ME->pid) {
    if (own->count == MOST_LOCKS) refuse("holds more than %d locks on one file", MOST_LOCKS);
    own->held[own->count++] = lock;
  }
  if (lock.l_start > from) findOwn(own, fd, from, lock.l_start);
  off_t after = lock.l_start + lock.l_len;
  if (lock.l_len != 0 && (end == 0 || after < end)) findOwn(own, fd, after, end);
}

/* `writable` is a descriptor of the program for the same file. No other thread runs before the locks are back. */
void closeKeepingLocks(int fd, int writable) {
  static struct locks own;
  own.count = 0;
  findOwn(&own, fd, 0, 0);
  sys(SYS_close, fd);
  for (int at = 0; at < own.count; at++) {
    if (sys(SYS_fcntl, writable, F_SETLK, &own.held[at]) != 0) refuse("holds a read lock on a file that it overwrites through a write-only descriptor");
  }
}

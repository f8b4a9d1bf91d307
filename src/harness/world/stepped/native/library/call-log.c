/* Writes a line for each system call. call-logs.ts compares the logs of two runs, and shows the first line that differs. */
#include "library.h"
#include <linux/magic.h>
#include <sys/statfs.h>

enum { SHOWN_BYTES = 400 };

static struct iovec textOf(const char *text) {
  return (struct iovec){ (void *)text, text ? strlen(text) : 0 };
}

/* Returns the path of a call, or the parts of the bytes that it has moved. Addresses are left out, because they may differ. */
static const struct iovec *partsOf(long number, const union word *words, long result, struct iovec *only, size_t *size) {
  *size = result > 0 ? result : 0;
  switch (number) {
    case SYS_readv:
    case SYS_writev:
    case SYS_preadv:
    case SYS_pwritev:
    case SYS_preadv2:
    case SYS_pwritev2: return words[1].pointer;
    case SYS_sendmsg:
    case SYS_recvmsg: return *size > 0 ? ((const struct msghdr *)words[1].pointer)->msg_iov : NULL;
    case SYS_read:
    case SYS_write:
    case SYS_pread64:
    case SYS_pwrite64:
    case SYS_sendto:
    case SYS_recvfrom: {
      *only = (struct iovec){ words[1].pointer, *size };
      break;
    }
    case SYS_openat:
    case SYS_newfstatat:
    case SYS_statx:
    case SYS_mkdirat:
    case SYS_unlinkat: {
      *only = textOf(words[1].pointer);
      break;
    }
    default: *only = textOf(NULL);
  }
  *size = only->iov_len;
  return only;
}

/* The C library reads /proc/self/maps to find the stack, and ignores the numbers of devices and inodes in there, which always differ. */
static bool readsProc(long number, int fd) {
  struct statfs mount;
  return number == SYS_read && sys(SYS_fstatfs, fd, &mount) == 0 && mount.f_type == PROC_SUPER_MAGIC;
}

/* A line has the time, the thread, the call, its result, a digest of all its bytes, and the first of them in hexadecimal. */
void logCall(long number, const union word *words, long result) {
  static char line[2 * SHOWN_BYTES + 128];
  static char shown[2 * SHOWN_BYTES + 1];
  struct iovec only;
  size_t size;
  uint64_t digest = 0;
  size_t count = 0;
  shown[0] = 0;
  if (number >= CALL_SLEEP || result == REDIRECTED || readsProc(number, words[0].number)) return;
  for (const struct iovec *part = partsOf(number, words, result, &only, &size); count < size; part++) {
    const unsigned char *bytes = part->iov_base;
    for (size_t at = 0; at < part->iov_len && count < size; at++, count++) {
      digest = mixed(digest + bytes[at] + 1);
      if (count < SHOWN_BYTES) sprintf(shown + 2 * count, "%02x", bytes[at]);
    }
  }
  long shownResult = number == SYS_mmap && result > 0 ? 0 : result;
  int length = sprintf(line, "%ld %d %ld %ld %lx %s\n", shared->nowUs, ME->tid, number, shownResult, digest, shown);
  long log = sys(SYS_openat, AT_FDCWD, OWN "/calls", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  sys(SYS_write, log, line, length);
  sys(SYS_close, log);
}

/* The part of the preloaded library that replaces the machine: random bytes, facts of the host, TCP and flushes. */
#include "shared.h"
#include <dlfcn.h>
#include <netinet/tcp.h>
#include <stdarg.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <sys/utsname.h>

#define ALSO(alias64, name) extern typeof(name) alias64 __attribute__((alias(#name)))
enum { KEEP_IDLE_SECONDS = 7200, RANDOM_BYTES = 4096, PIPE_RETRY_US = 100 };

ssize_t getrandom(void *bytes, size_t size, UNUSED unsigned flags) {
  for (size_t at = 0; at < size; at++) ((char *)bytes)[at] = drawBelow(256);
  return size;
}
int getentropy(void *bytes, size_t size) { return getrandom(bytes, size, 0) < 0; }
int RAND_bytes(unsigned char *bytes, int size) { return getrandom(bytes, size, 0) == size; }

/* The figures of the host, and the state that libuuid keeps there, would differ in a replay. A server has a default for each. */
static bool isOfHost(const char *path) {
  return !strncmp(path, "/proc/", 6) || !strncmp(path, "/sys/", 5) || !strncmp(path, "/var/lib/libuuid/", 17);
}
static bool isRandom(const char *path) { return !strcmp(path, "/dev/urandom") || !strcmp(path, "/dev/random"); }

int open(const char *path, int flags, ...) {
  if (isOfHost(path)) return errno = ENOENT, -1;
  if (isRandom(path)) {
    char bytes[RANDOM_BYTES];
    int fd = memfd_create("random", 0);
    return pwrite(fd, bytes, getrandom(bytes, sizeof bytes, 0), 0) < 0 ? -1 : fd;
  }
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
  va_end(rest);
  return openat(AT_FDCWD, path, flags, mode);
}
FILE *fopen(const char *path, const char *mode) {
  if (isOfHost(path)) return errno = ENOENT, NULL;
  return isRandom(path) ? fdopen(open(path, O_RDONLY), mode) : ((typeof(fopen) *)dlsym(RTLD_NEXT, "fopen"))(path, mode);
}
ALSO(open64, open);
ALSO(fopen64, fopen);

int getrusage(UNUSED __rusage_who_t who, struct rusage *usage) {
  memset(usage, 0, sizeof *usage);
  return 0;
}
int uname(struct utsname *names) {
  *names = (struct utsname){ .sysname = "Linux", .release = "6", .machine = "simulated" };
  return 0;
}
extern long __sysconf(int name);
long sysconf(int name) { return name == _SC_PHYS_PAGES ? (8L << 30) / getpagesize() : __sysconf(name); }

int socket(int family, int type, int protocol) {
  bool isTcp = family == AF_INET && (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) == SOCK_STREAM;
  return syscall(SYS_socket, isTcp ? AF_UNIX : family, type, isTcp ? 0 : protocol);
}
int bind(int fd, const struct sockaddr *address, socklen_t size) {
  struct sockaddr_un local = unixAddress(address);
  return address->sa_family == AF_INET ? syscall(SYS_bind, fd, &local, UNIX_BYTES) : syscall(SYS_bind, fd, address, size);
}
/* The result is known for a local daemon such as uuidd, which this machine does not have, and for port 0, where nothing listens. */
int connect(UNUSED int fd, const struct sockaddr *address, UNUSED socklen_t size) {
  bool isOfDaemon = address->sa_family == AF_UNIX;
  bool isPortZero = address->sa_family == AF_INET && ((const struct sockaddr_in *)address)->sin_port == 0;
  if (!isOfDaemon && !isPortZero) refuse("opens a connection itself");
  errno = ECONNREFUSED;
  return -1;
}

/* Makes a system call that returns an address, and turns that back into one of the internet. */
static int withAddress(long call, int fd, struct sockaddr *address, socklen_t *size, int flags) {
  struct sockaddr_un local = { 0 };
  socklen_t localSize = sizeof local;
  int result = syscall(call, fd, &local, &localSize, flags);
  if (result < 0 || !address) return result;
  bool isTranslated = localSize == UNIX_BYTES && local.sun_path[0] == 0;
  if (isTranslated) localSize = sizeof(struct sockaddr_in);
  memcpy(address, isTranslated ? (void *)(local.sun_path + 1) : (void *)&local, *size < localSize ? *size : localSize);
  *size = localSize;
  return result;
}
int getsockname(int fd, struct sockaddr *address, socklen_t *size) { return withAddress(SYS_getsockname, fd, address, size, 0); }
int getpeername(int fd, struct sockaddr *address, socklen_t *size) { return withAddress(SYS_getpeername, fd, address, size, 0); }
int accept4(int fd, struct sockaddr *address, socklen_t *size, int flags) {
  int accepted = withAddress(SYS_accept4, fd, address, size, flags);
  if (accepted >= 0) setsockopt(accepted, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
  return accepted;
}
int accept(int fd, struct sockaddr *address, socklen_t *size) { return accept4(fd, address, size, 0); }

/* The simulated network sends the probes of keep-alive. */
int setsockopt(int fd, int level, int name, const void *value, socklen_t size) {
  struct sockaddr_in peer = { 0 };
  bool isSwitch = level == SOL_SOCKET && name == SO_KEEPALIVE;
  bool isTiming = level == IPPROTO_TCP && name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT;
  bool isLimit = level == IPPROTO_TCP && name == TCP_USER_TIMEOUT;
  if ((isSwitch || isTiming || isLimit) && getpeername(fd, (struct sockaddr *)&peer, &(socklen_t){ sizeof peer }) == 0) {
    int given = *(const int *)value;
    enum kind kind = isLimit ? USER_TIMEOUT : KEEP_IDLE + (isSwitch ? 0 : name - TCP_KEEPIDLE);
    emit(kind, ntohs(peer.sin_port), isSwitch && given ? KEEP_IDLE_SECONDS : given, NULL, 0);
  }
  return level == IPPROTO_TCP ? 0 : syscall(SYS_setsockopt, fd, level, name, value, size);
}
int getsockopt(int fd, int level, int name, void *value, socklen_t *size) {
  if (level != IPPROTO_TCP) return syscall(SYS_getsockopt, fd, level, name, value, size);
  *(int *)value = name == TCP_KEEPIDLE ? KEEP_IDLE_SECONDS : name == TCP_KEEPINTVL ? 75 : name == TCP_KEEPCNT ? 9 : 0;
  return 0;
}

/*
 * Each file has an undo log, from which server-disk.ts restores its flushed bytes. It has the size at the last flush, and the bytes
 * that each later write has replaced. A write that passes by this library still counts as unflushed if it makes the file longer.
 */
struct undo { double offset, size; };

static int openUndo(int fd, struct stat *file) {
  if (fstat(fd, file) != 0 || !S_ISREG(file->st_mode) || file->st_dev != shared()->disk) return -1;
  char path[64];
  snprintf(path, sizeof path, HOME "/undo/%lu", (unsigned long)file->st_ino);
  int log = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
  if (log < 0) refuse("has no memory or descriptor left for its disk");
  return log;
}
static void addUndo(int log, struct undo entry, void *bytes) {
  struct iovec parts[] = { { &entry, sizeof entry }, { bytes, bytes ? entry.size : 0 } };
  if (writev(log, parts, 2) < (ssize_t)(parts[0].iov_len + parts[1].iov_len)) refuse("has no memory left for its disk");
}

/* Other processes run while one waits for its flush. */
int fsync(int fd) {
  struct stat file, changes;
  int log = openUndo(fd, &file);
  if (log < 0) return 0;
  if (fstat(log, &changes) == 0 && changes.st_size > (off_t)sizeof(struct undo)) sleepFor(drawMagnitude(125, 5));
  if (fstat(fd, &file) != 0 || ftruncate(log, 0) != 0) refuse("cannot flush a file");
  addUndo(log, (struct undo){ file.st_size, -1 }, NULL);
  close(log);
  return 0;
}
int fdatasync(int fd) { return fsync(fd); }
int syncfs(UNUSED int fd) { refuse("flushes its whole file system"); }

/* Logs the bytes that a write is about to replace, as far as the file has any. */
static void keepReplaced(int log, int fd, off_t from, off_t end) {
  static char old[1 << 20];
  ssize_t size;
  do {
    size = pread(fd, old, end - from < (off_t)sizeof old ? (size_t)(end - from) : sizeof old, from);
    addUndo(log, (struct undo){ from, size < 0 ? 0 : size }, old);
    from += size;
  } while (size > 0 && from < end);
}

/* A write to a full pipe would block while it has the turn, so the reader gets turns until there is room. */
static void awaitRoom(int pipe) {
  if (fcntl(pipe, F_GETFL) & O_NONBLOCK) return;
  struct pollfd end = { pipe, POLLOUT, 0 };
  while (ppoll(&end, 1, &(struct timespec){ 0 }, NULL) == 0) {
    wake(0, false);
    sleepFor(PIPE_RETRY_US);
  }
}

/* The offset -1 means the position of the descriptor. */
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) {
  struct stat file = { 0 };
  int log = openUndo(fd, &file);
  if (S_ISFIFO(file.st_mode)) awaitRoom(fd);
  if (log >= 0) {
    size_t size = 0;
    for (int i = 0; i < count; i++) size += parts[i].iov_len;
    off_t from = offset < 0 ? lseek(fd, 0, SEEK_CUR) : offset;
    keepReplaced(log, fd, from, from + size);
    close(log);
  }
  ssize_t written = pwritev2(fd, parts, count, offset, 0);
  if (log >= 0 && written > 0 && fcntl(fd, F_GETFL) & O_DSYNC) fsync(fd);
  return written;
}
ssize_t pwrite(int fd, const void *bytes, size_t size, off_t offset) { return pwritev(fd, &(struct iovec){ (void *)bytes, size }, 1, offset); }
ssize_t write(int fd, const void *bytes, size_t size) { return pwrite(fd, bytes, size, -1); }
ALSO(pwritev64, pwritev);
ALSO(pwrite64, pwrite);

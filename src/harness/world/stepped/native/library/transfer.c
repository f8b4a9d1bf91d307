/* Reading and writing. No real call may block while its thread has the turn. */
#include "library.h"
#include <sys/sysmacros.h>

static bool isRandomDevice(const struct stat *file) {
  return S_ISCHR(file->st_mode) && (file->st_rdev == makedev(1, 8) || file->st_rdev == makedev(1, 9));
}

size_t sizeOf(const struct iovec *parts, size_t count) {
  size_t size = 0;
  for (size_t at = 0; at < count; at++) size += parts[at].iov_len;
  return size;
}

/* The rest of the part that has the byte at this offset. */
static struct iovec partAt(const struct iovec *parts, size_t offset) {
  for (; offset >= parts->iov_len; parts++) offset -= parts->iov_len;
  return (struct iovec){ (char *)parts->iov_base + offset, parts->iov_len - offset };
}

/* After the peer's FIN, a reset does not show in a read. */
static long endOfStream(int fd, long result) {
  const struct socket *socket = socketOf(fd);
  if (socket && socket->hasDroppedBytes) refuse("reads bytes that have arrived after shutdown(SHUT_RD)");
  return socket && socket->error == EPIPE ? 0 : takeError(fd, result);
}

static long receive(int fd, struct msghdr *message, int flags) {
  for (;;) {
    struct msghdr attempt = *message;
    long result = sys(SYS_recvmsg, fd, &attempt, flags | MSG_DONTWAIT);
    if (result >= 0) *message = attempt;
    if (result > 0) beginServing(false);
    if (result == 0 || result == -ECONNRESET) return endOfStream(fd, result);
    if (result == -EINVAL && socketOf(fd)) return -ENOTCONN;
    if (result != -EAGAIN) return result;
    if (flags & MSG_DONTWAIT) {
      tick();
      return result;
    }
    result = awaitReady(fd, POLLIN);
    if (result != 0) return result;
  }
}

long doRecvmsg(int fd, struct msghdr *message, int flags) {
  socklen_t nameRoom = message->msg_namelen;
  long size = receive(fd, message, flags & ~MSG_WAITALL);
  struct socket *socket = size >= 0 && (message->msg_name || flags & MSG_WAITALL) ? socketOf(fd) : NULL;
  if (socket && socket->type == SOCK_DGRAM) {
    /* A datagram can only come from the socket itself. */
    message->msg_namelen = nameRoom;
    if (message->msg_name) doGetName(SYS_getsockname, fd, message->msg_name, &message->msg_namelen);
    return size;
  }
  /* TCP does not name the sender. */
  if (socket) message->msg_namelen = 0;
  if (size <= 0 || !(flags & MSG_WAITALL) || flags & MSG_PEEK) return size;
  while ((size_t)size < sizeOf(message->msg_iov, message->msg_iovlen)) {
    struct iovec rest = partAt(message->msg_iov, size);
    long more = receive(fd, &(struct msghdr){ .msg_iov = &rest, .msg_iovlen = 1 }, flags & ~MSG_WAITALL);
    /* The next call reports the error. */
    if (socket && socket->state == IS_ENDED && more < 0) socket->error = -more;
    if (more <= 0) break;
    size += more;
  }
  return size;
}

long doRecvfrom(int fd, struct iovec part, int flags, void *from, socklen_t *fromSize) {
  struct msghdr message = { .msg_name = from, .msg_namelen = from ? *fromSize : 0, .msg_iov = &part, .msg_iovlen = 1 };
  long size = doRecvmsg(fd, &message, flags);
  if (size >= 0 && from) *fromSize = message.msg_namelen;
  return size;
}

/* This really waits, so simulated time stands still. */
static long useTerminal(int fd, const struct iovec *parts, int count) {
  shared->isUndisturbed = shared->isAtTerminal = true;
  chooseInterruption();
  struct pollfd asked = { fd, fd == TERMINAL_IN_FD ? POLLIN : POLLOUT, 0 };
  sys(SYS_ppoll, &asked, 1, NULL, NULL);
  long result = sys(fd == TERMINAL_IN_FD ? SYS_readv : SYS_writev, fd, parts, count);
  shared->isAtTerminal = false;
  return result;
}

static long readRandom(const struct iovec *parts, int count) {
  for (int at = 0; at < count; at++) doGetrandom(parts[at].iov_base, parts[at].iov_len);
  return sizeOf(parts, count);
}

long doPread(int fd, const struct iovec *parts, int count, off_t offset) {
  struct stat file;
  if (offset < 0) return -EINVAL;
  if (sys(SYS_fstat, fd, &file) != 0 || isOwnFd(fd)) return -EBADF;
  if (isRandomDevice(&file)) return readRandom(parts, count);
  return count == 1 ? sys(SYS_pread64, fd, parts->iov_base, parts->iov_len, offset) : sys(SYS_preadv, fd, parts, count, offset);
}

/* Reading the wrong end of a pipe is an error, but that end never becomes readable. */
static bool mayBlockInRead(int fd) {
  int flags = sys(SYS_fcntl, fd, F_GETFL);
  return !(flags & O_NONBLOCK) && (flags & O_ACCMODE) != O_WRONLY;
}

long doRead(int fd, const struct iovec *parts, int count) {
  if (fd == TERMINAL_IN_FD) return useTerminal(fd, parts, count);
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || isOwnFd(fd)) return -EBADF;
  if (sizeOf(parts, count) == 0) return sys(SYS_read, fd, parts, 0);
  if (S_ISSOCK(file.st_mode)) return receive(fd, &(struct msghdr){ .msg_iov = (void *)parts, .msg_iovlen = count }, 0);
  if (isRandomDevice(&file)) return readRandom(parts, count);
  if (!S_ISREG(file.st_mode)) setOffTimerFiles();
  while (!S_ISREG(file.st_mode) && !isReady(fd, POLLIN) && mayBlockInRead(fd)) {
    long result = awaitReady(fd, POLLIN);
    if (result != 0) return result;
  }
  long result = sys(SYS_readv, fd, parts, count);
  if (result == -EAGAIN) tick();
  if (result > 0) countExpirations(fd, parts);
  return result;
}

static long failToSend(int fd, long result, int flags) {
  struct socket *socket = socketOf(fd);
  if (socket && socket->type == SOCK_DGRAM && result != -EAGAIN) refuse("sends a UDP datagram");
  if (socket && (result == -EPIPE || result == -ECONNRESET || result == -ENOTCONN)) result = takeError(fd, -EPIPE);
  if (result == -EPIPE && !(flags & MSG_NOSIGNAL)) sys(SYS_tgkill, ME->pid, ME->tid, SIGPIPE);
  return result;
}

long doSendmsg(int fd, const struct msghdr *message, int flags) {
  size_t size = sizeOf(message->msg_iov, message->msg_iovlen);
  struct msghdr next = *message;
  struct socket *addressed = next.msg_name ? socketOf(fd) : NULL;
  if (addressed && addressed->type == SOCK_DGRAM) refuse("sends a UDP datagram");
  if (addressed) next.msg_name = NULL;
  else if (next.msg_name) refuseHostSocket(next.msg_name, next.msg_namelen);
  struct iovec rest;
  for (size_t sent = 0;;) {
    long result = sys(SYS_sendmsg, fd, &next, flags | MSG_DONTWAIT | MSG_NOSIGNAL);
    if (result >= 0) {
      sent += result;
      if (sent == size) return sent;
      rest = partAt(message->msg_iov, sent);
      next = (struct msghdr){ .msg_iov = &rest, .msg_iovlen = 1 };
      continue;
    }
    if (result == -EAGAIN && !(flags & MSG_DONTWAIT)) result = awaitReady(fd, POLLOUT);
    if (result != 0) return sent > 0 ? (long)sent : failToSend(fd, result, flags);
  }
}

/* A writable pipe has room for PIPE_BUF bytes. A write of at most that size stays in one piece. */
static long writeToPipe(int fd, const struct iovec *parts, int count) {
  size_t size = sizeOf(parts, count);
  for (size_t sent = 0; sent < size;) {
    long result = isReady(fd, POLLOUT) ? 0 : awaitReady(fd, POLLOUT);
    if (result == 0 && size <= PIPE_BUF) return sys(SYS_writev, fd, parts, count);
    if (result == 0) {
      struct iovec rest = partAt(parts, sent);
      result = sys(SYS_write, fd, rest.iov_base, rest.iov_len < PIPE_BUF ? rest.iov_len : PIPE_BUF);
    }
    if (result < 0) return sent > 0 ? (long)sent : result;
    sent += result;
  }
  return size;
}

long doPreadv2(int fd, const struct iovec *parts, int count, off_t offset) {
  return offset == -1 ? doRead(fd, parts, count) : doPread(fd, parts, count, offset);
}

long doWrite(int fd, const struct iovec *parts, int count, off_t offset) {
  return doPwritev2(fd, parts, count, offset, 0);
}

/* The offset -1 means the position of the descriptor. */
long doPwritev2(int fd, const struct iovec *parts, int count, off_t offset, int options) {
  if (offset < -1) return -EINVAL;
  if (fd == TERMINAL_OUT_FD) return useTerminal(fd, parts, count);
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || isOwnFd(fd)) return -EBADF;
  if (isOnDisk(&file)) return writeToDisk(fd, &file, parts, count, offset, options);
  if (offset >= 0 || S_ISREG(file.st_mode)) return sys(SYS_pwritev2, fd, parts, count, offset, 0, options & RWF_APPEND);
  if (S_ISSOCK(file.st_mode)) return doSendmsg(fd, &(struct msghdr){ .msg_iov = (void *)parts, .msg_iovlen = count }, 0);
  bool mayBlock = S_ISFIFO(file.st_mode) && (sys(SYS_fcntl, fd, F_GETFL) & (O_NONBLOCK | O_ACCMODE)) == O_WRONLY;
  if (mayBlock) return writeToPipe(fd, parts, count);
  return count == 1 ? sys(SYS_write, fd, parts->iov_base, parts->iov_len) : sys(SYS_writev, fd, parts, count);
}

/* A short result is allowed, so one piece is enough. */
long doSendfile(int to, int from, off_t *offset, size_t size) {
  char piece[8192];
  struct stat target;
  long result = sys(SYS_fstat, to, &target);
  /* This checks the descriptors. With a pipe as the target it could wait. */
  if (result == 0 && !S_ISFIFO(target.st_mode)) result = sys(SYS_sendfile, to, from, offset, 0);
  if (result != 0) return result;
  off_t start = offset ? *offset : sys(SYS_lseek, from, 0, SEEK_CUR);
  result = start < 0 ? -EINVAL : doPread(from, &(struct iovec){ piece, size < sizeof piece ? size : sizeof piece }, 1, start);
  if (result > 0) result = doWrite(to, &(struct iovec){ piece, result }, 1, -1);
  if (result > 0 && offset) *offset += result;
  else if (result > 0) sys(SYS_lseek, from, result, SEEK_CUR);
  return result;
}

/*
 * Writes and flushes. Each file has an undo log, from which server-disk.ts restores its flushed bytes. The log has the size at the last
 * flush, and the bytes that each later write has replaced.
 */
#include "library.h"

/* A negative size says that `offset` is the flushed size of the file. */
struct undo {
  double offset;
  double size;
};

bool isOnDisk(const struct stat *file) {
  return S_ISREG(file->st_mode) && file->st_dev == shared->disk;
}

/* A fault may wait for a number of changes, so that it falls between two of them. */
void countChange(void) {
  if (shared->changesLeft == 0 || --shared->changesLeft > 0) return;
  emit(HALTED, 0, 0, NULL, 0);
  halt();
}

/* Returns -1 for a file without a name, which no crash leaves behind. */
static int openUndo(const struct stat *file) {
  if (file->st_nlink == 0) return -1;
  char path[64];
  snprintf(path, sizeof path, OWN "/undo/%lu", (unsigned long)file->st_ino);
  int log = sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (log < 0) refuse("has no memory or descriptor left for its disk");
  return log;
}

static void addUndo(int log, struct undo entry, void *bytes) {
  struct iovec parts[] = { { &entry, sizeof entry }, { bytes, bytes ? entry.size : 0 } };
  if (sys(SYS_writev, log, parts, 2) < (long)(parts[0].iov_len + parts[1].iov_len)) refuse("has no memory left for its disk");
}

/* From now on the file counts as flushed. */
static void resetUndo(int log, int fd) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || sys(SYS_ftruncate, log, 0) != 0) refuse("cannot flush a file");
  addUndo(log, (struct undo){ file.st_size, -1 }, NULL);
}

/* Other threads run while one waits for its flush. */
long doFsync(int fd) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0) return -EBADF;
  if (S_ISFIFO(file.st_mode) || S_ISSOCK(file.st_mode)) return -EINVAL;
  int log = isOnDisk(&file) ? openUndo(&file) : -1;
  if (log < 0 && file.st_dev == shared->disk) flushNames();
  if (log < 0) return 0;
  bool hasChanges = sys(SYS_lseek, log, 0, SEEK_END) > (long)sizeof(struct undo);
  /* The descriptor must not stay open while other threads run, because it would change the numbers that they get. */
  sys(SYS_close, log);
  if (hasChanges) sleepFor(randomMagnitude(125, 5));
  flushNames();
  log = openUndo(&file);
  resetUndo(log, fd);
  sys(SYS_close, log);
  countChange();
  return 0;
}

/* A new size is durable at once. So a power loss after a rewrite without a flush can leave the file empty. */
void noteResized(int fd) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || !isOnDisk(&file)) return;
  markChanged(fd, NULL, true);
  int log = openUndo(&file);
  if (log < 0) return;
  resetUndo(log, fd);
  sys(SYS_close, log);
  countChange();
}

/* `ftruncate` or `fallocate` */
long resize(long number, union word *words) {
  long result = callAt(GATE, number, &words->number);
  if (result == 0) noteResized(words[0].number);
  return result;
}

/* Logs the bytes that a write is about to replace, as far as the file has any. */
static void keepReplaced(int log, int readable, off_t from, off_t end) {
  static char old[1 << 20];
  long size;
  do {
    size = from < end ? sys(SYS_pread64, readable, old, end - from < (off_t)sizeof old ? (size_t)(end - from) : sizeof old, from) : 0;
    addUndo(log, (struct undo){ from, size < 0 ? 0 : size }, old);
    from += size;
  } while (size > 0 && from < end);
}

static int reopenForReading(int fd) {
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  return sys(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
}

static void logWrite(int fd, int flags, const struct stat *file, off_t from, size_t size) {
  int log = openUndo(file);
  if (log < 0) return;
  off_t end = from + (off_t)size < file->st_size ? from + (off_t)size : file->st_size;
  int readable = from < end && (flags & O_ACCMODE) == O_WRONLY ? reopenForReading(fd) : fd;
  keepReplaced(log, readable, from, end);
  if (readable != fd) sys(SYS_close, readable);
  sys(SYS_close, log);
}

long writeToDisk(int fd, const struct stat *file, const struct iovec *parts, int count, off_t offset) {
  int flags = sys(SYS_fcntl, fd, F_GETFL);
  off_t from = flags & O_APPEND ? file->st_size : offset < 0 ? sys(SYS_lseek, fd, 0, SEEK_CUR) : offset;
  logWrite(fd, flags, file, from, sizeOf(parts, count));
  long written = offset < 0 ? sys(SYS_writev, fd, parts, count) : sys(SYS_pwritev, fd, parts, count, offset);
  if (written <= 0) return written;
  markChanged(fd, NULL, true);
  countChange();
  if (flags & O_DSYNC) doFsync(fd);
  return written;
}

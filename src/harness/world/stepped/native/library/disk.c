/*
 * Writes and flushes. Each file has an undo log of its unflushed changes, which undo-log.ts reads from its end. So each entry follows
 * the bytes that its change has replaced.
 */
#include "library.h"
#include <linux/falloc.h>

struct undo {
  double kind;
  /* Counts the changes of the whole disk. A flush covers the entries up to its ticket. */
  double ticket;
  /* The range that has changed, and the size of the file before that. */
  double from;
  double end;
  double fileSize;
  double replacedSize;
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

static int openUndo(ino_t inode) {
  char path[64];
  snprintf(path, sizeof path, OWN "/undo/%lu", (unsigned long)inode);
  int log = sys(SYS_openat, AT_FDCWD, path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (log < 0) refuse("has no memory or descriptor left for its disk");
  return log;
}

static void append(int log, const void *bytes, size_t size) {
  if (sys(SYS_write, log, bytes, size) < (long)size) refuse("has no memory left for its disk");
}

static bool copyFrom(int source, int log, off_t from, off_t end) {
  static char bytes[1 << 20];
  while (from < end) {
    long size = sys(SYS_pread64, source, bytes, end - from < (off_t)sizeof bytes ? (size_t)(end - from) : sizeof bytes, from);
    if (size <= 0 || sys(SYS_write, log, bytes, size) != size) return false;
    from += size;
  }
  return true;
}

static bool copyFromReopened(int fd, int log, off_t from, off_t end) {
  char path[32];
  pathOfDescriptor(path, fd);
  int source = sys(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
  bool hasCopied = copyFrom(source, log, from, end);
  sys(SYS_close, source);
  return hasCopied;
}

/* Closing any descriptor of a file releases the record locks of the process. So if there may be some, a child opens the file again. */
static bool copyBytes(int fd, int log, off_t from, off_t end) {
  int flags = sys(SYS_fcntl, fd, F_GETFL);
  if ((flags & O_ACCMODE) != O_WRONLY && !(flags & O_PATH)) return copyFrom(fd, log, from, end);
  struct flock any = { .l_type = F_WRLCK };
  if (sys(SYS_fcntl, fd, F_OFD_GETLK, &any) == 0 && any.l_type == F_UNLCK) return copyFromReopened(fd, log, from, end);
  int status;
  long child = sys(SYS_clone, 0);
  if (child == 0) sys(SYS_exit_group, !copyFromReopened(fd, log, from, end));
  return child > 0 && sys(SYS_wait4, child, &status, __WALL) == child && status == 0;
}

/* Call it before the change. The entry does no harm if the change then fails. */
static void logChange(int kind, int fd, const struct stat *file, off_t from, off_t end) {
  off_t replacedEnd = end < file->st_size ? end : file->st_size;
  off_t replacedSize = from < replacedEnd ? replacedEnd - from : 0;
  int log = openUndo(file->st_ino);
  if (replacedSize > 0 && sys(SYS_lseek, log, 0, SEEK_END) + replacedSize > MOST_UNFLUSHED_BYTES) {
    sys(SYS_ftruncate, log, 0);
  } else {
    if (replacedSize > 0 && !copyBytes(fd, log, from, replacedEnd)) refuse("overwrites a file that it may not read");
    struct undo entry = { kind, ++shared->changes, from, end, file->st_size, replacedSize };
    append(log, &entry, sizeof entry);
  }
  sys(SYS_close, log);
}

/* Returns false if the log is empty. */
static bool readLast(int log, struct undo *entry) {
  long size = sys(SYS_lseek, log, 0, SEEK_END);
  return size > 0 && sys(SYS_pread64, log, entry, sizeof *entry, size - sizeof *entry) > 0;
}

/* Writes through a mapping are not seen here. So the harness keeps an image of such a file, and leaves a mark. */
static bool hasImage(ino_t inode) {
  char path[64];
  sprintf(path, OWN "/mapped/%lu", (unsigned long)inode);
  return sys(SYS_faccessat, AT_FDCWD, path, F_OK) == 0;
}

/* The process has asked for a mapping whose writes need no flush. */
bool seeksPersistentMemory;

/* Only shared and writable mappings of files come here. */
long doMmap(union word *words) {
  static char path[PATH_MAX];
  int fd = words[4].number;
  struct stat file;
  if ((words[3].number & MAP_TYPE) == MAP_SHARED_VALIDATE && words[3].number & MAP_SYNC) {
    seeksPersistentMemory = true;
    return -EOPNOTSUPP;
  }
  bool isFirst = sys(SYS_fstat, fd, &file) == 0 && isOnDisk(&file) && !hasImage(file.st_ino);
  if (isFirst) askHarness(DISK, MAPPED, file.st_ino, path, readPathOf(fd, path));
  return callAt(GATE, SYS_mmap, &words->number);
}

/* Other threads run while one waits for its flush. The flush does not cover what they write meanwhile. */
static void flushFile(ino_t inode, bool isDataOnly) {
  bool isMapped = hasImage(inode);
  int tid = ME->tid;
  if (isMapped) askHarness(DISK, FLUSH_BEGUN, inode, &tid, sizeof tid);
  struct undo flush = { .kind = FLUSHED, .ticket = shared->changes };
  struct undo last;
  int log = openUndo(inode);
  bool hasChanges = readLast(log, &last);
  /* The descriptor must not stay open while other threads run, because it would change the numbers that they get. */
  sys(SYS_close, log);
  if (hasChanges || isMapped) sleepFor(randomMagnitude(125, 5));
  if (hasImage(inode)) {
    /* Another thread may have mapped the file meanwhile. */
    if (!isMapped) askHarness(DISK, FLUSH_BEGUN, inode, &tid, sizeof tid);
    askHarness(DISK, FLUSH_ENDED, inode, &tid, sizeof tid);
  }
  logFlush(inode, isDataOnly, flush.ticket);
  log = openUndo(inode);
  /* If the log ends with another flush, the file's last change is unknown. It is at most as new as the last change of the disk. */
  bool mayHaveLaterChanges = readLast(log, &last) && (last.kind == FLUSHED ? shared->changes : last.ticket) > flush.ticket;
  if (mayHaveLaterChanges) append(log, &flush, sizeof flush);
  else sys(SYS_ftruncate, log, 0);
  sys(SYS_close, log);
  countChange();
}

long doFsync(int fd, bool isDataOnly) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || sys(SYS_fcntl, fd, F_GETFL) & O_PATH) return -EBADF;
  if (!S_ISREG(file.st_mode) && !S_ISDIR(file.st_mode)) return -EINVAL;
  if (isOnDisk(&file)) flushFile(file.st_ino, isDataOnly);
  else if (file.st_dev == shared->disk) logFlush(file.st_ino, isDataOnly, shared->changes);
  return 0;
}

/* Only MS_SYNC flushes. The range may have several mappings. */
long doMsync(uintptr_t address, size_t size, int flags) {
  long result = sys(SYS_msync, address, size, flags);
  if (result != 0 || !(flags & MS_SYNC)) return result;
  for (uintptr_t end = address + size; address < end;) {
    struct mapping mapping = mappingAt(address);
    if (mapping.isShared && mapping.device == shared->disk) flushFile(mapping.inode, true);
    address = mapping.end;
  }
  return 0;
}

static long noteChanged(const struct stat *file, long result) {
  if (result < 0) return result;
  markChanged(file, OF_CONTENT);
  countChange();
  return result;
}

long doFtruncate(int fd, off_t size) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || !isOnDisk(&file)) return sys(SYS_ftruncate, fd, size);
  if (size >= 0 && size != file.st_size) logChange(RESIZED, fd, &file, size, file.st_size);
  return noteChanged(&file, sys(SYS_ftruncate, fd, size));
}

long doTruncate(const char *path, off_t size) {
  struct stat file = { 0 };
  long fd = sys(SYS_openat, AT_FDCWD, path, O_PATH | O_CLOEXEC);
  if (sys(SYS_fstat, fd, &file) == 0 && isOnDisk(&file) && size >= 0 && size != file.st_size)
    logChange(RESIZED, fd, &file, size, file.st_size);
  sys(SYS_close, fd);
  long result = sys(SYS_truncate, path, size);
  if (result == -EROFS) refuseWrite(path);
  return noteChanged(&file, result);
}

/* For O_TRUNC, which also empties a file that is opened only for reading. */
long emptyOpened(int fd) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0) return -EBADF;
  if (!S_ISREG(file.st_mode)) return S_ISDIR(file.st_mode) ? -EISDIR : 0;
  char path[32];
  pathOfDescriptor(path, fd);
  if (isOnDisk(&file) && file.st_size > 0) logChange(RESIZED, fd, &file, 0, file.st_size);
  long result = file.st_size > 0 ? sys(SYS_truncate, path, 0) : 0;
  return isOnDisk(&file) ? noteChanged(&file, result) : result;
}

long doFallocate(int fd, int mode, off_t from, off_t size) {
  struct stat file;
  if (sys(SYS_fstat, fd, &file) != 0 || !isOnDisk(&file) || from < 0 || size <= 0) return sys(SYS_fallocate, fd, mode, from, size);
  if (mode & FALLOC_FL_PUNCH_HOLE) logChange(WRITTEN, fd, &file, from, from + size);
  else if (mode == 0 && from + size > file.st_size) logChange(RESIZED, fd, &file, from + size, file.st_size);
  return noteChanged(&file, sys(SYS_fallocate, fd, mode, from, size));
}

/* `options` are the flags of `pwritev2`. */
long writeToDisk(int fd, const struct stat *file, const struct iovec *parts, int count, off_t offset, int options) {
  int flags = sys(SYS_fcntl, fd, F_GETFL);
  if (flags & O_PATH || (flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  bool appends = flags & O_APPEND || options & RWF_APPEND;
  off_t from = appends ? file->st_size : offset < 0 ? sys(SYS_lseek, fd, 0, SEEK_CUR) : offset;
  size_t size = sizeOf(parts, count);
  if (size == 0) return 0;
  logChange(WRITTEN, fd, file, from, from + size);
  long written = noteChanged(file, sys(SYS_pwritev2, fd, parts, count, offset, 0, options & RWF_APPEND));
  bool isDataOnly = (flags & O_SYNC) != O_SYNC && !(options & RWF_SYNC);
  if (written > 0 && (flags & O_DSYNC || options & (RWF_DSYNC | RWF_SYNC))) flushFile(file->st_ino, isDataOnly);
  return written;
}

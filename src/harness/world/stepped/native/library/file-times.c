/*
 * The times of files. The kernel would give them the real time, so the library stores the simulated time after each change. It adds
 * MARK, to tell its own times from real ones. The time of the last change of status cannot be set, so the field of the last access
 * holds it. Files that the run has not changed have a fixed time, because the real one depends on when they were installed.
 */
#include "library.h"

/* FIXED_SECONDS is one day before the simulated clocks begin. */
static const int64_t MARK = 1L << 40;
static const int64_t FIXED_SECONDS = 1767139200;
/* The number of the real device differs between runs. */
enum { DISK_NUMBER = 1 };

static struct timespec marked(struct timespec time) {
  time.tv_sec += MARK;
  return time;
}

static struct timespec unmarked(int64_t seconds, long nanoseconds) {
  return seconds > MARK / 2 ? (struct timespec){ seconds - MARK, nanoseconds } : (struct timespec){ FIXED_SECONDS, 0 };
}

static struct timespec markedNow(void) {
  return marked(timespecOf(readClock(CLOCK_REALTIME)));
}

/* Without a path, `folder` is the descriptor of the file. */
void markChanged(int folder, const char *path, bool isContent) {
  struct timespec times[] = { markedNow(), markedNow() };
  if (!isContent) times[1].tv_nsec = UTIME_OMIT;
  sys(SYS_utimensat, folder, path, times, path ? AT_SYMLINK_NOFOLLOW : 0);
}

long doUtimens(int folder, const char *path, const struct timespec *given, int flags) {
  struct timespec times[] = { markedNow(), markedNow() };
  if (given && given[1].tv_nsec == UTIME_OMIT) times[1] = given[1];
  else if (given && given[1].tv_nsec != UTIME_NOW) times[1] = marked(given[1]);
  long result = sys(SYS_utimensat, folder, path, times, flags);
  if (result == -EROFS) refuseWrite(path);
  return result;
}

long doStat(int folder, const char *path, struct stat *file, int flags) {
  long result = sys(SYS_newfstatat, folder, pathInRun(path), file, flags);
  if (result != 0) return result;
  file->st_ctim = unmarked(file->st_atim.tv_sec, file->st_atim.tv_nsec);
  file->st_atim = file->st_mtim = unmarked(file->st_mtim.tv_sec, file->st_mtim.tv_nsec);
  if (isRemoved(file)) {
    file->st_nlink = 0;
    file->st_mode &= ~S_ISVTX;
  }
  if (file->st_dev == shared->disk) file->st_dev = DISK_NUMBER;
  return 0;
}

static struct statx_timestamp stampOf(struct timespec time) {
  return (struct statx_timestamp){ .tv_sec = time.tv_sec, .tv_nsec = time.tv_nsec };
}

long doStatx(int folder, const char *path, int flags, unsigned wanted, struct statx *file) {
  struct stat plain;
  long result = sys(SYS_statx, folder, pathInRun(path), flags, wanted, file);
  if (result == 0) result = doStat(folder, path ? path : "", &plain, flags & (AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW));
  if (result != 0) return result;
  file->stx_nlink = plain.st_nlink;
  file->stx_mode = plain.st_mode;
  file->stx_mask &= ~STATX_BTIME;
  file->stx_atime = file->stx_mtime = file->stx_btime = stampOf(plain.st_mtim);
  file->stx_ctime = stampOf(plain.st_ctim);
  if (plain.st_dev == DISK_NUMBER) file->stx_dev_minor = DISK_NUMBER;
  return 0;
}

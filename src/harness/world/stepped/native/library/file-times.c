/*
 * The times of files. The kernel would give them the real time, so the library keeps the simulated ones in a table. Files that the run
 * has not changed have a fixed time, because the real one depends on when they were installed. As with `noatime`, reading changes none.
 */
#include "library.h"

/* FIXED_SECONDS is one day before the simulated clocks begin. */
static const int64_t FIXED_SECONDS = 1767139200;
static const int64_t NS_PER_SECOND = 1000000000;
/* The number of the real device differs between runs. */
enum { DISK_NUMBER = 1, MEMORY_NUMBER = 2 };

static struct fileTimes *timesOf(const struct stat *file) {
  static struct fileTimes ofHost;
  ofHost = (struct fileTimes){ 0 };
  if (file->st_dev != shared->disk) return &ofHost;
  if (file->st_ino >= MOST_INODES) refuse("creates too many files");
  return &shared->fileTimes[file->st_ino];
}

/* Like a real file system, it clamps a time that it cannot store. */
static int64_t stored(struct timespec time) {
  int64_t most = INT64_MAX / NS_PER_SECOND - FIXED_SECONDS - 1;
  int64_t seconds = time.tv_sec > most ? most : time.tv_sec < -most ? -most : time.tv_sec;
  return (seconds - FIXED_SECONDS) * NS_PER_SECOND + time.tv_nsec;
}

static struct timespec shown(int64_t ns) {
  int64_t rest = (ns % NS_PER_SECOND + NS_PER_SECOND) % NS_PER_SECOND;
  return (struct timespec){ FIXED_SECONDS + (ns - rest) / NS_PER_SECOND, rest };
}

void markChanged(const struct stat *file, enum change change) {
  struct fileTimes *times = timesOf(file);
  times->changed = stored(timespecOf(readClock(CLOCK_REALTIME)));
  if (change != OF_STATUS) times->modified = times->changed;
  if (change == OF_BIRTH) times->accessed = times->changed;
}

static void setTime(int64_t *time, const struct timespec *given, int64_t now) {
  if (!given || given->tv_nsec == UTIME_NOW) *time = now;
  else if (given->tv_nsec != UTIME_OMIT) *time = stored(*given);
}

/* The real call only checks the arguments and the permission. */
long doUtimens(int folder, const char *path, const struct timespec *given, int flags) {
  struct stat file;
  long result = sys(SYS_utimensat, folder, path, given, flags);
  if (result == -EROFS) refuseWrite(path);
  if (result != 0 || sys(SYS_newfstatat, folder, path ?: "", &file, flags | AT_EMPTY_PATH) != 0) return result;
  markChanged(&file, OF_STATUS);
  struct fileTimes *times = timesOf(&file);
  setTime(&times->accessed, given, times->changed);
  setTime(&times->modified, given ? given + 1 : NULL, times->changed);
  return 0;
}

long doStat(int folder, const char *path, struct stat *file, int flags) {
  long result = sys(SYS_newfstatat, folder, pathInRun(path), file, flags);
  if (result != 0) return result;
  const struct fileTimes *times = timesOf(file);
  file->st_atim = shown(times->accessed);
  file->st_mtim = shown(times->modified);
  file->st_ctim = shown(times->changed);
  if (isRemoved(file)) file->st_nlink = 0;
  if (file->st_dev == shared->disk) file->st_dev = DISK_NUMBER;
  /* Such a program also stops flushing a file that is on the same device as /dev/shm. The simulated disk only happens to be mounted there.
   */
  if (seeksPersistentMemory && path && strcmp(path, HOME) == 0) file->st_dev = MEMORY_NUMBER;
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
  file->stx_mask &= ~STATX_BTIME;
  file->stx_atime = stampOf(plain.st_atim);
  file->stx_mtime = file->stx_btime = stampOf(plain.st_mtim);
  file->stx_ctime = stampOf(plain.st_ctim);
  if (plain.st_dev == DISK_NUMBER) file->stx_dev_minor = DISK_NUMBER;
  return 0;
}

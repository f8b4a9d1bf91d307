/* Calls that take a path. The host's files are mounted read-only, so the kernel says when a program tries to change one. */
#include "library.h"
#include <sys/file.h>

/* The harness makes the files in this folder when a program first opens them. */
#define DERIVED OWN "/derived/"
enum { FIRST_LOCK_RETRY_US = 100, LAST_LOCK_RETRY_US = 10000 };

/* These would differ in a replay. The harness has written fixed ones below OWN/root, and the others do not exist. */
static const char *const OF_HOST[] = {
  "/proc/", "/sys/", "/var/lib/libuuid/", "/etc/hosts", "/etc/host.conf", "/etc/hostname", "/etc/gai.conf", "/etc/resolv.conf",
  "/etc/nsswitch.conf", "/etc/machine-id",
};
static const char *const OF_PROCESS[] = { "exe", "cwd", "fd", "maps", "cmdline", "environ" };
/* Other devices, such as pseudo-terminals, act on their own schedule. */
static const char *const DEVICES[] = {
  HOME, "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/stdin", "/dev/fd",
};
static const char *const STANDARD_OUTPUTS[] = {
  "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1", "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2",
};

static bool startsWith(const char *text, const char *start) {
  return !strncmp(text, start, strlen(start));
}

static bool startsWithAny(const char *text, const char *const *starts, size_t count) {
  while (count > 0 && !startsWith(text, starts[count - 1])) count--;
  return count > 0;
}

/* The result is valid until the next call. */
const char *pathInRun(const char *path) {
  static char replaced[PATH_MAX];
  if (!path) return path;
  if (!startsWithAny(path, OF_HOST, COUNT(OF_HOST)) && strcmp(path, "/proc") && strcmp(path, "/sys")) return path;
  if (startsWith(path, "/proc/self/") && startsWithAny(path + strlen("/proc/self/"), OF_PROCESS, COUNT(OF_PROCESS))) return path;
  size_t digits = startsWith(path, "/proc/") ? strspn(path + strlen("/proc/"), "0123456789") : 0;
  /* All living processes have the same figures. */
  if (digits > 0 && sys(SYS_kill, atoi(path + strlen("/proc/")), 0) == 0) {
    snprintf(replaced, sizeof replaced, OWN "/root/proc/self%s", path + strlen("/proc/") + digits);
  } else {
    snprintf(replaced, sizeof replaced, OWN "/root%s", path);
  }
  return replaced;
}

bool isSameFile(int folder, const char *path, int otherFolder, const char *otherPath) {
  struct stat one;
  struct stat other;
  if (sys(SYS_newfstatat, folder, path, &one, AT_SYMLINK_NOFOLLOW) != 0) return false;
  if (sys(SYS_newfstatat, otherFolder, otherPath, &other, AT_SYMLINK_NOFOLLOW) != 0) return false;
  return one.st_dev == other.st_dev && one.st_ino == other.st_ino;
}

void refuseWrite(const char *path) {
  static char folder[PATH_MAX];
  if (!path || path[0] == '/' || sys(SYS_getcwd, folder, sizeof folder) < 0) folder[0] = 0;
  refuse("writes to %s%s%s, a real file outside of its simulated disk in $TMPDIR", folder, *folder ? "/" : "", path ? path : "a descriptor");
}

static void markFolderOf(int folder, const char *path) {
  static char parent[PATH_MAX];
  snprintf(parent, sizeof parent, "%s", path);
  char *slash = strrchr(parent, '/');
  if (slash) slash[1] = 0;
  markChanged(folder, slash ? parent : ".", true);
}

/* The record has the path of the file, and that of the program. */
static void askFor(const char *path) {
  static char paths[2 * PATH_MAX];
  size_t size = snprintf(paths, PATH_MAX, "%s", path) + 1;
  long more = size > PATH_MAX ? -1 : sys(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", paths + size, PATH_MAX);
  if (more < 0) return;
  emit(NEED, 0, 0, paths, size + more);
  awaitHarness();
}

/* Opening the log again would empty it, and would write over the lines of other processes. Returns -1 for other paths. */
static int outputAt(const char *path) {
  for (size_t at = 0; at < COUNT(STANDARD_OUTPUTS); at++) {
    if (!strcmp(path, STANDARD_OUTPUTS[at])) return at < COUNT(STANDARD_OUTPUTS) / 2 ? 1 : 2;
  }
  return strcmp(path, OWN "/output") ? -1 : LOG_FD;
}

long doOpen(int folder, const char *path, int flags, int mode) {
  if (!path) return -EFAULT;
  int output = outputAt(path);
  if (output >= 0) return sys(SYS_fcntl, output, flags & O_CLOEXEC ? F_DUPFD_CLOEXEC : F_DUPFD, 0);
  if (!strcmp(path, OWN "/heap")) {
    useOwnHeap();
    path = "/dev/null";
  }
  if (!strcmp(path, "/dev/tty")) return -ENXIO;
  bool isOtherDevice = startsWith(path, "/dev/") && !startsWithAny(path, DEVICES, COUNT(DEVICES));
  if (isOtherDevice && sys(SYS_faccessat, AT_FDCWD, path, F_OK) == 0) refuse("opens the device %s", path);
  if (isBelowUnlisted(path)) {
    askFor(path);
    return -ENOENT;
  }
  path = pathInRun(path);
  bool isNew = flags & O_CREAT && sys(SYS_faccessat, folder, path, F_OK) != 0;
  if (isNew) beginNameChange(folder, path);
  /* The undo log needs the bytes that O_TRUNC removes. */
  long fd = sys(SYS_openat, folder, path, flags & ~O_TRUNC, mode);
  if (isNew) endNameChange(fd >= 0, 0, NULL);
  if (fd == -ENOENT && startsWith(path, DERIVED)) {
    askFor(path + strlen(DERIVED) - 1);
    fd = sys(SYS_openat, folder, path, flags & ~O_TRUNC, mode);
  }
  if (fd == -EROFS) refuseWrite(path);
  if (fd < 0 || !(isNew || (flags & O_TRUNC && !(flags & O_PATH)))) return fd;
  if (isNew) markFolderOf(folder, path);
  long result = emptyOpened(fd);
  if (result == -EROFS) refuseWrite(path);
  if (result != 0) sys(SYS_close, fd);
  return result == 0 ? fd : result;
}

/* A call that creates, replaces or removes the name `path`. */
long changeName(long number, union word *words, int folder, const char *path) {
  bool isRename = number == SYS_renameat2;
  beginNameChange(folder, path);
  long result = callAt(GATE, number, &words->number);
  endNameChange(result == 0, words[0].number, isRename ? words[1].pointer : NULL);
  /* A read-only mount refuses before it looks whether the name exists. */
  bool isRemoval = number == SYS_unlinkat;
  if (result == -EROFS && isRemoval && sys(SYS_newfstatat, folder, path, &(struct stat){ 0 }, AT_SYMLINK_NOFOLLOW) != 0) return -ENOENT;
  if (result == -EROFS) refuseWrite(path);
  if (result != 0) return result;
  if (!isRemoval) markChanged(folder, path, number == SYS_mkdirat || number == SYS_symlinkat);
  markFolderOf(folder, path);
  countChange();
  return 0;
}

long doRename(int fromFolder, const char *from, int toFolder, const char *to, int flags) {
  if (flags & ~RENAME_NOREPLACE) return -EINVAL;
  if (isSameFile(fromFolder, from, toFolder, to)) return flags ? -EEXIST : 0;
  union word words[6] = { { fromFolder }, { (long)from }, { toFolder }, { (long)to }, { flags } };
  long result = changeName(SYS_renameat2, words, toFolder, to);
  if (result == 0) markFolderOf(fromFolder, from);
  return result;
}

/* A call that changes the mode or the owner. Without a path, `folder` is the descriptor of the file. */
long changeStatus(long number, union word *words, int folder, const char *path) {
  long result = callAt(GATE, number, &words->number);
  if (result == -EROFS) refuseWrite(path);
  if (result == 0) markChanged(folder, path, false);
  return result;
}

/* Repeats `flock` or `fcntl` with an operation that does not wait. Nothing tells of the release of a lock. */
long doLock(long number, int fd, int operation, void *argument) {
  for (int64_t pauseUs = FIRST_LOCK_RETRY_US;; pauseUs = pauseUs < LAST_LOCK_RETRY_US ? 2 * pauseUs : pauseUs) {
    long result = sys(number, fd, operation, argument);
    if (result != -EAGAIN && result != -EACCES) return result;
    struct wait wait = { .endUs = clockUs() + pauseUs, .restarts = true };
    do result = awaitChange(&wait);
    while (result == 0);
    if (endWait(&wait, result) != -ETIMEDOUT) return result;
  }
}

/* Calls that take a path. The host's files are mounted read-only, so the kernel says when a program tries to change one. */
#include "library.h"

/* The harness makes the files in this folder when a program first opens them. */
#define DERIVED OWN "/derived/"

static const char *const STANDARD_OUTPUTS[] = {
  "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1", "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2",
};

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
  refuse("writes to %s%s%s, a real file outside of its simulated disk in $TMPDIR", folder, *folder ? "/" : "",
         path ? path : "a descriptor");
}

/* The record has the path of the file, and that of the program. */
static void askFor(const char *path) {
  static char paths[2 * PATH_MAX];
  size_t size = snprintf(paths, PATH_MAX, "%s", path) + 1;
  long more = size > PATH_MAX ? -1 : sys(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", paths + size, PATH_MAX);
  if (more < 0) return;
  askHarness(NEED, 0, 0, paths, size + more);
}

/* Opening the log again would empty it, and would write over the lines of other processes. Returns -1 for other paths. */
static int outputAt(const char *path) {
  for (size_t at = 0; at < COUNT(STANDARD_OUTPUTS); at++) {
    if (!strcmp(path, STANDARD_OUTPUTS[at])) return at < COUNT(STANDARD_OUTPUTS) / 2 ? 1 : 2;
  }
  return strcmp(path, OWN "/output") ? -1 : LOG_FD;
}

/* The path that the program has given may have been a symbolic link to a missing file. */
static void logCreation(int fd) {
  static char path[PATH_MAX];
  struct nameEdit edit;
  readPathOf(fd, path);
  beginEdit(&edit, AT_FDCWD, path, false);
  edit.after = edit.before;
  edit.before = (struct stat){ 0 };
  logEdits(&edit, 1, true);
}

static long openInRun(int folder, const char *path, int flags, int mode) {
  struct stat file;
  const char *inRun = pathInRun(path);
  bool isNew = sys(SYS_newfstatat, folder, inRun, &file, 0) != 0;
  if (isNew && !strncmp(path, DERIVED, strlen(DERIVED))) askFor(path + strlen(DERIVED) - 1);
  if (!isNew && !(flags & O_PATH)) checkSpecialFile(&file, path);
  /* The undo log needs the bytes that O_TRUNC removes. O_DIRECT promises no durability, and older disks in memory refuse it. */
  long fd = sys(SYS_openat, folder, inRun, flags & ~(O_TRUNC | O_DIRECT), mode);
  if (fd < 0 || flags & O_PATH) return fd;
  if ((flags & O_TMPFILE) == O_TMPFILE && sys(SYS_fstat, fd, &file) == 0) markChanged(&file, OF_BIRTH);
  isNew = isNew && flags & O_CREAT;
  if (isNew) logCreation(fd);
  long result = isNew || flags & O_TRUNC ? emptyOpened(fd) : 0;
  if (result != 0) sys(SYS_close, fd);
  return result == 0 ? fd : result;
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
  if (isBelowUnlisted(path)) {
    askFor(path);
    return -ENOENT;
  }
  long fd = openInRun(folder, path, flags, mode);
  if (fd == -EROFS) refuseWrite(path);
  return fd;
}

/* A call that creates or removes the name `path`. */
long changeName(long number, union word *words, int folder, const char *path) {
  bool isRemoval = number == SYS_unlinkat;
  struct nameEdit edit;
  beginEdit(&edit, folder, path, isRemoval);
  long result = callAt(GATE, number, &words->number);
  if (result != 0) cancelEdit(&edit);
  /* A read-only mount refuses before it looks whether the name exists. */
  if (result == -EROFS && isRemoval && edit.before.st_ino == 0) return -ENOENT;
  if (result == -EROFS) refuseWrite(path);
  if (result != 0) return result;
  if (!isRemoval) sys(SYS_newfstatat, folder, path, &edit.after, AT_SYMLINK_NOFOLLOW);
  logEdits(&edit, 1, !isRemoval && number != SYS_linkat);
  countChange();
  return 0;
}

long doRename(int fromFolder, const char *from, int toFolder, const char *to, int flags) {
  if (isSameFile(fromFolder, from, toFolder, to)) return sys(SYS_renameat2, fromFolder, from, toFolder, to, flags);
  struct nameEdit edits[2];
  beginEdit(&edits[0], fromFolder, from, false);
  beginEdit(&edits[1], toFolder, to, flags == 0);
  long result = sys(SYS_renameat2, fromFolder, from, toFolder, to, flags);
  if (result != 0) cancelEdit(&edits[1]);
  if (result == -EROFS) refuseWrite(to);
  if (result != 0) return result;
  if (flags & RENAME_EXCHANGE) edits[0].after = edits[1].before;
  edits[1].after = edits[0].before;
  logEdits(edits, 2, false);
  countChange();
  return 0;
}

/* A call that changes the mode or the owner. Without a path, `folder` is the descriptor of the file. */
long changeStatus(long number, union word *words, int folder, const char *path, int flags) {
  struct stat file;
  long result = callAt(GATE, number, &words->number);
  if (result == -EROFS) refuseWrite(path);
  if (result == 0 && sys(SYS_newfstatat, folder, path ?: "", &file, flags | AT_EMPTY_PATH) == 0) markChanged(&file, OF_STATUS);
  return result;
}

/*
 * Logs the creations, renames and removals that are not durable yet, so that name-undo.ts can undo the last of them at a power loss.
 * As in ext4, any flush makes all of them durable. Without the file JOURNAL, each is durable at once.
 */
#include "library.h"

/* Each entry is three strings: the path, the earlier path of a renamed file, and where the file that had the path is kept. */
#define JOURNAL OWN "/names"
#define REMOVED OWN "/removed/"
/* A full journal is written out. */
enum { MOST_CHANGES = 4096 };

static void pathOfRemoved(char *path, int index) {
  sprintf(path, REMOVED "%d", index);
}

void flushNames(void) {
  if (shared->nameChanges == 0) return;
  char path[64];
  for (int index = 0; index < shared->nameChanges; index++) {
    pathOfRemoved(path, index);
    sys(SYS_unlinkat, AT_FDCWD, path, 0);
  }
  shared->nameChanges = 0;
  sys(SYS_truncate, JOURNAL, 0);
}

/* Returns false for a path outside of the disk, or in /tmp. */
static bool resolve(char *whole, int folder, const char *path) {
  char link[32] = "/proc/self/cwd";
  if (folder != AT_FDCWD) sprintf(link, "/proc/self/fd/%d", folder);
  long size = path[0] == '/' ? 0 : sys(SYS_readlinkat, AT_FDCWD, link, whole, PATH_MAX - 1);
  if (size < 0) return false;
  snprintf(whole + size, PATH_MAX - size, "%s%s", size > 0 ? "/" : "", path);
  return !strncmp(whole, HOME "/", strlen(HOME "/")) && strncmp(whole, OWN, strlen(OWN));
}

/* The journal keeps a link to a removed file. This bit says that the program must not count that link. */
bool isRemoved(const struct stat *file) {
  return isOnDisk(file) && file->st_mode & S_ISVTX;
}

static struct {
  bool isLogged;
  bool isUndoable;
  char path[PATH_MAX];
  char removed[64];
  mode_t mode;
} pending;

/* Call it before the name changes, and `endNameChange` afterwards. */
void beginNameChange(int folder, const char *path) {
  pending.isLogged = path && sys(SYS_faccessat, AT_FDCWD, JOURNAL, F_OK) == 0 && resolve(pending.path, folder, path);
  pending.isUndoable = true;
  pending.removed[0] = 0;
  if (shared->nameChanges == MOST_CHANGES) flushNames();
  struct stat old;
  if (!pending.isLogged || sys(SYS_newfstatat, folder, path, &old, AT_SYMLINK_NOFOLLOW) != 0) return;
  pending.isUndoable = S_ISREG(old.st_mode) && old.st_nlink == 1;
  if (!pending.isUndoable) return;
  pending.mode = old.st_mode;
  pathOfRemoved(pending.removed, shared->nameChanges);
  sys(SYS_unlinkat, AT_FDCWD, pending.removed, 0);
  pending.isUndoable = sys(SYS_linkat, folder, path, AT_FDCWD, pending.removed, 0) == 0;
}

/* `from` is the earlier name of a renamed file, or NULL. A change that cannot be undone makes all changes so far durable. */
void endNameChange(bool hasChanged, int fromFolder, const char *from) {
  static char earlier[PATH_MAX];
  if (!pending.isLogged) return;
  earlier[0] = 0;
  bool isUndoable = pending.isUndoable && (!from || resolve(earlier, fromFolder, from));
  if (pending.removed[0] && !(hasChanged && isUndoable)) sys(SYS_unlinkat, AT_FDCWD, pending.removed, 0);
  if (!hasChanged) return;
  if (!isUndoable) return flushNames();
  if (pending.removed[0]) sys(SYS_fchmodat, AT_FDCWD, pending.removed, pending.mode | S_ISVTX);
  struct iovec parts[] = {
    { pending.path, strlen(pending.path) + 1 },
    { earlier, strlen(earlier) + 1 },
    { pending.removed, strlen(pending.removed) + 1 },
  };
  long journal = sys(SYS_openat, AT_FDCWD, JOURNAL, O_WRONLY | O_APPEND | O_CLOEXEC);
  if (sys(SYS_writev, journal, parts, COUNT(parts)) < 0) refuse("has no memory or descriptor left for its disk");
  sys(SYS_close, journal);
  shared->nameChanges++;
}

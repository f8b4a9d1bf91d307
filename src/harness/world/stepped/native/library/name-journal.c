/*
 * Logs the creations, renames and removals of files, and the flushes that follow them. name-undo.ts decides from this log which names
 * survive a power loss. An entry is two strings: a letter with numbers, and a name.
 */
#include "library.h"

#define JOURNAL OWN "/names"
/* A file that has lost its last name gets one in here, because the removal may be undone. */
#define KEPT OWN "/kept/"
/* A full journal is written out. */
enum { MOST_JOURNAL_BYTES = 1 << 20, MOST_KEPT_BYTES = 256 << 20 };

static void pathOfKept(char *path, ino_t inode) {
  sprintf(path, KEPT "%lu", (unsigned long)inode);
}

/* The program must not count the journal's link. */
bool isRemoved(const struct stat *file) {
  char path[64];
  if (shared->keptBytes == 0 || !isOnDisk(file) || file->st_nlink != 1) return false;
  pathOfKept(path, file->st_ino);
  return sys(SYS_faccessat, AT_FDCWD, path, F_OK) == 0;
}

/* Call it before the name changes. If the path is wrong, that change will fail. */
void beginEdit(struct nameEdit *edit, int folder, const char *path, bool mayRemove) {
  static char parent[PATH_MAX];
  *edit = (struct nameEdit){ 0 };
  size_t size = path ? strnlen(path, PATH_MAX) : 0;
  if (size == 0 || size == PATH_MAX) return;
  strcpy(parent, path);
  while (size > 1 && parent[size - 1] == '/') parent[--size] = 0;
  char *slash = strrchr(parent, '/');
  char *name = slash ? slash + 1 : parent;
  if (strlen(name) > NAME_MAX) return;
  strcpy(edit->name, name);
  sys(SYS_newfstatat, folder, parent, &edit->before, AT_SYMLINK_NOFOLLOW);
  *name = 0;
  sys(SYS_newfstatat, folder, slash ? parent : ".", &edit->folder, 0);
  if (!mayRemove || edit->before.st_nlink != 1 || edit->before.st_dev != shared->disk) return;
  char kept[64];
  pathOfKept(kept, edit->before.st_ino);
  /* This fails in /tmp and /run, which are other mounts. A power loss does not change them. */
  edit->isKept = sys(SYS_linkat, folder, path, AT_FDCWD, kept, 0) == 0;
}

void cancelEdit(const struct nameEdit *edit) {
  char kept[64];
  pathOfKept(kept, edit->before.st_ino);
  if (edit->isKept) sys(SYS_unlinkat, AT_FDCWD, kept, 0);
}

/* `keptBytes` is the size of the files that this entry keeps. */
static void append(const char *entry, size_t size, int64_t keptBytes) {
  long journal = sys(SYS_openat, AT_FDCWD, JOURNAL, O_WRONLY | O_APPEND | O_CLOEXEC);
  long earlierBytes = sys(SYS_lseek, journal, 0, SEEK_END);
  if (sys(SYS_write, journal, entry, size) != (long)size) refuse("has no memory or descriptor left for its disk");
  sys(SYS_close, journal);
  shared->keptBytes = (earlierBytes > 0 ? shared->keptBytes : 0) + keptBytes;
  bool isFull = earlierBytes > MOST_JOURNAL_BYTES || shared->keptBytes > MOST_KEPT_BYTES;
  if (isFull) askHarness(DISK, NAMES_FULL, 0, NULL, 0);
}

/* The edits are one atomic change. A rename has two. */
void logEdits(const struct nameEdit *edits, int count, bool isCreation) {
  char entry[2 * (NAME_MAX + 128)];
  size_t size = 0;
  int64_t keptBytes = 0;
  if (edits->folder.st_dev != shared->disk) return;
  shared->changes++;
  for (const struct nameEdit *one = edits; one < edits + count; one++) {
    markChanged(&one->folder, OF_CONTENT);
    markChanged(&one->before, OF_STATUS);
    markChanged(&one->after, isCreation ? OF_BIRTH : OF_STATUS);
    if (one->isKept) keptBytes += 1 + 512 * one->before.st_blocks;
    size += 1 + sprintf(entry + size, "%c %lu %lu %lu %u %lu %u%c%s", isCreation ? 'c' : 'e', shared->changes, one->folder.st_ino,
                        one->before.st_ino, one->before.st_mode, one->after.st_ino, one->after.st_mode, 0, one->name);
  }
  append(entry, size, keptBytes);
}

/* The flush covers the changes up to the ticket. */
void logFlush(ino_t inode, bool isDataOnly, uint64_t ticket) {
  char entry[64];
  struct stat journal;
  if (sys(SYS_newfstatat, AT_FDCWD, JOURNAL, &journal, 0) != 0 || journal.st_size == 0) return;
  append(entry, 1 + sprintf(entry, "%c %lu %lu%c", isDataOnly ? 'd' : 'f', ticket, inode, 0), 0);
}

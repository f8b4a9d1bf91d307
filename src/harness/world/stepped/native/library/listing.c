/* Lists a directory in the order of the names, because the kernel's order depends on the file system and its history. */
#include "library.h"
#include <dirent.h>

enum { LISTING_BYTES = 8 << 20, SMALLEST_ENTRY_BYTES = 24 };

static char listing[LISTING_BYTES];
static struct dirent64 *entries[LISTING_BYTES / SMALLEST_ENTRY_BYTES];
/* By descriptor: the last name that the program has got. It may remove entries while it reads, so a position would not do. */
static struct cursor {
  bool isAtEnd;
  char name[NAME_MAX + 1];
} cursors[MOST_FILES];

static bool isUnlisted(int folder, const char *name) {
  if (!strcmp(name, ".umpire")) return isSameFile(folder, name, AT_FDCWD, OWN);
  for (const char *one = shared->unlisted; *one; one += strlen(one) + 1) {
    const char *slash = strrchr(one, '/');
    if (slash ? !strcmp(name, slash + 1) && isSameFile(folder, name, AT_FDCWD, one) : !strcmp(name, one)) return true;
  }
  return false;
}

/* The files in a folder with such a name do not exist in a run. */
bool isBelowUnlisted(const char *path) {
  for (const char *one = shared->unlisted; *one; one += strlen(one) + 1) {
    const char *found = one[0] == '/' ? NULL : strstr(path, one);
    if (found && found > path && found[-1] == '/' && found[strlen(one)] == '/') return true;
  }
  return false;
}

/* This is Shell's sort. `qsort` may allocate memory. */
static void sortEntries(long count) {
  for (long gap = count / 2; gap > 0; gap = gap == 2 ? 1 : gap * 5 / 11) {
    for (long next = gap; next < count; next++) {
      struct dirent64 *moved = entries[next];
      long at = next;
      for (; at >= gap && strcmp(entries[at - gap]->d_name, moved->d_name) > 0; at -= gap) entries[at] = entries[at - gap];
      entries[at] = moved;
    }
  }
}

/* Fills `entries` with those that come after a name. Returns their count. */
static long readEntries(int fd, const char *after) {
  sys(SYS_lseek, fd, 0, SEEK_SET);
  long size = 0;
  for (long more; (more = sys(SYS_getdents64, fd, listing + size, LISTING_BYTES - size)) != 0; size += more) {
    if (more == -EINVAL) refuse("lists a directory that is too large");
    if (more < 0) return more;
  }
  long count = 0;
  for (long at = 0; at < size;) {
    struct dirent64 *entry = (void *)(listing + at);
    if (strcmp(entry->d_name, after) > 0 && !isUnlisted(fd, entry->d_name)) entries[count++] = entry;
    at += entry->d_reclen;
  }
  return count;
}

long doGetdents(int fd, char *bytes, size_t room) {
  if (fd < 0 || fd >= MOST_FILES) return -EBADF;
  struct cursor *cursor = &cursors[fd];
  if (sys(SYS_lseek, fd, 0, SEEK_CUR) <= 0) *cursor = (struct cursor){ 0 };
  long count = cursor->isAtEnd ? 0 : readEntries(fd, cursor->name);
  if (count <= 0) return count;
  sortEntries(count);
  size_t size = 0;
  long at = 0;
  for (; at < count && size + entries[at]->d_reclen <= room; at++) {
    memcpy(bytes + size, entries[at], entries[at]->d_reclen);
    size += entries[at]->d_reclen;
  }
  if (at == 0) return -EINVAL;
  strcpy(cursor->name, entries[at - 1]->d_name);
  cursor->isAtEnd = at == count;
  return size;
}

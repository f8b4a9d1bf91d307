/* Finds the file behind an address of the program. */
#include "library.h"
#include <sys/sysmacros.h>

/* A line of /proc/self/maps begins with `START-END rw-s OFFSET MAJOR:MINOR INODE`. */
static struct mapping parse(char *text) {
  struct mapping found = { .start = strtoul(text, &text, 16) };
  found.end = strtoul(text + 1, &text, 16);
  found.isShared = text[4] == 's';
  strtoul(text + 5, &text, 16);
  unsigned major = strtoul(text, &text, 16);
  found.device = makedev(major, strtoul(text + 1, &text, 16));
  found.inode = strtoul(text, NULL, 10);
  return found;
}

/* The address must be mapped. */
struct mapping mappingAt(uintptr_t address) {
  static char bytes[1 << 16];
  char line[128];
  size_t length = 0;
  int fd = sys(SYS_openat, AT_FDCWD, "/proc/self/maps", O_RDONLY | O_CLOEXEC);
  for (long size; (size = sys(SYS_read, fd, bytes, sizeof bytes)) > 0;) {
    for (long at = 0; at < size; at++) {
      if (length < sizeof line - 1) line[length++] = bytes[at];
      if (bytes[at] != '\n') continue;
      line[length] = 0;
      length = 0;
      struct mapping found = parse(line);
      if (address < found.start || address >= found.end) continue;
      sys(SYS_close, fd);
      return found;
    }
  }
  refuse("has no descriptor left to read its mappings");
}

/* Keeps a program away from the host's processes, devices, pipes and settings. sandbox.c has covered /proc and /sys already. */
#include "library.h"
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

/* These would differ in a replay. The harness has written fixed ones below OWN/root, and the others do not exist. */
static const char *const OF_HOST[] = {
  "/var/lib/libuuid/", "/etc/hosts",       "/etc/host.conf",     "/etc/hostname",
  "/etc/gai.conf",     "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/machine-id",
};
/* The authorities of the host, and those of the outside host names if the run has some. libcurl reads no variable. */
#define SYSTEM_BUNDLE "/etc/ssl/certs/ca-certificates.crt"
#define OWN_BUNDLE OWN "/trusted/bundle.pem"
/* The real entries that a process may read about itself. */
static const char *const OF_PROCESS[] = { "/exe", "/cwd", "/fd", "/maps", "/cmdline", "/environ" };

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
  if (startsWithAny(path, OF_HOST, COUNT(OF_HOST))) {
    snprintf(replaced, sizeof replaced, OWN "/root%s", path);
    return replaced;
  }
  if (!strcmp(path, SYSTEM_BUNDLE) && sys(SYS_faccessat, AT_FDCWD, OWN_BUNDLE, F_OK) == 0) return OWN_BUNDLE;
  if (!startsWith(path, "/proc/")) return path;
  const char *name = path + strlen("/proc/");
  const char *rest = name + strcspn(name, "/");
  int pid = name + strspn(name, "0123456789") == rest ? atoi(name) : 0;
  if (startsWith(name, "self") && rest == name + strlen("self")) pid = ME->pid;
  if (pid <= 0 || sys(SYS_kill, pid, 0) != 0) return path;
  /* All living processes have the same figures. */
  bool isReal = pid == ME->pid && startsWithAny(rest, OF_PROCESS, COUNT(OF_PROCESS));
  snprintf(replaced, sizeof replaced, "%s%s", isReal ? "/proc/self" : OWN "/root/process", rest);
  return replaced;
}

void pathOfDescriptor(char *path, int fd) {
  sprintf(path, "/proc/self/fd/%d", fd);
}

/* Finds the present path of an open file, and returns its length. `path` has room for PATH_MAX bytes. */
long readPathOf(int fd, char *path) {
  char link[32];
  pathOfDescriptor(link, fd);
  long size = sys(SYS_readlinkat, AT_FDCWD, link, path, PATH_MAX - 1);
  if (size < 0) refuse("uses a file whose path is too long");
  path[size] = 0;
  return size;
}

/* All mounts of the host are read-only, and none of the machine is. */
bool isOfHost(int fd) {
  struct statfs mount;
  return sys(SYS_fstatfs, fd, &mount) == 0 && mount.f_flags & ST_RDONLY;
}

/* A read-only mount protects neither devices nor named pipes. Call it before the file is opened, because that has effects already. */
void checkSpecialFile(const struct stat *file, const char *path) {
  enum { MEMORY = 1, NUL = 3, ZERO = 5, FULL = 7, URANDOM = 9 };
  unsigned number = minor(file->st_rdev);
  bool isPlain = major(file->st_rdev) == MEMORY && (number == NUL || number == ZERO || (number >= FULL && number <= URANDOM));
  if (S_ISBLK(file->st_mode) || (S_ISCHR(file->st_mode) && !isPlain)) refuse("opens the device %s", path);
  if (S_ISFIFO(file->st_mode) && file->st_dev != shared->pipes) refuse("opens %s, a named pipe of the host", path);
}

long doReadlink(int folder, const char *path, char *target, size_t room) {
  if (!path || strcmp(path, "/proc/self") || room == 0) return sys(SYS_readlinkat, folder, pathInRun(path), target, room);
  char pid[16];
  size_t size = sprintf(pid, "%d", ME->pid);
  if (size > room) size = room;
  memcpy(target, pid, size);
  return size;
}

/* The host's files do not change in a simulation. So an empty file or folder is watched instead. */
long doAddWatch(int instance, const char *path, uint32_t events) {
  struct stat file;
  long result = sys(SYS_newfstatat, AT_FDCWD, pathInRun(path), &file, 0);
  if (result != 0 || file.st_dev == shared->disk) return sys(SYS_inotify_add_watch, instance, pathInRun(path), events);
  char standIn[96];
  sprintf(standIn, OWN "/watched/%lu-%lu", file.st_dev, file.st_ino);
  if (S_ISDIR(file.st_mode)) sys(SYS_mkdirat, AT_FDCWD, standIn, 0700);
  else sys(SYS_mknodat, AT_FDCWD, standIn, S_IFREG | 0600, 0);
  return sys(SYS_inotify_add_watch, instance, standIn, events);
}

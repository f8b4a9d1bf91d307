/* Gives a machine namespaces of its own. Process ids and addresses repeat in there, and nothing can change the host. */
#include "scheduler.h"
#include <sched.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/resource.h>

enum { NOBODY = 65534, MOST_VISIBLE = 256, READ_ONLY = 1, RECURSIVE = 0x8000, CLONE_TREE = 1, FROM_DESCRIPTOR = 4 };
/* Older C libraries lack these numbers. They are the same on all processors. */
enum { OPEN_TREE = 428, MOVE_MOUNT = 429, MOUNT_SETATTR = 442 };

static bool writeLine(const char *path, const char *format, int outerId) {
  int fd = open(path, O_WRONLY);
  return dprintf(fd, format, NOBODY, outerId) > 0 && close(fd) == 0;
}

/* The user is not root, because some servers refuse to run as root. */
static void enterNamespaces(void) {
  int uid = geteuid();
  int gid = getegid();
  const char *lack = "needs user namespaces";
  require(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNET) == 0, lack);
  require(writeLine("/proc/self/setgroups", "deny", 0), lack);
  require(writeLine("/proc/self/uid_map", "%d %d 1", uid), lack);
  require(writeLine("/proc/self/gid_map", "%d %d 1", gid), lack);
  require(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0, lack);
}

static void bindFolder(const char *own, const char *place) {
  require(mkdir(own, 0700) == 0 && mount(own, place, NULL, MS_BIND, NULL) == 0, "cannot get its folders");
}

/* Covers /proc and /sys with folders in which the harness writes a few fixed files. The dynamic loader needs /proc/self/exe. */
static void hideHost(void) {
  const char *lack = "cannot get its folders";
  require(mkdir(HOST_PROC, 0700) == 0 && mount("/proc", HOST_PROC, NULL, MS_BIND | MS_REC, NULL) == 0, lack);
  bindFolder(OWN "/root/proc", "/proc");
  require(symlink(HOST_PROC "/self", "/proc/self") == 0, lack);
  if (access("/sys", F_OK) == 0) bindFolder(OWN "/root/sys", "/sys");
}

/*
 * The host's files are read-only. /tmp and /run are empty folders on the machine's disk, so the sockets of the host's daemons are out
 * of reach. `visible` names the entries of those two folders that the program needs.
 */
static void mountDisk(char **visible) {
  uint64_t attributes[4] = { READ_ONLY };
  require(syscall(MOUNT_SETATTR, AT_FDCWD, "/", RECURSIVE, attributes, sizeof attributes) == 0, "needs Linux 5.12 or newer");
  int trees[MOST_VISIBLE];
  int count = 0;
  for (; count < MOST_VISIBLE && visible[count]; count++) {
    trees[count] = syscall(OPEN_TREE, AT_FDCWD, visible[count], CLONE_TREE | RECURSIVE | O_CLOEXEC);
  }
  require(mount("umpire", HOME, "tmpfs", MS_NOATIME, "mode=700") == 0 && chdir(HOME) == 0, "needs user namespaces");
  const char *folders[] = { OWN, OWN "/undo", OWN "/kept", OWN "/mapped", OWN "/watched", OWN "/root" };
  for (size_t at = 0; at < COUNT(folders); at++) require(mkdir(folders[at], 0700) == 0, "cannot get its folders");
  require(mknod(OWN "/names", S_IFREG | 0600, 0) == 0, "cannot get its folders");
  hideHost();
  bindFolder(OWN "/tmp", "/tmp");
  if (access("/run", F_OK) == 0) bindFolder(OWN "/run", "/run");
  for (int at = 0; at < count; at++) {
    struct stat entry;
    if (fstat(trees[at], &entry) != 0) continue;
    if (S_ISDIR(entry.st_mode)) mkdir(visible[at], 0700);
    else mknod(visible[at], S_IFREG | 0600, 0);
    require(syscall(MOVE_MOUNT, trees[at], "", AT_FDCWD, visible[at], FROM_DESCRIPTOR) == 0, "cannot get its folders");
    close(trees[at]);
  }
}

/* Returns in the first process of the new namespaces. When that process exits, the kernel ends all others. */
void enterSandbox(char **visible) {
  enterNamespaces();
  mountDisk(visible);
  personality(ADDR_NO_RANDOMIZE);
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){ MOST_FILES, MOST_FILES });
  setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
  /* A much larger stack would move the dynamic loader, whose address is part of the filter in trap.c. */
  setrlimit(RLIMIT_STACK, &(struct rlimit){ 8 << 20, 64 << 20 });
  umask(022);
  int first = fork();
  require(first >= 0, "cannot be started");
  if (first > 0) _exit(waitpid(first, NULL, 0) < 0);
}

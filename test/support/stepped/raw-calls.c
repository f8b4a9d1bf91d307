/* The system calls that calls.py and the generated sequences do not make. The lines have to be the same on Linux and in the simulation. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static void show(const char *name, long result) {
  printf("%s %ld %s\n", name, result, result < 0 ? strerror(errno) : "");
}

#define CALL(name, ...) show(#name, syscall(SYS_##name, __VA_ARGS__))
#define VALUE(expression) show(#expression, expression)
/* The result depends on the kernel or on the user, but the call must not end the run. */
#define ANY(name, ...) show(#name, syscall(SYS_##name, __VA_ARGS__) >= -1)

static void files(void) {
  struct stat file;
  struct statx extended;
  char text[8] = "";
  struct iovec parts[] = { { "ab", 2 }, { "c", 1 } };
  struct iovec room = { text, sizeof text - 1 };
  CALL(mkdirat, AT_FDCWD, "folder", 0700);
  int folder = open("folder", O_RDONLY);
  CALL(dup3, openat(folder, "file", O_RDWR | O_CREAT, 0600), 50, O_CLOEXEC);
  CALL(dup3, 50, 50, 0);
  CALL(pwritev, 50, parts, 2, 1L, 0L);
  CALL(pwritev, 50, parts, 2, -1L, 0L);
  CALL(preadv, 50, &room, 1, 2L, 0L);
  CALL(readv, 50, &room, 1);
  CALL(symlinkat, "file", folder, "link");
  CALL(readlinkat, folder, "link", text, 2);
  CALL(linkat, folder, "link", folder, "second", AT_SYMLINK_FOLLOW);
  CALL(fchmodat, folder, "link", 0640);
  CALL(fchownat, folder, "link", -1, -1, AT_SYMLINK_NOFOLLOW);
  CALL(fchown, 50, -1, -1);
  CALL(faccessat, folder, "file", X_OK);
  CALL(statx, folder, "link", 0, STATX_BASIC_STATS, &extended);
  CALL(fstat, 50, &file);
  VALUE(extended.stx_mode + extended.stx_nlink + extended.stx_size);
  VALUE(extended.stx_mtime.tv_sec == file.st_mtime && extended.stx_ino == file.st_ino);
  CALL(fstatfs, 50, &(struct statfs){ 0 });
  CALL(fstatfs, 51, &(struct statfs){ 0 });
  ANY(setxattr, "folder/file", "user.a", "b", 1, 0);
  ANY(lsetxattr, "folder/file", "user.a", "b", 1, 0);
  ANY(fsetxattr, 50, "user.a", "b", 1, 0);
  ANY(copy_file_range, 50, NULL, 50, NULL, 0, 0);
#ifdef __x86_64__
  VALUE(syscall(SYS_creat, "made", 0600) > 0);
  CALL(open, "made", O_CREAT | O_EXCL, 0600);
  CALL(rename, "made", "moved");
  CALL(stat, "made", &file);
  CALL(lstat, "folder/link", &file);
  VALUE(S_ISLNK(file.st_mode));
  CALL(lchown, "folder/link", -1, -1);
#endif
}

static void waiting(void) {
  struct epoll_event event = { EPOLLOUT, { .u64 = 7 } };
  struct timespec brief = { 0, 1000 };
  int pair[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  int instance = epoll_create1(0);
  CALL(epoll_pwait, instance, &event, 1, 1, NULL, 8);
  CALL(epoll_pwait, instance, &event, 0, 1, NULL, 8);
  epoll_ctl(instance, EPOLL_CTL_ADD, pair[0], &event);
  CALL(epoll_pwait2, instance, &event, 1, &brief, NULL, 8);
  CALL(accept, pair[0], NULL, NULL);
  CALL(nanosleep, &brief, NULL);
  CALL(nanosleep, &(struct timespec){ 0, -1 }, NULL);
#ifdef __x86_64__
  struct timeval limit = { 0, 1000 };
  CALL(select, 0, NULL, NULL, NULL, &limit);
  VALUE(limit.tv_usec);
  CALL(select, 0, NULL, NULL, NULL, &(struct timeval){ -1, 0 });
  VALUE(syscall(SYS_time, NULL) > 0);
#endif
}

static void process(void) {
  char name[16];
  cpu_set_t processors;
  CALL(clock_gettime, CLOCK_BOOTTIME, &(struct timespec){ 0 });
  CALL(gettimeofday, &(struct timeval){ 0 }, NULL);
  CALL(tkill, gettid(), SIGURG);
  CALL(tkill, gettid(), 99);
  CALL(prctl, PR_SET_NAME, "named");
  CALL(prctl, PR_GET_NAME, name);
  VALUE(strlen(name));
  CALL(getrusage, RUSAGE_SELF, &(struct rusage){ 0 });
  CALL(getrusage, 9, &(struct rusage){ 0 });
  CALL(getcpu, &(int){ 0 }, NULL, NULL);
  CALL(setpriority, PRIO_PROCESS, 0, 19);
  sched_getaffinity(0, sizeof processors, &processors);
  CALL(sched_setaffinity, 0, sizeof processors, &processors);
  CALL(sched_setscheduler, 0, SCHED_BATCH, &(struct sched_param){ 0 });
  ANY(getgroups, 0, NULL);
  ANY(setgroups, 0, NULL);
}

static void timerFiles(void) {
  unsigned long count = 0;
  struct epoll_event event = { .events = EPOLLIN };
  struct itimerspec state;
  struct itimerspec soon = { .it_value = { 0, 2000000 } };
  struct itimerspec late = { .it_value = { 100, 0 } };
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  int instance = epoll_create1(0);
  epoll_ctl(instance, EPOLL_CTL_ADD, timer, &event);
  VALUE(epoll_wait(instance, &event, 1, 1));
  VALUE(timerfd_settime(timer, 0, &soon, NULL));
  VALUE(epoll_wait(instance, &event, 1, -1));
  VALUE(timerfd_settime(timer, 0, &late, NULL));
  VALUE(epoll_wait(instance, &event, 1, 1));
  VALUE(timerfd_gettime(timer, &state));
  VALUE(state.it_value.tv_sec > 50);
  VALUE(timerfd_settime(timer, TFD_TIMER_ABSTIME, &soon, NULL));
  VALUE(read(timer, &count, sizeof count));
  VALUE(count);
  soon.it_interval = soon.it_value;
  VALUE(timerfd_settime(timer, 0, &soon, NULL));
  usleep(10000);
  VALUE(read(timer, &count, sizeof count));
  VALUE(count >= 5);
  VALUE(read(timer, &count, sizeof count));
  close(timer);
  VALUE(epoll_wait(instance, &event, 1, 5));
  VALUE(timerfd_settime(timer, 0, &soon, NULL));
  VALUE(timerfd_settime(instance, 0, &soon, NULL));
}

static void interfaces(void) {
  struct ifaddrs *list;
  VALUE(getifaddrs(&list));
  VALUE(strcmp(list->ifa_name, "lo"));
  freeifaddrs(list);
}

int main(void) {
  files();
  waiting();
  process();
  timerFiles();
  interfaces();
}

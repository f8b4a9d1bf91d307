/*
 * What the files of the preloaded library share. The library plays the kernel: trap.c turns a system call into the signal SIGSYS, and
 * calls.c chooses the function that performs it. Those functions return a result or a negative error number. They run with all signals
 * blocked, so they must make their own system calls with `sys`, and must not call `malloc` or `memcmp`.
 */
#include "../shared.h"
#include "processor.h"
#include <dlfcn.h>
#include <limits.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>

/* Marks a function of the C library that is replaced. */
#define REPLACES __attribute__((visibility("default")))
/* The function that the program would have called without this library. */
#define NEXT(name)                                  \
  ({                                                \
    static typeof(name) *next;                      \
    next ? next : (next = dlsym(RTLD_NEXT, #name)); \
  })

/* The filter lets through the system calls from this page. It has the same address in all processes. */
#define GATE 0x6f00000000UL
#define CLONE_GATE (GATE + CLONE_GATE_OFFSET)
#define sys(number, ...) callAt(GATE, number, (const long[6]){ AS_WORDS(__VA_ARGS__, 0, 0, 0, 0, 0, 0) })
#define AS_WORDS(a, b, c, d, e, f, ...) (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f)

/* Code that runs as part of the program enters the library with these system calls, which Linux does not have. */
enum { CALL_SLEEP = 5000, CALL_INTERRUPT, CALL_REFUSE, CALL_UNKNOWN_NAME };
/* Results that the program never sees: the call is made again after a signal handler, or trap.c leaves the registers alone. */
enum { RESTART = -512, REDIRECTED = -513 };

#define SIGNAL_BIT(number) (1UL << ((number)-1))
/* The library handles these two. If they were blocked, they would kill the process. */
#define BLOCKABLE (~SIGNAL_BIT(SIGSYS) & ~SIGNAL_BIT(SIGSEGV))
#define ME (&shared->slots[shared->running])

union word {
  long number;
  void *pointer;
};

/* trap.c. `trapped` has the registers and the signal mask with which the running thread continues. */
extern ucontext_t *trapped;
#define PROGRAM_MASK (*(uint64_t *)&trapped->uc_sigmask)
extern const char *loaderPath;
void installHandler(int number, void *handler, unsigned long flags, uint64_t mask);

/* flags.c */
void checkFlags(long number, const union word *words);

/* call-log.c */
void logCall(long number, const union word *words, long result);

/* calls.c */
long perform(long number, union word *words);
static inline bool isOwnFd(int fd) {
  return fd >= SHARED_FD && fd <= LAST_OWN_FD;
}

/* turns.c. A wait is a loop around `awaitChange`, because the turn may come back early. `endWait` follows if the thread has waited. */
struct wait {
  int64_t endUs;
  /* If it is not 0, the caller has to look again at this time. */
  int64_t lookUs;
  /* Replaces the signal mask during the wait. */
  const uint64_t *mask;
  /* The call is made again after a handler with SA_RESTART. */
  bool restarts;
  bool hasWaited;
};
void awaitTurn(int slot);
void giveTurnBack(void);
void park(int64_t wakeUs);
long awaitChange(struct wait *wait);
long endWait(const struct wait *wait, long result);
void sleepFor(int64_t us);
void askHarness(enum kind kind, int id, double value, const void *bytes, size_t size);
_Noreturn void halt(void);
_Noreturn void refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* preemption.c */
int64_t randomMagnitude(int64_t least, int doublings);
void beginProcess(void);
void beginServing(bool isAccepting);
void chooseInterruption(void);
void findMutexFunctions(void);
void countAllocation(size_t size);
void countCall(bool isOfFile);
long interrupt(void);
void lagIfInterrupted(int64_t waitBeganUs);

/* heap.c. Blocks of LARGE_BYTES or more may be hash tables, whose growth depends on addresses. So they are not counted. */
enum { LARGE_BYTES = 256 };
void useOwnHeap(void);
void pauseHeap(bool isPaused);
void beginFreshHeap(void);

/* clock.c */
int64_t clockUs(void);
void tick(void);
int64_t usOf(const struct timespec *time);
struct timespec timespecOf(int64_t us);
int64_t readClock(int clock);
int64_t endAfter(const struct timespec *length);
int64_t endAt(int clock, const struct timespec *time);
long doClockGettime(int clock, struct timespec *time);
long doGettimeofday(struct timeval *time, struct timezone *zone);
long doTime(time_t *result);
long doSleep(int clock, int flags, const struct timespec *time, struct timespec *left);
void useProcessor(int64_t us);
bool isValidTime(const struct timespec *time);
struct timespec timeUntil(int64_t endUs);
void replaceKernelClock(void);

/* timers.c */
long doSetitimer(int which, const struct itimerval *given, struct itimerval *before);
long doAlarm(unsigned seconds);
long doTimerCreate(int clock, const struct sigevent *event, int *id);
long doTimerSettime(int id, int flags, const struct itimerspec *given, struct itimerspec *before);
long doTimerDelete(int id);
struct itimerspec stateOfTimer(int64_t dueUs, int64_t intervalUs);
int64_t dueUsOfTimer(int clock, int flags, const struct timespec *time);

/* timer-files.c */
long doTimerfdCreate(int clock, int flags);
long doTimerfdSettime(int fd, int flags, const struct itimerspec *given, struct itimerspec *before);
int64_t setOffTimerFiles(void);
bool hasTimerFiles(void);
void countExpirations(int fd, const struct iovec *parts);

/* futex.c */
long wakeFutex(const void *address, int most, bool isPrivate);
long doFutex(const int *address, int operation, int value, const struct timespec *time);

/* signals.c */
struct kernelAction {
  void *handler;
  unsigned long flags;
  void *restorer;
  uint64_t mask;
};
long takeSignal(const struct wait *wait);
long doSigaction(int number, const struct kernelAction *action, struct kernelAction *before);
long doSigprocmask(int how, const uint64_t *given, uint64_t *before);
long doSigsuspend(const uint64_t *mask);
long doSigtimedwait(const uint64_t *wanted, siginfo_t *info, const struct timespec *limit);
long doKill(int pid, int number);
long doTgkill(int pid, int tid, int number);

/* counter.c */
void replaceCounter(void);
void trapCounter(bool isTrapped);
long setFaultAction(const struct kernelAction *action, struct kernelAction *before);

/* processes.c */
long doClone(unsigned long flags, const void *joined);
void finishClone(ucontext_t *context);
void finishExec(void);
long doExit(int code);
long doWait(long number, union word *words, int optionsAt);

/* exec.c */
long doExecve(const char *path, char *const *arguments, char *const *environment);

/* polling.c */
long doPoll(struct pollfd *fds, nfds_t count, int64_t endUs, const uint64_t *mask);
long doSelect(int count, fd_set *reads, fd_set *writes, fd_set *errors, int64_t endUs, const uint64_t *mask);
long doEpollCtl(int instance, int operation, int fd, struct epoll_event *wanted);
long doEpollWait(int instance, struct epoll_event *events, int most, int64_t endUs, const uint64_t *mask);
bool isReady(int fd, int events);
long awaitReady(int fd, int events);

/* transfer.c */
size_t sizeOf(const struct iovec *parts, size_t count);
long doRead(int fd, const struct iovec *parts, int count);
long doPread(int fd, const struct iovec *parts, int count, off_t offset);
long doWrite(int fd, const struct iovec *parts, int count, off_t offset);
long doPreadv2(int fd, const struct iovec *parts, int count, off_t offset);
long doPwritev2(int fd, const struct iovec *parts, int count, off_t offset, int options);
long doRecvmsg(int fd, struct msghdr *message, int flags);
long doRecvfrom(int fd, struct iovec part, int flags, void *from, socklen_t *fromSize);
long doSendmsg(int fd, const struct msghdr *message, int flags);
long doSendfile(int to, int from, off_t *offset, size_t size);

/* sockets.c */
struct socket *socketOf(int fd);
void refuseHostSocket(const struct sockaddr *address, socklen_t size);
long takeError(int fd, long otherwise);
bool isOpen(int id);
bool isWildcard(const struct in6_addr *address);
long doShutdown(int fd, int how);
long doSocket(int family, int type, int protocol);
long doBind(int fd, const struct sockaddr *address, socklen_t size);
long doListen(int fd, int backlog);
long doConnect(int fd, const struct sockaddr *address, socklen_t size);
long doAccept(int fd, struct sockaddr *address, socklen_t *size, int flags);
long doGetName(long number, int fd, struct sockaddr *address, socklen_t *size);

/* ports.c */
bool isChosenPort(int port);
bool isPortTaken(const struct socket *socket, struct endpoint wanted);
void noteChosenPort(const struct socket *socket);

/* socket-options.c */
void reportTimers(const struct socket *socket);
int64_t endOfTransfer(int fd, int name);
long doSetsockopt(int fd, int level, int name, const void *value, socklen_t size);
long doGetsockopt(int fd, int level, int name, void *value, socklen_t *size);

/* paths.c */
const char *pathInRun(const char *path);
void pathOfDescriptor(char *path, int fd);
long readPathOf(int fd, char *path);
bool isOfHost(int fd);
void checkSpecialFile(const struct stat *file, const char *path);
long doReadlink(int folder, const char *path, char *target, size_t room);
long doAddWatch(int instance, const char *path, uint32_t events);

/* files.c */
bool isSameFile(int folder, const char *path, int otherFolder, const char *otherPath);
_Noreturn void refuseWrite(const char *path);
long doOpen(int folder, const char *path, int flags, int mode);
long changeName(long number, union word *words, int folder, const char *path);
long doRename(int fromFolder, const char *from, int toFolder, const char *to, int flags);
long changeStatus(long number, union word *words, int folder, const char *path, int flags);

/* locks.c */
long doFlock(int fd, int operation);
long doRecordLock(int fd, int operation, struct flock *lock);

/* file-times.c */
enum change { OF_STATUS, OF_CONTENT, OF_BIRTH };
void markChanged(const struct stat *file, enum change change);
long doStat(int folder, const char *path, struct stat *file, int flags);
long doStatx(int folder, const char *path, int flags, unsigned wanted, struct statx *file);
long doUtimens(int folder, const char *path, const struct timespec *times, int flags);

/* listing.c */
bool isBelowUnlisted(const char *path);
long doGetdents(int fd, char *bytes, size_t room);

/* disk.c */
bool isOnDisk(const struct stat *file);
void countChange(void);
long doFsync(int fd, bool isDataOnly);
extern bool seeksPersistentMemory;
long doMmap(union word *words);
long doMsync(uintptr_t address, size_t size, int flags);
long doFtruncate(int fd, off_t size);
long doTruncate(const char *path, off_t size);
long emptyOpened(int fd);
long doFallocate(int fd, int mode, off_t from, off_t size);
long writeToDisk(int fd, const struct stat *file, const struct iovec *parts, int count, off_t offset, int options);

/* mappings.c */
struct mapping {
  uintptr_t start;
  uintptr_t end;
  bool isShared;
  dev_t device;
  ino_t inode;
};
struct mapping mappingAt(uintptr_t address);

/* name-journal.c. A missing file has the inode 0. */
struct nameEdit {
  struct stat folder;
  char name[NAME_MAX + 1];
  struct stat before;
  struct stat after;
  bool isKept;
};
void beginEdit(struct nameEdit *edit, int folder, const char *path, bool mayRemove);
void cancelEdit(const struct nameEdit *edit);
void logEdits(const struct nameEdit *edits, int count, bool isCreation);
void logFlush(ino_t inode, bool isDataOnly, uint64_t ticket);
bool isRemoved(const struct stat *file);

/* machine.c */
long doGetrandom(void *bytes, size_t size);
long doUname(void *names);
long doSysinfo(void *figures);
long doGetaffinity(size_t size, uint64_t *processors);
long doStatfs(long number, union word *words);

/* Signals. A thread without the turn blocks all of them, so a handler runs only when its thread has the turn. */
#include "library.h"

static const struct timespec AT_ONCE;
static const uint64_t IGNORED_BY_DEFAULT = SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT);
static const uint64_t STOPPING = SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP);

/* A call with a mask of its own runs the handlers before it returns. A signal must be pending. */
static void runHandlers(uint64_t mask) {
  ucontext_t *context = trapped;
  mask &= BLOCKABLE;
  sys(SYS_rt_sigsuspend, &mask, sizeof mask);
  trapped = context;
}

/* Returns -EINTR or RESTART if a pending signal interrupts the wait, and otherwise 0. */
long takeSignal(const struct wait *wait) {
  uint64_t pending = 0;
  sys(SYS_rt_sigpending, &pending, sizeof pending);
  pending &= ~(wait->mask ? *wait->mask : PROGRAM_MASK);
  for (; pending != 0; pending &= pending - 1) {
    uint64_t bit = pending & -pending;
    struct kernelAction action;
    sys(SYS_rt_sigaction, 1 + __builtin_ctzl(bit), NULL, &action, sizeof bit);
    if (action.handler == SIG_IGN || (action.handler == SIG_DFL && bit & IGNORED_BY_DEFAULT)) {
      /* It may be pending several times, for example for the thread and for the process. */
      while (sys(SYS_rt_sigtimedwait, &bit, NULL, &AT_ONCE, sizeof bit) > 0) continue;
      continue;
    }
    if (wait->mask) runHandlers(*wait->mask);
    return wait->restarts && action.flags & SA_RESTART ? RESTART : -EINTR;
  }
  return 0;
}

/* Shells and child processes reset all signals, so a change of SIGSYS is accepted and has no effect. */
long doSigaction(int number, const struct kernelAction *action, struct kernelAction *before) {
  if (number == SIGSYS) {
    if (before) *before = (struct kernelAction){ .handler = SIG_DFL };
    return 0;
  }
  if (number == SIGSEGV) return setFaultAction(action, before);
  struct kernelAction allowed;
  if (action) {
    allowed = *action;
    allowed.mask &= BLOCKABLE;
  }
  return sys(SYS_rt_sigaction, number, action ? &allowed : NULL, before, sizeof allowed.mask);
}

long doSigprocmask(int how, const uint64_t *given, uint64_t *before) {
  uint64_t old = PROGRAM_MASK;
  if (given && how == SIG_BLOCK) PROGRAM_MASK |= *given & BLOCKABLE;
  else if (given && how == SIG_UNBLOCK) PROGRAM_MASK &= ~*given;
  else if (given && how == SIG_SETMASK) PROGRAM_MASK = *given & BLOCKABLE;
  else if (given) return -EINVAL;
  if (before) *before = old;
  return 0;
}

/* Without a mask this is `pause`. */
long doSigsuspend(const uint64_t *mask) {
  struct wait wait = { .endUs = NEVER, .mask = mask };
  long result;
  do result = awaitChange(&wait);
  while (result == 0);
  return endWait(&wait, result);
}

long doSigtimedwait(const uint64_t *wanted, siginfo_t *info, const struct timespec *limit) {
  if (!isValidTime(limit)) return -EINVAL;
  struct wait wait = { .endUs = endAfter(limit) };
  for (;;) {
    long result = sys(SYS_rt_sigtimedwait, wanted, info, &AT_ONCE, sizeof *wanted);
    if (result == -EAGAIN) result = awaitChange(&wait);
    if (result == -ETIMEDOUT) tick();
    if (result != 0) return endWait(&wait, result == -ETIMEDOUT ? -EAGAIN : result);
  }
}

static void refuseStop(int number) {
  if (number > 0 && number <= 64 && SIGNAL_BIT(number) & STOPPING) refuse("stops a process with a signal");
}

static bool isTarget(int given, int pid) {
  if (given > 0) return pid == given;
  if (given == -1) return pid != ME->pid;
  return sys(SYS_getpgid, pid) == (given == 0 ? sys(SYS_getpgid, 0) : -given);
}

/* A process dies of SIGKILL without a turn, so the sender waits for that. */
static void awaitDeath(int pid) {
  struct pollfd end = { sys(SYS_pidfd_open, pid, 0), POLLIN, 0 };
  if (end.fd < 0) return;
  sys(SYS_ppoll, &end, 1, NULL, NULL);
  sys(SYS_close, end.fd);
  /* This call takes the kernel's lock of the process list, so the parent has its SIGCHLD afterwards. */
  sys(SYS_waitid, P_ALL, 0, &(siginfo_t){ 0 }, WEXITED | WNOHANG | WNOWAIT);
}

long doKill(int pid, int number) {
  refuseStop(number);
  if (number == 0) return sys(SYS_kill, pid, number);
  /* The sender may be a target too, so the scheduler has to know of the others first. */
  EACH_SLOT(one) {
    if (one->pid == 0 || one->tid != one->pid || one->pid == ME->pid || !isTarget(pid, one->pid)) continue;
    noteSignal(one->pid);
    if (number != SIGKILL) continue;
    sys(SYS_kill, one->pid, SIGKILL);
    awaitDeath(one->pid);
  }
  long result = sys(SYS_kill, pid, number);
  if (result == 0 && isTarget(pid, ME->pid)) {
    noteSignal(ME->pid);
    if (ME->tid != ME->pid) sleepFor(1);
  }
  return result;
}

long doTgkill(int pid, int tid, int number) {
  refuseStop(number);
  if (number == SIGKILL) return doKill(pid, number);
  EACH_SLOT(one) one->isDue |= number != 0 && one->tid == tid;
  return sys(SYS_tgkill, pid, tid, number);
}

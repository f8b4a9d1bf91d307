/* The start and the end of threads and processes. */
#include "library.h"
#include <sched.h>
#include <sys/resource.h>

static struct slot *addSlot(void) {
  struct slot *added = shared->slots;
  while (added < shared->slots + shared->slotCount && added->pid != 0) added++;
  if (added == shared->slots + SLOTS) refuse("starts too many threads and processes");
  if (added == shared->slots + shared->slotCount) shared->slotCount++;
  return added;
}

/*
 * A new thread needs the registers of the program, so `clone` cannot be called in a signal handler. Instead the program continues at
 * CLONE_GATE. That makes the call, and then brings both the parent and the child to `finishClone`.
 */
long doClone(unsigned long flags, const void *joined) {
  struct slot *child = addSlot();
  ME->resumeAt = PROGRAM_COUNTER(trapped);
  ME->mask = PROGRAM_MASK;
  ME->isInVfork = flags & CLONE_VFORK;
  *child = (struct slot){
    .parent = flags & CLONE_THREAD ? ME->parent : ME->pid,
    .isDue = true,
    .borrowsMemory = flags & CLONE_VM && !(flags & CLONE_THREAD),
    .wakeUs = NEVER,
    .joined = flags & CLONE_CHILD_CLEARTID ? joined : NULL,
    .resumeAt = ME->resumeAt,
    .mask = ME->mask,
  };
  shared->birth = (struct birth){ child - shared->slots, false, flags & CLONE_VM };
  PROGRAM_COUNTER(trapped) = CLONE_GATE;
  PROGRAM_MASK = BLOCKABLE;
  return REDIRECTED;
}

static struct slot *slotOfCaller(void) {
  int tid = sys(SYS_gettid, 0);
  struct slot *own = shared->slots;
  while (own->tid != tid) own++;
  return own;
}

static void beginChild(void) {
  struct birth birth = shared->birth;
  struct slot *own = &shared->slots[birth.slot];
  own->pid = sys(SYS_getpid, 0);
  own->tid = sys(SYS_gettid, 0);
  if (!birth.sharesMemory) beginProcess();
  if (ME->isInVfork) {
    /* The kernel holds the parent until this child runs another program or exits. */
    ME->suspendedFor = own->pid;
    giveTurnBack();
  } else {
    __atomic_store_n(&shared->birth.hasBegun, 1, __ATOMIC_RELEASE);
    sys(SYS_futex, &shared->birth.hasBegun, FUTEX_WAKE, 1);
  }
  awaitTurn(birth.slot);
  chooseInterruption();
}

static void continueParent(void) {
  struct slot *own = slotOfCaller();
  if (own->isInVfork) {
    awaitTurn(own - shared->slots);
    own->isInVfork = false;
    return chooseInterruption();
  }
  int *hasBegun = &shared->birth.hasBegun;
  while (!__atomic_load_n(hasBegun, __ATOMIC_ACQUIRE)) sys(SYS_futex, hasBegun, FUTEX_WAIT, 0);
}

void finishClone(ucontext_t *context) {
  RESULT(context) -= CLONE_RESULT_OFFSET;
  long result = RESULT(context);
  if (result < 0) refuse("cannot start a thread or process (error %ld)", -result);
  if (result == 0) beginChild();
  else continueParent();
  trapped = context;
  PROGRAM_COUNTER(trapped) = ME->resumeAt;
  PROGRAM_MASK = ME->mask;
}

/* `execve` has ended all other threads of the process, and has released a parent that called `vfork`. */
void finishExec(void) {
  releaseVforkParent(ME->pid);
  ME->borrowsMemory = false;
  EACH_SLOT(one) {
    if (one->pid == ME->pid && one != ME) one->pid = one->tid = 0;
  }
  EACH_TIMER(one) {
    if (one->pid == ME->pid && one->id >= 0) one->pid = 0;
  }
}

/* Ends one thread. */
long doExit(int code) {
  bool isLast = true;
  EACH_SLOT(one) isLast &= one->pid != ME->pid || one == ME;
  if (isLast) return sys(SYS_exit_group, code);
  if (ME->tid == ME->pid) refuse("ends its main thread before the others");
  if (ME->joined) wakeFutex(ME->joined, INT_MAX, true);
  ME->isEnding = true;
  giveTurnBack();
  return sys(SYS_exit, code);
}

/* `wait4` or `waitid`. Both have their options at `optionsAt`, and the processor time of the child after that. */
long doWait(long number, union word *words, int optionsAt) {
  bool mayWait = !(words[optionsAt].number & WNOHANG);
  struct rusage *usage = words[optionsAt + 1].pointer;
  siginfo_t unwanted;
  if (number == SYS_waitid && !words[2].pointer) words[2].pointer = &unwanted;
  words[optionsAt].number |= WNOHANG;
  words[optionsAt + 1].pointer = NULL;
  if (usage) memset(usage, 0, sizeof *usage);
  struct wait wait = { .endUs = NEVER, .restarts = true };
  for (;;) {
    long result = callAt(GATE, number, &words->number);
    bool hasEnded = result != 0 || (number == SYS_waitid && ((siginfo_t *)words[2].pointer)->si_pid != 0);
    if (hasEnded) return endWait(&wait, result);
    if (!mayWait) {
      tick();
      return 0;
    }
    result = awaitChange(&wait);
    if (result != 0) return endWait(&wait, result);
  }
}

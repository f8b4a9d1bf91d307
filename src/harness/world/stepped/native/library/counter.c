/* The processor's time counter. A program reads it with one instruction, so no system call shows that. */
#include "library.h"
#include <sys/prctl.h>

/* What the program has asked for SIGSEGV. */
static struct kernelAction ofProgram;

#ifdef __x86_64__

/* The dynamic loader reads the counter before this library can handle that. So the trap is off during `execve`. */
void trapCounter(bool isTrapped) {
  if (sys(SYS_prctl, PR_SET_TSC, isTrapped ? PR_TSC_SIGSEGV : PR_TSC_ENABLE) != 0) refuse("needs a kernel that can trap the time counter");
}

/* Performs `rdtsc` or `rdtscp`, with one tick for each simulated nanosecond. Returns false for any other instruction. */
static bool performCounting(ucontext_t *context) {
  greg_t *registers = context->uc_mcontext.gregs;
  const unsigned char *code = (const void *)registers[REG_RIP];
  bool isPlain = code[0] == 0x0f && code[1] == 0x31;
  if (!isPlain && !(code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9)) return false;
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  uint64_t ticks = 1000 * usOf(&now);
  registers[REG_RAX] = (uint32_t)ticks;
  registers[REG_RDX] = ticks >> 32;
  if (!isPlain) registers[REG_RCX] = 0;
  registers[REG_RIP] += isPlain ? 2 : 3;
  return true;
}

static void replaceUsers(void) {}

#else

/* Before Linux 6.12, a program cannot trap the counter of arm64. So a known user of the counter is replaced. */
void trapCounter(UNUSED bool isTrapped) {}

static bool performCounting(UNUSED ucontext_t *context) {
  return false;
}

/* Redis and Valkey read the counter through this variable, and keep a function that they find in it. */
extern uint64_t (*getMonotonicUs)(void) __attribute__((weak, visibility("default")));

static uint64_t readMonotonicUs(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return usOf(&now);
}

static void replaceUsers(void) {
  if (&getMonotonicUs) getMonotonicUs = readMonotonicUs;
}

#endif

static void handleFault(int number, siginfo_t *info, void *context) {
  if (info->si_code == SI_KERNEL && performCounting(context)) return;
  bool wasSent = info->si_code <= 0;
  void *handler = ofProgram.handler;
  if (handler == SIG_IGN && wasSent) return;
  if (handler == SIG_DFL || handler == SIG_IGN) {
    installHandler(SIGSEGV, SIG_DFL, 0, 0);
    if (wasSent) sys(SYS_tgkill, ME->pid, ME->tid, SIGSEGV);
    return;
  }
  if (ofProgram.flags & SA_RESETHAND) ofProgram.handler = SIG_DFL;
  ((void (*)(int, siginfo_t *, void *))handler)(number, info, context);
}

/* The library's handler stays installed, with the stack and the mask that the program wants for its own. */
long setFaultAction(const struct kernelAction *action, struct kernelAction *before) {
  struct kernelAction old = ofProgram;
  if (action && !ME->borrowsMemory) {
    ofProgram = *action;
    installHandler(SIGSEGV, handleFault, SA_NODEFER | (action->flags & (SA_ONSTACK | SA_RESTART)), action->mask & BLOCKABLE);
  }
  if (before) *before = old;
  return 0;
}

void replaceCounter(void) {
  setFaultAction(&(struct kernelAction){ .handler = SIG_DFL }, NULL);
  trapCounter(true);
  replaceUsers();
}

/*
 * Makes every system call that could wait, or could differ between two runs, arrive in this library. A seccomp filter lists the calls
 * that are known to be harmless, and turns all others into the signal SIGSYS. So it does not matter how a program makes a call.
 */
#include "library.h"
#include <elf.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/auxv.h>
#include <sys/prctl.h>

struct shared *shared;
ucontext_t *trapped;
const char *loaderPath;

static const int HARMLESS[] = {
  /* Memory */
  SYS_munmap,
  SYS_mprotect,
  SYS_mremap,
  SYS_brk,
  SYS_madvise,
  SYS_mincore,
  SYS_membarrier,
  SYS_memfd_create,
  SYS_mlock,
  SYS_munlock,
  SYS_mlockall,
  SYS_munlockall,
  SYS_shmget,
  SYS_shmat,
  SYS_shmctl,
  SYS_shmdt,
  /* The process itself */
  SYS_rt_sigreturn,
  SYS_rt_sigpending,
  SYS_sigaltstack,
  SYS_exit_group,
  SYS_set_robust_list,
  SYS_set_tid_address,
  SYS_rseq,
  SYS_getpid,
  SYS_gettid,
  SYS_getppid,
  SYS_getpgid,
  SYS_setpgid,
  SYS_getsid,
  SYS_setsid,
  SYS_pidfd_open,
  SYS_capget,
  SYS_getuid,
  SYS_geteuid,
  SYS_getgid,
  SYS_getegid,
  SYS_getresuid,
  SYS_getresgid,
  SYS_setuid,
  SYS_setgid,
  SYS_setreuid,
  SYS_setregid,
  SYS_setresuid,
  SYS_setresgid,
  SYS_prlimit64,
  SYS_getrlimit,
  SYS_setrlimit,
  SYS_umask,
  SYS_chdir,
  SYS_fchdir,
  SYS_getcwd,
  SYS_sched_getparam,
  SYS_sched_getscheduler,
  SYS_sched_get_priority_min,
  SYS_sched_get_priority_max,
  /* Descriptors and files */
  SYS_close,
  SYS_dup,
  SYS_pipe2,
  SYS_socketpair,
  SYS_eventfd2,
  SYS_signalfd4,
  SYS_epoll_create1,
  SYS_lseek,
  SYS_fadvise64,
  SYS_readahead,
  SYS_sync_file_range,
  SYS_getxattr,
  SYS_lgetxattr,
  SYS_fgetxattr,
  SYS_listxattr,
  SYS_llistxattr,
  SYS_flistxattr,
  SYS_inotify_init1,
  SYS_inotify_rm_watch,
#ifdef __x86_64__
  SYS_arch_prctl,
  SYS_getpgrp,
  SYS_pipe,
  SYS_epoll_create,
  SYS_inotify_init,
#endif
};

static struct sock_filter filter[4 * COUNT(HARMLESS)];
static int filterLength;

static void add(int code, uint32_t value, int skipIfTrue, int skipIfFalse) {
  filter[filterLength++] = (struct sock_filter){ code, skipIfTrue, skipIfFalse, value };
}

static void load(size_t offset) {
  add(BPF_LD | BPF_W | BPF_ABS, offset, 0, 0);
}

/* Gives the verdict for a call whose next instruction is in this range. The range must not cross a multiple of 4 GB. */
static void decideByPlace(uintptr_t first, uintptr_t last, uint32_t verdict) {
  size_t offset = offsetof(struct seccomp_data, instruction_pointer);
  load(offset + 4);
  add(BPF_JMP | BPF_JEQ, first >> 32, 0, 4);
  load(offset);
  add(BPF_JMP | BPF_JGE, first, 0, 2);
  add(BPF_JMP | BPF_JGT, last, 1, 0);
  add(BPF_RET, verdict, 0, 0);
}

/* The filter outlasts `execve`, but the handler does not. So the dynamic loader, which runs before this library, is free. */
static void allowLoader(void) {
  uintptr_t base = getauxval(AT_BASE);
  const Elf64_Ehdr *head = (const void *)base;
  const Elf64_Phdr *segments = (const void *)(base + head->e_phoff);
  for (const Elf64_Phdr *one = segments; one < segments + head->e_phnum; one++) {
    uintptr_t start = base + one->p_vaddr;
    if (one->p_type == PT_LOAD && one->p_flags & PF_X) decideByPlace(start, start + one->p_memsz, SECCOMP_RET_ALLOW);
  }
}

/* `mmap` is harmless, unless the program can change a file through it. */
static void allowMappings(void) {
  size_t arguments = offsetof(struct seccomp_data, args);
  load(offsetof(struct seccomp_data, nr));
  add(BPF_JMP | BPF_JEQ, SYS_mmap, 0, 7);
  load(arguments + 2 * sizeof(uint64_t));
  add(BPF_JMP | BPF_JSET, PROT_WRITE, 0, 4);
  load(arguments + 3 * sizeof(uint64_t));
  add(BPF_JMP | BPF_JSET, MAP_ANONYMOUS, 2, 0);
  add(BPF_JMP | BPF_JSET, MAP_SHARED, 0, 1);
  add(BPF_RET, SECCOMP_RET_TRAP, 0, 0);
  add(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
}

static void installFilter(void) {
  load(offsetof(struct seccomp_data, arch));
  add(BPF_JMP | BPF_JEQ, FILTER_ARCH, 1, 0);
  add(BPF_RET, SECCOMP_RET_KILL_PROCESS, 0, 0);
  decideByPlace(GATE, CLONE_GATE + CALL_BYTES, SECCOMP_RET_ALLOW);
  decideByPlace(GATE, GATE + sizeof GATE_CODE, SECCOMP_RET_TRAP);
  allowLoader();
  allowMappings();
  /* `close` is harmless, except for Umpire's own descriptors. */
  load(offsetof(struct seccomp_data, nr));
  add(BPF_JMP | BPF_JEQ, SYS_close, 0, 4);
  load(offsetof(struct seccomp_data, args));
  add(BPF_JMP | BPF_JGE, SHARED_FD, 0, 2);
  add(BPF_JMP | BPF_JGT, LAST_OWN_FD, 1, 0);
  add(BPF_RET, SECCOMP_RET_ERRNO | EBADF, 0, 0);
  load(offsetof(struct seccomp_data, nr));
  for (size_t at = 0; at < COUNT(HARMLESS); at++) add(BPF_JMP | BPF_JEQ, HARMLESS[at], COUNT(HARMLESS) - at, 0);
  add(BPF_RET, SECCOMP_RET_TRAP, 0, 0);
  add(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
  struct sock_fprog program = { filterLength, filter };
  sys(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1);
  if (sys(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) != 0) refuse("needs seccomp filters");
}

/* The kernel restores the program's signal mask when this returns. So signals arrive right after the call, as they do in a real one. */
static void handleCall(UNUSED int signal, siginfo_t *info, void *given) {
  ucontext_t *context = given;
  if ((uintptr_t)PROGRAM_COUNTER(context) == GATE + sizeof GATE_CODE) return finishClone(context);
  trapped = context;
  union word words[6];
  for (int at = 0; at < 6; at++) words[at].number = ARGUMENT(context, at);
  long result = perform(info->si_syscall, words);
  if (shared->logsCalls) logCall(info->si_syscall, words, result);
  pauseHeap(info->si_syscall == SYS_getdents64 && result > 0);
  if (result == RESTART) PROGRAM_COUNTER(context) -= CALL_BYTES;
  else if (result != REDIRECTED) RESULT(context) = result;
}

/* The C library's `sigaction` would be stopped by the filter, so the handler needs its own way to return. */
__attribute__((visibility("hidden"))) void returnFromHandler(void);
__asm__(".text; nop; .hidden returnFromHandler; .globl returnFromHandler; returnFromHandler: " SIGRETURN_CODE);

void installHandler(int number, void *handler, unsigned long flags, uint64_t mask) {
  enum { HAS_RESTORER = 0x04000000 };
  struct kernelAction action = { handler, flags | SA_SIGINFO | HAS_RESTORER, returnFromHandler, mask };
  sys(SYS_rt_sigaction, number, &action, NULL, sizeof action.mask);
}

static void findLoader(void) {
  const Elf64_Phdr *segments = (const void *)getauxval(AT_PHDR);
  uintptr_t base = 0;
  for (const Elf64_Phdr *one = segments; one < segments + getauxval(AT_PHNUM); one++) {
    if (one->p_type == PT_PHDR) base = (uintptr_t)segments - one->p_vaddr;
    if (one->p_type == PT_INTERP) loaderPath = (const char *)(base + one->p_vaddr);
  }
}

/* It is linked to run before all other constructors. The process has the turn already. */
__attribute__((constructor)) static void begin(void) {
  char *gate = mmap((void *)GATE, sizeof GATE_CODE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
  memcpy(gate, GATE_CODE, sizeof GATE_CODE);
  __builtin___clear_cache(gate, gate + sizeof GATE_CODE);
  mprotect(gate, sizeof GATE_CODE, PROT_READ | PROT_EXEC);
  shared = (void *)sys(SYS_mmap, GATE + (1 << 20), sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, SHARED_FD, 0);
  findLoader();
  replaceKernelClock();
  installHandler(SIGSYS, handleCall, 0, ~0UL);
  if (shared->hasFilter) finishExec();
  else installFilter();
  shared->hasFilter = true;
  replaceCounter();
  /* The kernel gives each program 16 random bytes, which some use as a seed. */
  doGetrandom((void *)getauxval(AT_RANDOM), 16);
  sys(SYS_rt_sigprocmask, SIG_SETMASK, &ME->mask, NULL, sizeof ME->mask);
  /* This looks up the program's `free` now. After a failed lookup of the program, `dlsym` would call `free` itself. */
  free(NULL);
  findMutexFunctions();
}

/* Everything that differs between x86-64 and arm64: registers, and a few short pieces of machine code. */
#include <linux/audit.h>
#include <ucontext.h>

#if defined(__x86_64__)

#define FILTER_ARCH AUDIT_ARCH_X86_64
#define ELF_MACHINE EM_X86_64
#define MACHINE_NAME "x86_64"
#define PROGRAM_COUNTER(context) ((context)->uc_mcontext.gregs[REG_RIP])
#define RESULT(context) ((context)->uc_mcontext.gregs[REG_RAX])
#define ARGUMENT(context, index) ((context)->uc_mcontext.gregs[(int[]){ REG_RDI, REG_RSI, REG_RDX, REG_R10, REG_R8, REG_R9 }[index]])
/* The size of the instruction that makes a system call, and the argument of `clone` that has the futex of the new thread. */
enum { CALL_BYTES = 2, CLONE_FUTEX_ARGUMENT = 3 };
/*
 * syscall; ret; syscall; lea rax, [rax + CLONE_RESULT_OFFSET]; syscall
 * The result of `clone` is the number of the last call. Without the offset it could be 335 or 336, which no seccomp filter can stop.
 */
static const unsigned char GATE_CODE[] = { 0x0f, 0x05, 0xc3, 0x0f, 0x05, 0x48, 0x8d, 0x80, 0, 0, 0, 1, 0x0f, 0x05 };
enum { CLONE_GATE_OFFSET = 3, CLONE_RESULT_OFFSET = 1 << 24 };
#define SIGRETURN_CODE "movq $15, %rax; syscall"

static inline long callAt(uintptr_t gate, long number, const long *words) {
  register long r10 __asm__("r10") = words[3];
  register long r8 __asm__("r8") = words[4];
  register long r9 __asm__("r9") = words[5];
  /* The call must not overwrite the red zone below the stack pointer. */
  __asm__ volatile("lea -128(%%rsp), %%rsp; call *%[gate]; lea 128(%%rsp), %%rsp"
                   : "+a"(number)
                   : [gate] "r"(gate), "D"(words[0]), "S"(words[1]), "d"(words[2]), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return number;
}

/* Overwrites a function with one that makes a system call: mov eax, number; syscall; ret */
static inline void writeCall(void *function, int number) {
  unsigned char code[] = { 0xb8, number & 0xff, number >> 8, 0, 0, 0x0f, 0x05, 0xc3 };
  memcpy(function, code, sizeof code);
}

#elif defined(__aarch64__)

#define FILTER_ARCH AUDIT_ARCH_AARCH64
#define ELF_MACHINE EM_AARCH64
#define MACHINE_NAME "aarch64"
#define PROGRAM_COUNTER(context) ((context)->uc_mcontext.pc)
#define RESULT(context) ((context)->uc_mcontext.regs[0])
#define ARGUMENT(context, index) ((context)->uc_mcontext.regs[index])
enum { CALL_BYTES = 4, CLONE_FUTEX_ARGUMENT = 4 };
/* svc 0; ret; svc 0; svc 0 */
static const uint32_t GATE_CODE[] = { 0xd4000001, 0xd65f03c0, 0xd4000001, 0xd4000001 };
enum { CLONE_GATE_OFFSET = 8, CLONE_RESULT_OFFSET = 0 };
#define SIGRETURN_CODE "mov x8, 139; svc 0"

static inline long callAt(uintptr_t gate, long number, const long *words) {
  register long x8 __asm__("x8") = number;
  register long x0 __asm__("x0") = words[0];
  register long x1 __asm__("x1") = words[1];
  register long x2 __asm__("x2") = words[2];
  register long x3 __asm__("x3") = words[3];
  register long x4 __asm__("x4") = words[4];
  register long x5 __asm__("x5") = words[5];
  __asm__ volatile("blr %[gate]" : "+r"(x0) : [gate] "r"(gate), "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "x30", "memory");
  return x0;
}

/* bti c; mov x8, number; svc 0; ret */
static inline void writeCall(void *function, int number) {
  uint32_t code[] = { 0xd503245f, 0xd2800008 | number << 5, 0xd4000001, 0xd65f03c0 };
  memcpy(function, code, sizeof code);
  __builtin___clear_cache((char *)function, (char *)function + sizeof code);
}

#else
#error "the simulation of real programs needs x86-64 or arm64"
#endif

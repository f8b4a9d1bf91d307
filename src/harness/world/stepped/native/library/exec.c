/* Runs another program. It has to load this library too, or it would make system calls that nobody handles. */
#include "library.h"
#include <elf.h>

#define LIBRARY OWN "/library.so"
#define PRELOAD "LD_PRELOAD="
enum { MOST_VARIABLES = 8192, MOST_SCRIPTS = 4, GO_BUILD_ID = 4 };

static bool readAt(int fd, void *bytes, size_t size, off_t offset) {
  return sys(SYS_pread64, fd, bytes, size, offset) == (long)size;
}

static bool hasNoteOfGo(int fd, const Elf64_Phdr *segment) {
  struct {
    Elf64_Nhdr head;
    char name[4];
  } note;
  for (size_t at = 0; at < segment->p_filesz && readAt(fd, &note, sizeof note, segment->p_offset + at);) {
    if (note.head.n_type == GO_BUILD_ID && !strncmp(note.name, "Go", sizeof note.name)) return true;
    at += sizeof note.head + (note.head.n_namesz + 3UL) / 4 * 4 + (note.head.n_descsz + 3UL) / 4 * 4;
  }
  return false;
}

static bool isOwnLoader(int fd, const Elf64_Phdr *segment) {
  static char path[PATH_MAX];
  struct stat own;
  struct stat other;
  if (segment->p_filesz > sizeof path || !readAt(fd, path, segment->p_filesz, segment->p_offset)) return false;
  if (sys(SYS_newfstatat, AT_FDCWD, path, &other, 0) != 0 || sys(SYS_newfstatat, AT_FDCWD, loaderPath, &own, 0) != 0) return false;
  return own.st_dev == other.st_dev && own.st_ino == other.st_ino;
}

static void checkBinary(int fd, const Elf64_Ehdr *head, const char *path) {
  if (head->e_machine != ELF_MACHINE) refuse("runs %s, which is made for another processor", path);
  const char *why = "is linked statically";
  for (int at = 0; at < head->e_phnum; at++) {
    Elf64_Phdr segment;
    if (!readAt(fd, &segment, sizeof segment, head->e_phoff + at * sizeof segment)) return;
    /* The runtime of Go schedules its own threads by signals, on stacks that are too small for a handler. */
    if (segment.p_type == PT_NOTE && hasNoteOfGo(fd, &segment)) refuse("runs %s, which is written in Go", path);
    if (segment.p_type == PT_INTERP) why = isOwnLoader(fd, &segment) ? NULL : "uses another C library than the host's";
  }
  if (why) refuse("runs %s, which %s", path, why);
}

/* Leaves all other errors to the kernel. */
static void checkProgram(const char *path, int depth) {
  long fd = depth < MOST_SCRIPTS ? sys(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
  if (fd < 0) return;
  union {
    Elf64_Ehdr head;
    char text[256];
  } start = { .text = { 0 } };
  sys(SYS_read, fd, &start, sizeof start - 1);
  if (!strncmp(start.text, ELFMAG, SELFMAG)) checkBinary(fd, &start.head, path);
  sys(SYS_close, fd);
  if (strncmp(start.text, "#!", 2)) return;
  char *interpreter = start.text + 2 + strspn(start.text + 2, " \t");
  interpreter[strcspn(interpreter, " \t\n")] = 0;
  checkProgram(interpreter, depth + 1);
}

static bool hasVariable(char *const *variables, int count, const char *assignment) {
  size_t size = strcspn(assignment, "=") + 1;
  while (count > 0 && strncmp(variables[count - 1], assignment, size)) count--;
  return count > 0;
}

static char *const *withLibrary(char *const *environment) {
  static char *variables[2 * MOST_VARIABLES];
  static char preload[PATH_MAX];
  const char *others = "";
  int count = 0;
  for (; environment && *environment; environment++) {
    if (count == MOST_VARIABLES) refuse("has too many environment variables");
    if (strncmp(*environment, PRELOAD, strlen(PRELOAD))) variables[count++] = *environment;
    else others = *environment + strlen(PRELOAD);
  }
  for (char *one = shared->keptVariables; *one; one += strlen(one) + 1) {
    if (!hasVariable(variables, count, one)) variables[count++] = one;
  }
  if (!strncmp(others, LIBRARY, strlen(LIBRARY))) snprintf(preload, sizeof preload, PRELOAD "%s", others);
  else snprintf(preload, sizeof preload, PRELOAD LIBRARY "%s%s", *others ? ":" : "", others);
  variables[count++] = preload;
  variables[count] = NULL;
  return variables;
}

/* The harness may have written a script that takes the place of a program. */
static const char *standInFor(const char *path) {
  static char standIn[PATH_MAX];
  snprintf(standIn, sizeof standIn, OWN "/stand-ins%s", path);
  struct stat file;
  return sys(SYS_newfstatat, AT_FDCWD, standIn, &file, 0) == 0 && S_ISREG(file.st_mode) ? standIn : path;
}

/* All signals stay blocked until the library of the new program has restored `mask`. */
long doExecve(const char *path, char *const *arguments, char *const *environment) {
  if (ME->tid != ME->pid) refuse("calls execve in another thread than its main thread");
  path = standInFor(path);
  checkProgram(path, 0);
  ME->mask = PROGRAM_MASK;
  trapCounter(false);
  long result = sys(SYS_execve, path, arguments, withLibrary(environment));
  trapCounter(true);
  return result;
}

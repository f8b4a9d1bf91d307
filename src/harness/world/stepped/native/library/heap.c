/*
 * Gives small blocks addresses that do not depend on the start of the process. Many programs iterate over objects in the order of their
 * addresses. A start allocates according to the path of the project and the files in it, so otherwise one more file would change a run.
 * When a process begins to serve, its blocks come from a fresh heap, and older blocks are not used again.
 *
 * A process asks for this by opening OWN/heap. It cannot be the default, because a library that is loaded with RTLD_DEEPBIND would hand
 * these blocks to the C library's `free`.
 *
 * Only one thread runs at a time, and none is interrupted in here, so there is no lock.
 */
#include "library.h"
#include <malloc.h>

enum { STEP_BYTES = 16, LARGEST_BYTES = 2048, PAGE_BYTES = 64 << 10, PAGES = 1 << 18, PAGES_PER_START = 1 << 10 };
#define HEAP ((char *)GATE + (1L << 30))

/* Each page holds blocks of one size. Pages below `firstPage` belong to earlier heaps. */
static uint8_t stepsOfPage[PAGES];
static long firstPage;
static long nextPage;
static bool isWanted;
static bool isInUse;
static struct class {
  void *firstFree;
  char *next;
  char *end;
} classes[LARGEST_BYTES / STEP_BYTES + 1];

extern void *__libc_malloc(size_t size);

void beginFreshHeap(void) {
  firstPage = nextPage = (nextPage + PAGES_PER_START - 1) / PAGES_PER_START * PAGES_PER_START;
  memset(classes, 0, sizeof classes);
}

/* While a program takes in the names of a directory, the usual allocator serves it. So their number moves no other block. */
void pauseHeap(bool isPaused) {
  isInUse = isWanted && !isPaused;
}

void useOwnHeap(void) {
  isWanted = true;
}

/* `dlopen` searches the folders of its caller, so the last statement has to be compiled as a jump. */
REPLACES void *dlopen(const char *path, int flags) {
  if (isWanted && flags & RTLD_DEEPBIND) syscall(CALL_REFUSE, "loads %s with RTLD_DEEPBIND", path);
  return NEXT(dlopen)(path, flags);
}

static bool addPage(struct class *class, size_t steps) {
  char *page = HEAP + nextPage * PAGE_BYTES;
  int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  if (nextPage == PAGES || sys(SYS_mmap, page, PAGE_BYTES, PROT_READ | PROT_WRITE, flags, -1) != (long)page) return false;
  stepsOfPage[nextPage++] = steps;
  class->next = page;
  class->end = page + PAGE_BYTES;
  return true;
}

/* Returns NULL if the usual allocator has to do it. Another allocator than the C library's has functions that expect its own blocks. */
static void *takeBlock(size_t size) {
  bool mayBeHashTable = size >= LARGE_BYTES && (size & (size - 1)) == 0;
  if (!isInUse || size > LARGEST_BYTES || mayBeHashTable || NEXT(malloc) != __libc_malloc) return NULL;
  size_t steps = size == 0 ? 1 : (size + STEP_BYTES - 1) / STEP_BYTES;
  struct class *class = &classes[steps];
  void *block = class->firstFree;
  if (block) {
    class->firstFree = *(void **)block;
    return block;
  }
  if ((size_t)(class->end - class->next) < steps * STEP_BYTES && !addPage(class, steps)) return NULL;
  block = class->next;
  class->next += steps * STEP_BYTES;
  return block;
}

/* Returns 0 for a block of the usual allocator. */
static size_t stepsOf(const void *block) {
  uintptr_t page = ((uintptr_t)block - (uintptr_t)HEAP) / PAGE_BYTES;
  return page < (uintptr_t)nextPage ? stepsOfPage[page] : 0;
}

REPLACES void *malloc(size_t size) {
  countAllocation(size);
  return takeBlock(size) ?: NEXT(malloc)(size);
}

REPLACES void free(void *block) {
  size_t steps = stepsOf(block);
  if (steps == 0) return NEXT(free)(block);
  if ((char *)block < HEAP + firstPage * PAGE_BYTES) return;
  *(void **)block = classes[steps].firstFree;
  classes[steps].firstFree = block;
}

/* Before version 2.34, `dlsym` of the C library calls `calloc`. It does without if that fails. */
static void *callocOfProgram(size_t count, size_t size) {
  static typeof(calloc) *next;
  static bool isLookingUp;
  if (!next && !isLookingUp) {
    isLookingUp = true;
    next = dlsym(RTLD_NEXT, "calloc");
  }
  return next ? next(count, size) : NULL;
}

REPLACES void *calloc(size_t count, size_t size) {
  void *block = count <= LARGEST_BYTES && size <= LARGEST_BYTES ? takeBlock(count * size) : NULL;
  return block ? memset(block, 0, count * size) : callocOfProgram(count, size);
}

REPLACES void *realloc(void *block, size_t size) {
  size_t room = stepsOf(block) * STEP_BYTES;
  if (room == 0) return NEXT(realloc)(block, size);
  if (size > 0 && size <= room) return block;
  void *larger = size == 0 ? NULL : takeBlock(size) ?: NEXT(malloc)(size);
  if (larger) memcpy(larger, block, room);
  if (larger || size == 0) free(block);
  return larger;
}

REPLACES size_t malloc_usable_size(void *block) {
  return stepsOf(block) * STEP_BYTES ?: NEXT(malloc_usable_size)(block);
}

/* The clocks of the machine, and sleeping. */
#include "library.h"
#include <elf.h>
#include <sys/auxv.h>

/* The clocks may run so far ahead of the simulation. */
enum { AHEAD_US = 100 };

/* The true time, as this machine has seen it. */
int64_t clockUs(void) {
  return shared->readUs > shared->nowUs ? shared->readUs : shared->nowUs;
}

static bool isFarAhead(void) {
  return clockUs() > shared->nowUs + AHEAD_US;
}

/* The processor time of this process. Computing takes simulated time only in `tick`, and in a long computation. */
static int64_t usedUs;

void useProcessor(int64_t us) {
  usedUs += us;
}

/* The clock of a given process or thread has a negative id. */
static bool isOfProcessor(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

bool isValidTime(const struct timespec *time) {
  return !time || (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec <= 999999999);
}

/*
 * In a loop that only reads the clock, every so many readings take twice as long. A program that compares pairs of readings, to measure
 * the resolution of a coarse clock, could otherwise see each step of that clock between two pairs.
 */
enum { UNEVEN_READINGS = 4099 };
static int readingsInRow;

/* Reading a clock or polling in vain takes a microsecond. So no two readings are equal, and a loop that waits in this way ends. */
void tick(void) {
  if (isFarAhead()) sleepFor(0);
  readingsInRow = shared->readUs < shared->nowUs ? 1 : (readingsInRow + 1) % UNEVEN_READINGS;
  shared->readUs = clockUs() + (readingsInRow == 0 ? 2 : 1);
  useProcessor(1);
}

int64_t usOf(const struct timespec *time) {
  int64_t mostSeconds = NEVER / 4000000;
  return (time->tv_sec > mostSeconds ? mostSeconds : time->tv_sec) * 1000000 + (time->tv_nsec + 999) / 1000;
}

struct timespec timespecOf(int64_t us) {
  return (struct timespec){ us / 1000000, us % 1000000 * 1000 };
}

struct timespec timeUntil(int64_t endUs) {
  return timespecOf(endUs > clockUs() ? endUs - clockUs() : 0);
}

int64_t readClock(int clock) {
  if (isOfProcessor(clock)) return usedUs;
  bool isWall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
  return isWall ? wallUsAt(clockUs()) : clockUs() - shared->bootUs;
}

/* The true time at which a timeout ends. NULL is no timeout, and a length of zero has ended already. */
int64_t endAfter(const struct timespec *length) {
  if (!length) return NEVER;
  return usOf(length) == 0 ? 0 : clockUs() + usOf(length);
}

int64_t endAt(int clock, const struct timespec *time) {
  return time ? clockUs() + usOf(time) - readClock(clock) : NEVER;
}

long doClockGettime(int clock, struct timespec *time) {
  if (clock > CLOCK_TAI) return -EINVAL;
  tick();
  *time = timespecOf(readClock(clock));
  return 0;
}

long doGettimeofday(struct timeval *time, struct timezone *zone) {
  struct timespec now;
  doClockGettime(CLOCK_REALTIME, &now);
  if (time) *time = (struct timeval){ now.tv_sec, now.tv_nsec / 1000 };
  if (zone) *zone = (struct timezone){ 0, 0 };
  return 0;
}

long doTime(time_t *result) {
  struct timespec now;
  doClockGettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

long doSleep(int clock, int flags, const struct timespec *time, struct timespec *left) {
  if (!isValidTime(time)) return -EINVAL;
  bool isAbsolute = flags & TIMER_ABSTIME;
  struct wait wait = { .endUs = isAbsolute ? endAt(clock, time) : endAfter(time) };
  /* Even the shortest sleep lets others run. */
  if (wait.endUs <= clockUs()) wait.endUs = clockUs() + 1;
  long result;
  do result = awaitChange(&wait);
  while (result == 0);
  if (result == -ETIMEDOUT) return endWait(&wait, 0);
  if (left && !isAbsolute) *left = timeUntil(wait.endUs);
  return endWait(&wait, result);
}

/* Programs read the clock very often. These three avoid the cost of a signal, unless the thread has to wait. */
static void catchUp(void) {
  while (isFarAhead()) syscall(CALL_SLEEP);
}

REPLACES int clock_gettime(clockid_t clock, struct timespec *time) {
  catchUp();
  long result = doClockGettime(clock, time);
  if (result != 0) errno = -result;
  return result == 0 ? 0 : -1;
}

REPLACES int gettimeofday(struct timeval *time, void *zone) {
  catchUp();
  return doGettimeofday(time, zone);
}

REPLACES time_t time(time_t *result) {
  catchUp();
  return doTime(result);
}

static const struct {
  const char *name;
  int number;
} KERNEL_FUNCTIONS[] = {
  { "clock_gettime", SYS_clock_gettime },
  { "clock_getres", SYS_clock_getres },
  { "gettimeofday", SYS_gettimeofday },
  { "getrandom", SYS_getrandom },
  { "getcpu", SYS_getcpu },
#ifdef SYS_time
  { "time", SYS_time },
#endif
};

static void replaceKernelFunction(const char *name, void *function) {
  if (!strncmp(name, "__vdso_", 7)) name += 7;
  if (!strncmp(name, "__kernel_", 9)) name += 9;
  for (size_t at = 0; at < COUNT(KERNEL_FUNCTIONS); at++) {
    if (!strcmp(name, KERNEL_FUNCTIONS[at].name)) writeCall(function, KERNEL_FUNCTIONS[at].number);
  }
}

/* The C library gets the time from the vDSO, without a system call. So the functions in there are overwritten with system calls. */
void replaceKernelClock(void) {
  char *image = (char *)getauxval(AT_SYSINFO_EHDR);
  if (!image) return;
  const Elf64_Ehdr *head = (const void *)image;
  const Elf64_Shdr *sections = (const void *)(image + head->e_shoff);
  size_t size = head->e_shoff + head->e_shnum * sizeof *sections;
  if (sys(SYS_mprotect, image, size, PROT_READ | PROT_WRITE) != 0) refuse("needs a kernel that lets it replace the clock (vDSO)");
  for (const Elf64_Shdr *section = sections; section < sections + head->e_shnum; section++) {
    if (section->sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (const void *)(image + section->sh_offset);
    const char *names = image + sections[section->sh_link].sh_offset;
    for (size_t at = 0; at < section->sh_size / sizeof *symbols; at++) {
      replaceKernelFunction(names + symbols[at].st_name, image + symbols[at].st_value);
    }
  }
  sys(SYS_mprotect, image, size, PROT_READ | PROT_EXEC);
}

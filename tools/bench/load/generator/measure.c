/* The measured window of a load: its operations and latencies, and the processor time and memory of the servers. */
#include "generator.h"
#include <time.h>

/* A histogram of nanoseconds with 128 buckets for each power of two, so its error is below 0.8 %. */
enum { FINE_BITS = 7, FINE = 1 << FINE_BITS };
static long buckets[64 * FINE], sample_count, operation_count;

static enum { IDLE, WARMING, MEASURING } state;
static double starts_at, processor_at_start;

static double read_clock(clockid_t clock) {
  struct timespec time;
  if (clock_gettime(clock, &time) != 0) fail("cannot read a clock: %m");
  return time.tv_sec + time.tv_nsec / 1e9;
}

double now(void) { return read_clock(CLOCK_MONOTONIC); }

static double processor_seconds(void) {
  double sum = 0;
  for (int index = 0; index < options.server_count; index++) {
    clockid_t clock;
    if (clock_getcpuclockid(options.pids[index], &clock) != 0) fail("a server has ended");
    sum += read_clock(clock);
  }
  return sum;
}

static double resident_megabytes(void) {
  double sum = 0;
  for (int index = 0; index < options.server_count; index++) {
    char path[PATH_MAX_BYTES];
    sprintf(path, "/proc/%d/statm", options.pids[index]);
    FILE *file = fopen(path, "r");
    double pages;
    if (file == NULL || fscanf(file, "%*s %lf", &pages) != 1) fail("cannot read %s", path);
    fclose(file);
    sum += pages * sysconf(_SC_PAGESIZE) / 1e6;
  }
  return sum;
}

static double quantile_ms(double share) {
  int index = 0;
  for (long seen = buckets[0]; seen <= (long)(share * sample_count);) seen += buckets[++index];
  int shift = index < FINE ? 0 : index / FINE - 1;
  return ((uint64_t)(index - shift * FINE) << shift) / 1e6;
}

void measure_count(int operations, double latency_seconds) {
  if (state != MEASURING) return;
  uint64_t nanoseconds = latency_seconds * 1e9;
  int shift = nanoseconds < FINE ? 0 : 63 - __builtin_clzll(nanoseconds) - FINE_BITS;
  buckets[shift * FINE + (nanoseconds >> shift)]++;
  sample_count++;
  operation_count += operations;
}

void measure_begin(void) {
  state = WARMING;
  starts_at = now() + options.warmup_seconds;
}

bool measure_continues(void) {
  double time = now();
  if (state == WARMING && time >= starts_at) {
    state = MEASURING;
    starts_at = time;
    processor_at_start = processor_seconds();
  }
  /* The window stays open until one operation has ended, so that every figure is defined. */
  if (time < starts_at + options.seconds || operation_count == 0) return true;
  state = IDLE;
  printf("{\"value\":%f,\"p99Ms\":%f,\"processorUs\":%f,\"memoryMb\":%f}\n", operation_count / (time - starts_at),
         quantile_ms(0.99), (processor_seconds() - processor_at_start) * 1e6 / operation_count, resident_megabytes());
  return false;
}

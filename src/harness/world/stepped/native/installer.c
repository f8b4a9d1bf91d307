/*
 * Preloaded into the programs that create a server's first files, such as initdb. They run freely, but with a fixed clock and fixed
 * random bytes. Otherwise those files would differ between hosts, and a run that reads them could not be replayed elsewhere.
 */
#define _GNU_SOURCE
#include <stdint.h>
#include <string.h>
#include <time.h>

/* One day before the simulated clocks begin. */
#define START_SECONDS 1767139200

/* Each reading is one microsecond later, so a loop that waits for the clock ends. */
int clock_gettime(__attribute__((unused)) clockid_t clock, struct timespec *time) {
  static int64_t readings;
  readings++;
  *time = (struct timespec){ START_SECONDS + readings / 1000000, readings % 1000000 * 1000 };
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

/* A simulated server has no secrets, so its bytes only have to differ between calls. */
int RAND_bytes(unsigned char *bytes, int size) {
  static unsigned char calls;
  memset(bytes, ++calls, size);
  return 1;
}

/*
 * Ends a run whose thread does not give its turn back. Processor time counts instead of real time, so a busy host changes nothing.
 * A thread that is blocked uses none, so real time counts while no process of the machine runs at all.
 */
#include "scheduler.h"
#include <time.h>

/* A start script has children that the scheduler does not know. Their ids follow its own. */
enum { UNKNOWN_CHILDREN = 1024 };

static int64_t limitUs;
static int64_t computedUs;
static int64_t blockedUs;
/* The processor time of the machine at the end of the last slice of this turn, or -1. */
static int64_t lastUs;

static int64_t processorUs(void) {
  int lastPid = 0;
  int64_t totalUs = 0;
  EACH_SLOT(one) lastPid = one->pid > lastPid ? one->pid : lastPid;
  for (int pid = 2; pid <= lastPid + UNKNOWN_CHILDREN; pid++) {
    clockid_t clock;
    struct timespec used;
    if (clock_getcpuclockid(pid, &clock) == 0 && clock_gettime(clock, &used) == 0) totalUs += used.tv_sec * 1000000 + used.tv_nsec / 1000;
  }
  return totalUs;
}

void limitComputing(int limitMs) {
  limitUs = limitMs * 1000L;
}

/* The limit is for all turns of one moment of the simulation. */
void beginMoment(void) {
  computedUs = 0;
}

void beginTurn(void) {
  lastUs = -1;
  blockedUs = 0;
}

/* Called whenever the running thread has kept its turn for another SLICE_MS of real time. */
void endSlice(void) {
  int64_t nowUs = processorUs();
  if (lastUs >= 0 && nowUs > lastUs) computedUs += nowUs - lastUs;
  blockedUs = nowUs == lastUs ? blockedUs + SLICE_MS * 1000 : 0;
  lastUs = nowUs;
  if (computedUs > limitUs) fail("computes for too long", 0);
  if (blockedUs > limitUs) fail("waits in a call that Umpire does not know", 0);
}

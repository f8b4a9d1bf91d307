/* How a thread waits: it gives the turn back to the scheduler, and continues when it gets the turn again. */
#include "library.h"
#include <stdarg.h>

void awaitTurn(int slot) {
  int *hasTurn = &shared->slots[slot].hasTurn;
  while (!__atomic_exchange_n(hasTurn, 0, __ATOMIC_ACQUIRE)) sys(SYS_futex, hasTurn, FUTEX_WAIT, 0);
}

void giveTurnBack(void) {
  sys(SYS_write, DONE_FD, &(uint64_t){ 1 }, sizeof(uint64_t));
}

void park(int64_t wakeUs) {
  ucontext_t *context = trapped;
  int slot = shared->running;
  ME->wakeUs = wakeUs;
  giveTurnBack();
  awaitTurn(slot);
  trapped = context;
}

/* Returns 0 if the caller has to look again, and otherwise -ETIMEDOUT or the result of a call that a signal interrupts. */
long awaitChange(struct wait *wait) {
  long interrupted = takeSignal(wait);
  if (interrupted != 0) return interrupted;
  if (shared->nowUs >= wait->endUs) return -ETIMEDOUT;
  wait->hasWaited = true;
  park(wait->lookUs != 0 && wait->lookUs < wait->endUs ? wait->lookUs : wait->endUs);
  return 0;
}

long endWait(const struct wait *wait, long result) {
  if (wait->hasWaited) chooseInterruption();
  return result;
}

/* Signals do not end this sleep. */
void sleepFor(int64_t us) {
  int64_t endUs = clockUs() + us;
  while (shared->nowUs < endUs) park(endUs);
  chooseInterruption();
}

/* Sends a record, and waits until the harness has dealt with it. No simulated time passes, and no other thread runs. */
void askHarness(enum kind kind, int id, double value, const void *bytes, size_t size) {
  emit(kind, id, value, bytes, size);
  shared->isAsking = true;
  park(NEVER);
}

/* No thread of the machine runs until the harness has killed it. */
void halt(void) {
  shared->isHalted = true;
  for (;;) park(NEVER);
}

/* Ends the run without a verdict. The text continues the name of the machine. */
void refuse(const char *format, ...) {
  static char text[PATH_MAX + 200];
  va_list rest;
  va_start(rest, format);
  vsnprintf(text, sizeof text, format, rest);
  va_end(rest);
  emit(FAILED, 0, 0, text, strlen(text));
  halt();
}

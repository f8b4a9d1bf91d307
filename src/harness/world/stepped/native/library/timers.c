/* Timers that send signals. The scheduler fires them. */
#include "library.h"

enum { OF_SETITIMER = -1 };

static struct timer *findTimer(int id) {
  EACH_TIMER(one) {
    if (one->pid == ME->pid && one->id == id) return one;
  }
  return NULL;
}

static struct timer *addTimer(int id, int clock, int signal) {
  struct timer *added = shared->timers;
  while (added < shared->timers + shared->timerCount && added->pid != 0) added++;
  if (added == shared->timers + SLOTS) refuse("has too many timers");
  if (added == shared->timers + shared->timerCount) shared->timerCount++;
  *added = (struct timer){ .pid = ME->pid, .id = id, .signal = signal, .clock = clock, .dueUs = NEVER };
  return added;
}

struct itimerspec stateOfTimer(int64_t dueUs, int64_t intervalUs) {
  int64_t leftUs = dueUs > clockUs() ? dueUs - clockUs() : 1;
  return (struct itimerspec){ timespecOf(intervalUs), timespecOf(dueUs == NEVER ? 0 : leftUs) };
}

int64_t dueUsOfTimer(int clock, int flags, const struct timespec *time) {
  if (usOf(time) == 0) return NEVER;
  return flags & TIMER_ABSTIME ? endAt(clock, time) : endAfter(time);
}

/* Without `given` it only reads the timer. */
long doTimerSettime(int id, int flags, const struct itimerspec *given, struct itimerspec *before) {
  struct timer *timer = findTimer(id);
  if (!timer || (given && !(isValidTime(&given->it_value) && isValidTime(&given->it_interval)))) return -EINVAL;
  if (before) *before = stateOfTimer(timer->dueUs, timer->intervalUs);
  if (!given) return 0;
  timer->intervalUs = usOf(&given->it_interval);
  timer->dueUs = dueUsOfTimer(timer->clock, flags, &given->it_value);
  return 0;
}

long doSetitimer(int which, const struct itimerval *given, struct itimerval *before) {
  struct itimerspec wanted;
  struct itimerspec old = { 0 };
  if (given) {
    TIMEVAL_TO_TIMESPEC(&given->it_value, &wanted.it_value);
    TIMEVAL_TO_TIMESPEC(&given->it_interval, &wanted.it_interval);
  }
  bool isValid = !given || (isValidTime(&wanted.it_value) && isValidTime(&wanted.it_interval));
  if (which < ITIMER_REAL || which > ITIMER_PROF || !isValid) return -EINVAL;
  /* The other two timers count processor time, and computing takes none. */
  if (which == ITIMER_REAL) {
    if (!findTimer(OF_SETITIMER)) addTimer(OF_SETITIMER, CLOCK_MONOTONIC, SIGALRM);
    doTimerSettime(OF_SETITIMER, 0, given ? &wanted : NULL, &old);
  }
  if (before) {
    TIMESPEC_TO_TIMEVAL(&before->it_value, &old.it_value);
    TIMESPEC_TO_TIMEVAL(&before->it_interval, &old.it_interval);
  }
  return 0;
}

long doAlarm(unsigned seconds) {
  struct itimerval before;
  doSetitimer(ITIMER_REAL, &(struct itimerval){ .it_value = { seconds, 0 } }, &before);
  struct timeval left = before.it_value;
  return left.tv_sec + (left.tv_usec >= 500000 || (left.tv_sec == 0 && left.tv_usec > 0));
}

long doTimerCreate(int clock, const struct sigevent *event, int *id) {
  if (event && event->sigev_notify != SIGEV_SIGNAL) refuse("calls timer_create for one thread");
  *id = 0;
  while (findTimer(*id)) ++*id;
  struct timer *added = addTimer(*id, clock, event ? event->sigev_signo : SIGALRM);
  if (event) added->value = event->sigev_value;
  return 0;
}

long doTimerDelete(int id) {
  struct timer *timer = findTimer(id);
  if (!timer) return -EINVAL;
  timer->pid = 0;
  return 0;
}

/* The options of Internet sockets. They are stored, and the harness is told of those that set timers of TCP. */
#include "library.h"
#include <netinet/tcp.h>

enum { KEEP_IDLE_SECONDS = 7200, KEEP_INTERVAL_SECONDS = 75, KEEP_PROBES = 9, SEGMENT_BYTES = 1460 };

/* Returns NULL if the program has not set the option. */
const int64_t *optionOf(const struct socket *socket, int level, int name) {
  for (const struct option *one = socket->options; one < socket->options + socket->optionCount; one++) {
    if (one->level == level && one->name == name) return one->value;
  }
  return NULL;
}

static int defaultOf(const struct socket *socket, int level, int name) {
  if (level == IPPROTO_TCP && name == TCP_KEEPIDLE) return KEEP_IDLE_SECONDS;
  if (level == IPPROTO_TCP && name == TCP_KEEPINTVL) return KEEP_INTERVAL_SECONDS;
  if (level == IPPROTO_TCP && name == TCP_KEEPCNT) return KEEP_PROBES;
  if (level == IPPROTO_TCP && name == TCP_MAXSEG) return SEGMENT_BYTES;
  if (level != SOL_SOCKET) return 0;
  if (name == SO_TYPE) return socket->type;
  if (name == SO_DOMAIN) return socket->family;
  if (name == SO_PROTOCOL) return socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  if (name == SO_ACCEPTCONN) return socket->state == IS_LISTENING;
  return name == SO_SNDBUF || name == SO_RCVBUF ? 2 * SOCKET_BYTES : 0;
}

static int numberOf(const struct socket *socket, int level, int name) {
  const int64_t *given = optionOf(socket, level, name);
  return given ? (int)*given : defaultOf(socket, level, name);
}

bool isSet(const struct socket *socket, int level, int name) {
  return numberOf(socket, level, name) != 0;
}

static void report(const struct socket *socket, enum kind kind, int name) {
  emit(kind, socket - shared->sockets, numberOf(socket, IPPROTO_TCP, name), NULL, 0);
}

/* The simulated network sends the probes of keep-alive, and times out data that is not acknowledged. */
void reportTimers(const struct socket *socket) {
  if (optionOf(socket, IPPROTO_TCP, TCP_USER_TIMEOUT)) report(socket, USER_TIMEOUT, TCP_USER_TIMEOUT);
  if (isSet(socket, SOL_SOCKET, SO_KEEPALIVE)) {
    report(socket, KEEP_INTERVAL, TCP_KEEPINTVL);
    report(socket, KEEP_COUNT, TCP_KEEPCNT);
    report(socket, KEEP_IDLE, TCP_KEEPIDLE);
  } else if (optionOf(socket, SOL_SOCKET, SO_KEEPALIVE)) {
    emit(KEEP_IDLE, socket - shared->sockets, 0, NULL, 0);
  }
}

/* The time at which a blocking call on the descriptor gives up. `name` is SO_RCVTIMEO or SO_SNDTIMEO. */
int64_t endOfTransfer(int fd, int name) {
  struct timeval limit = { 0 };
  const struct socket *socket = socketOf(fd);
  const int64_t *given = socket ? optionOf(socket, SOL_SOCKET, name) : NULL;
  if (given) limit = (struct timeval){ given[0], given[1] };
  if (!socket) sys(SYS_getsockopt, fd, SOL_SOCKET, name, &limit, &(socklen_t){ sizeof limit });
  return timerisset(&limit) ? endAfter(&(struct timespec){ limit.tv_sec, limit.tv_usec * 1000 }) : NEVER;
}

static bool setsTimer(int level, int name) {
  if (level == SOL_SOCKET) return name == SO_KEEPALIVE;
  return level == IPPROTO_TCP && ((name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT) || name == TCP_USER_TIMEOUT);
}

long doSetsockopt(int fd, int level, int name, const void *value, socklen_t size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(SYS_setsockopt, fd, level, name, value, size);
  int64_t *stored = (int64_t *)optionOf(socket, level, name);
  if (!stored) {
    if (socket->optionCount == MOST_OPTIONS) refuse("sets more than %d options of a socket", MOST_OPTIONS);
    socket->options[socket->optionCount] = (struct option){ .level = level, .name = name };
    stored = socket->options[socket->optionCount++].value;
  }
  memcpy(stored, value, size < 2 * sizeof *stored ? size : 2 * sizeof *stored);
  if (level == SOL_SOCKET && name == SO_LINGER) {
    const struct linger *linger = value;
    socket->resetsAtClose = linger->l_onoff && linger->l_linger == 0;
  }
  if (setsTimer(level, name) && (socket->state == IS_CONNECTING || socket->state == IS_CONNECTED)) reportTimers(socket);
  return 0;
}

long doGetsockopt(int fd, int level, int name, void *value, socklen_t *size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(SYS_getsockopt, fd, level, name, value, size);
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    memset(value, 0, *size);
    return 0;
  }
  int64_t found[2] = { defaultOf(socket, level, name) };
  const int64_t *given = optionOf(socket, level, name);
  if (given) memcpy(found, given, sizeof found);
  socklen_t whole = sizeof(int);
  if (level == SOL_SOCKET && name == SO_ERROR) found[0] = -takeError(fd, 0);
  if (level == SOL_SOCKET && name == SO_LINGER) whole = sizeof(struct linger);
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) whole = sizeof(struct timeval);
  if (level == IPPROTO_IP && name == IP_OPTIONS) whole = 0;
  if (*size > whole) *size = whole;
  memcpy(value, found, *size);
  return 0;
}

/*
 * The options of Internet sockets. A real socket checks each value and gives each default. The values are stored, and the harness is
 * told of those that set timers of TCP. flags.c lists the options that are known.
 */
#include "library.h"
#include <netinet/tcp.h>

enum { KEEP_IDLE_SECONDS = 7200, KEEP_INTERVAL_SECONDS = 75, KEEP_PROBES = 9 };
/* The kernel takes these from the settings of the host. */
enum { SEGMENT_BYTES = 1460, MOST_BUFFER_BYTES = 212992 };

/* Returns NULL if the program has not set the option. */
static int64_t *optionOf(const struct socket *socket, int level, int name) {
  for (const struct option *one = socket->options; one < socket->options + socket->optionCount; one++) {
    if (one->level == level && one->name == name) return (int64_t *)one->value;
  }
  return NULL;
}

/* Gives a fresh socket the value, if there is one, and reads the option. The host may lack IPv6, whose known options are plain numbers. */
static long tryOption(const struct socket *socket, int level, int name, struct iovec given, int64_t *found) {
  if (level == IPPROTO_IPV6 && socket->family == AF_INET6) {
    if (given.iov_base && given.iov_len < sizeof(int)) return -EINVAL;
    if (given.iov_base) memcpy(found, given.iov_base, sizeof(int));
    return 0;
  }
  long trial = sys(SYS_socket, AF_INET, socket->type | SOCK_CLOEXEC, 0);
  if (trial < 0) refuse("has no descriptor left to check an option of a socket");
  long result = given.iov_base ? sys(SYS_setsockopt, trial, level, name, given.iov_base, given.iov_len) : 0;
  if (result == 0) result = sys(SYS_getsockopt, trial, level, name, found, &(socklen_t){ 2 * sizeof *found });
  sys(SYS_close, trial);
  return result;
}

static void report(const struct socket *socket, enum kind kind, int name, int usual) {
  const int64_t *given = optionOf(socket, IPPROTO_TCP, name);
  emit(kind, socket - shared->sockets, given ? *given : usual, NULL, 0);
}

/* The simulated network sends the probes of keep-alive, and times out data that is not acknowledged. */
void reportTimers(const struct socket *socket) {
  if (optionOf(socket, IPPROTO_TCP, TCP_USER_TIMEOUT)) report(socket, USER_TIMEOUT, TCP_USER_TIMEOUT, 0);
  const int64_t *keepsAlive = optionOf(socket, SOL_SOCKET, SO_KEEPALIVE);
  if (keepsAlive && *keepsAlive) {
    report(socket, KEEP_INTERVAL, TCP_KEEPINTVL, KEEP_INTERVAL_SECONDS);
    report(socket, KEEP_COUNT, TCP_KEEPCNT, KEEP_PROBES);
    report(socket, KEEP_IDLE, TCP_KEEPIDLE, KEEP_IDLE_SECONDS);
  } else if (keepsAlive) {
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

static bool isTimeout(int level, int name) {
  return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO);
}

static bool isBufferSize(int level, int name) {
  return level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF);
}

static void store(struct socket *socket, int level, int name, const int64_t *value) {
  int64_t *stored = optionOf(socket, level, name);
  if (!stored) {
    if (socket->optionCount == MOST_OPTIONS) refuse("sets more than %d options of a socket", MOST_OPTIONS);
    socket->options[socket->optionCount] = (struct option){ .level = level, .name = name };
    stored = socket->options[socket->optionCount++].value;
  }
  memcpy(stored, value, 2 * sizeof *stored);
  const struct linger *linger = (const void *)value;
  if (level == SOL_SOCKET && name == SO_LINGER) socket->resetsAtClose = linger->l_onoff && linger->l_linger == 0;
  if (level == SOL_SOCKET && name == SO_REUSEADDR) socket->sharing.reusesAddress = *value;
  if (level == SOL_SOCKET && name == SO_REUSEPORT) socket->sharing.reusesPort = *value;
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY) socket->sharing.isOnlyV6 = *value;
}

long doSetsockopt(int fd, int level, int name, const void *value, socklen_t size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(SYS_setsockopt, fd, level, name, value, size);
  int64_t found[2] = { 0 };
  long result = value ? tryOption(socket, level, name, (struct iovec){ (void *)value, size }, found) : size ? -EFAULT : -EINVAL;
  if (result != 0) return result;
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY && socket->local.port != 0) return -EINVAL;
  /* The kernel would round a timeout to the ticks of the host. */
  if (isTimeout(level, name) && (found[0] || found[1])) memcpy(found, value, sizeof found);
  if (isBufferSize(level, name) && *(const unsigned *)value > MOST_BUFFER_BYTES) *found = 2 * MOST_BUFFER_BYTES;
  store(socket, level, name, found);
  if (setsTimer(level, name) && (socket->state == IS_CONNECTING || socket->state == IS_CONNECTED)) reportTimers(socket);
  return 0;
}

static int tcpStateOf(const struct socket *socket) {
  if (socket->state == IS_LISTENING) return TCP_LISTEN;
  if (socket->state == IS_CONNECTING) return TCP_SYN_SENT;
  if (socket->state != IS_CONNECTED || haveBothShut(socket)) return TCP_CLOSE;
  return socket->hasShut ? TCP_FIN_WAIT2 : socket->hasPeerShut ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
}

static long giveOption(const void *found, socklen_t whole, void *value, socklen_t *size) {
  if (*size > whole) *size = whole;
  memcpy(value, found, *size);
  return 0;
}

static socklen_t sizeOfOption(int level, int name) {
  if (level == SOL_SOCKET && name == SO_LINGER) return sizeof(struct linger);
  if (level == SOL_SOCKET && name == SO_PEERCRED) return sizeof(struct ucred);
  if (level == IPPROTO_IP && name == IP_OPTIONS) return 0;
  return isTimeout(level, name) ? sizeof(struct timeval) : sizeof(int);
}

long doGetsockopt(int fd, int level, int name, void *value, socklen_t *size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(SYS_getsockopt, fd, level, name, value, size);
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    struct tcp_info info = { .tcpi_state = tcpStateOf(socket), .tcpi_snd_mss = SEGMENT_BYTES, .tcpi_rcv_mss = SEGMENT_BYTES };
    return giveOption(&info, sizeof info, value, size);
  }
  int64_t found[2] = { 0 };
  const int64_t *given = optionOf(socket, level, name);
  long result = 0;
  if (given) memcpy(found, given, sizeof found);
  else if (level == SOL_SOCKET && name == SO_ERROR) *found = -takeError(fd, 0);
  else if (level == SOL_SOCKET && name == SO_DOMAIN) *found = socket->family;
  else if (level == SOL_SOCKET && name == SO_ACCEPTCONN) *found = socket->state == IS_LISTENING;
  else if (level == IPPROTO_TCP && name == TCP_MAXSEG) *found = SEGMENT_BYTES;
  else if (isBufferSize(level, name)) *found = 2 * SOCKET_BYTES;
  else result = tryOption(socket, level, name, (struct iovec){ 0 }, found);
  return result != 0 ? result : giveOption(found, sizeOfOption(level, name), value, size);
}

/* Internet sockets. Each is a Unix socket whose name has its id, and the scheduler has the other end of each connection. */
#include "library.h"

static int idAt(long number, int fd) {
  struct name name;
  socklen_t size = sizeof name;
  return sys(number, fd, &name, &size) == 0 ? idIn(&name, size) : -1;
}

/* Returns NULL for any other descriptor. An accepted socket has the name of its listener, so its id is in the name of its peer. */
struct socket *socketOf(int fd) {
  int id = idAt(SYS_getpeername, fd);
  if (id <= EXCHANGE_ID) id = idAt(SYS_getsockname, fd);
  return id < 0 ? NULL : &shared->sockets[id];
}

static int idOf(const struct socket *socket) {
  return socket - shared->sockets;
}

/* Returns the error with which the network has ended the connection. As in Linux, only one call gets it. */
long takeError(int fd, long otherwise) {
  struct socket *socket = socketOf(fd);
  if (!socket) return otherwise;
  int error = socket->error;
  socket->error = 0;
  return error != 0 ? -error : otherwise == -ECONNRESET ? 0 : otherwise;
}

static bool bindTo(int fd, int id) {
  struct name name = nameOf(id);
  return sys(SYS_bind, fd, &name, sizeof name) == 0;
}

static struct in6_addr mapped(in_addr_t address) {
  return (struct in6_addr){ .s6_addr32 = { 0, 0, htonl(0xffff), address } };
}

long doSocket(int family, int type, int protocol) {
  if (family == AF_UNIX) return sys(SYS_socket, family, type, protocol);
  /* The C library asks for the interfaces of the host in this way, and does without them. */
  if (family == AF_NETLINK) return -EAFNOSUPPORT;
  int plainType = type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  bool isKnown = (family == AF_INET || family == AF_INET6) && (plainType == SOCK_STREAM || plainType == SOCK_DGRAM);
  if (!isKnown) refuse("calls socket with the family %d and the type %d", family, plainType);
  if (protocol != 0 && protocol != (plainType == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return -EPROTONOSUPPORT;
  long fd = sys(SYS_socket, AF_UNIX, type, 0);
  if (fd < 0) return fd;
  for (int left = LAST_OWN_ID - FIRST_OWN_ID; left >= 0; left--) {
    int id = shared->lastId < FIRST_OWN_ID || shared->lastId == LAST_OWN_ID ? FIRST_OWN_ID : shared->lastId + 1;
    shared->lastId = id;
    if (shared->sockets[id].isHeld || isChosenPort(id) || !bindTo(fd, id)) continue;
    shared->sockets[id] = (struct socket){ .family = family, .type = plainType };
    if (family == AF_INET) shared->sockets[id].local.address = mapped(INADDR_ANY);
    return fd;
  }
  refuse("has too many sockets");
}

static long readEndpoint(const struct socket *socket, const struct sockaddr *given, socklen_t size, struct endpoint *endpoint) {
  if (given->sa_family != socket->family) return -EAFNOSUPPORT;
  const struct sockaddr_in *v4 = (const void *)given;
  const struct sockaddr_in6 *v6 = (const void *)given;
  if (size < (socket->family == AF_INET ? sizeof *v4 : offsetof(struct sockaddr_in6, sin6_scope_id))) return -EINVAL;
  if (socket->family == AF_INET) *endpoint = (struct endpoint){ mapped(v4->sin_addr.s_addr), ntohs(v4->sin_port) };
  else *endpoint = (struct endpoint){ v6->sin6_addr, ntohs(v6->sin6_port) };
  return 0;
}

static void writeEndpoint(const struct socket *socket, struct endpoint endpoint, struct sockaddr *address, socklen_t *size) {
  struct sockaddr_in v4 = { AF_INET, htons(endpoint.port), { endpoint.address.s6_addr32[3] }, { 0 } };
  struct sockaddr_in6 v6 = { AF_INET6, htons(endpoint.port), 0, endpoint.address, 0 };
  socklen_t whole = socket->family == AF_INET ? sizeof v4 : sizeof v6;
  memcpy(address, socket->family == AF_INET ? (void *)&v4 : (void *)&v6, *size < whole ? *size : whole);
  *size = whole;
}

bool isWildcard(const struct in6_addr *address) {
  return IN6_IS_ADDR_UNSPECIFIED(address) || (IN6_IS_ADDR_V4MAPPED(address) && address->s6_addr32[3] == INADDR_ANY);
}

/* As in addresses.ts, 127.100.0.0/16 and 127.200.0.0/16 are the machines of the simulation. */
static bool isLoopback(const struct in6_addr *address) {
  const uint8_t *v4 = address->s6_addr + 12;
  return IN6_IS_ADDR_LOOPBACK(address) || (IN6_IS_ADDR_V4MAPPED(address) && v4[0] == 127 && v4[1] != 100 && v4[1] != 200);
}

/* The name of a socket is free when all processes have closed it. */
bool isOpen(int id) {
  long trial = sys(SYS_socket, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  bool isFree = bindTo(trial, id);
  sys(SYS_close, trial);
  return !isFree;
}

/* Linux could use such a socket again, but the Unix socket behind it is of no further use. */
static bool isSpent(const struct socket *socket) {
  return socket->state == IS_STOPPED || socket->state == IS_REFUSED || (socket->state == IS_FRESH && socket->hasShut);
}

static long bindLocal(int fd, const struct sockaddr *address, socklen_t size) {
  long result = sys(SYS_bind, fd, address, size);
  if (result == -EROFS) refuseWrite(((const struct sockaddr_un *)address)->sun_path);
  return result;
}

long doBind(int fd, const struct sockaddr *address, socklen_t size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return bindLocal(fd, address, size);
  if (socket->state > IS_CONNECTED || haveBothShut(socket)) refuse("binds a socket again after its connection has ended");
  struct socket bound = *socket;
  long result = socket->local.port != 0 ? -EINVAL : readEndpoint(socket, address, size, &bound.local);
  if (result != 0) return result;
  if (socket->type == SOCK_DGRAM && bound.local.port != 0) refuse("listens for UDP datagrams at port %d", bound.local.port);
  const struct in6_addr *wanted = &bound.local.address;
  bool isOwn = isWildcard(wanted) || isLoopback(wanted) || IN6_ARE_ADDR_EQUAL(wanted, &shared->address);
  if (!isOwn) return -EADDRNOTAVAIL;
  if (bound.local.port == 0) bound.local.port = idOf(socket);
  else if (isPortTaken(socket, bound.local)) return -EADDRINUSE;
  else noteChosenPort(socket);
  socket->local = bound.local;
  return 0;
}

/* The harness completes each handshake at once, so the backlog has no limit. */
long doListen(int fd, int backlog) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(SYS_listen, fd, backlog);
  if (socket->state == IS_LISTENING) return 0;
  if (socket->type == SOCK_DGRAM) return -EOPNOTSUPP;
  if (isSpent(socket)) refuse("listens on a socket again after a shutdown or a failure");
  if (socket->state != IS_FRESH) return -EINVAL;
  if (socket->local.port == 0) socket->local.port = idOf(socket);
  long result = socket->local.port != idOf(socket) && isPortTaken(socket, socket->local) ? -EADDRINUSE : sys(SYS_listen, fd, MOST_FILES);
  if (result != 0) return result;
  if (shared->listenerCount == MOST_LISTENERS) refuse("listens at too many ports");
  shared->listeners[shared->listenerCount++] = idOf(socket);
  socket->state = IS_LISTENING;
  socket->isHeld = true;
  emit(LISTEN, idOf(socket), socket->sharing.isOnlyV6, &socket->local, sizeof socket->local);
  return 0;
}

/* Abstract names belong to the machine's network namespace, but a path may lead to a daemon of the host. */
void refuseHostSocket(const struct sockaddr *address, socklen_t size) {
  char path[sizeof(struct sockaddr_un) + 1] = { 0 };
  size_t offset = offsetof(struct sockaddr_un, sun_path);
  if (size <= offset || size > sizeof(struct sockaddr_un) || address->sa_family != AF_UNIX) return;
  memcpy(path, (const char *)address + offset, size - offset);
  struct stat file;
  bool isFound = path[0] != 0 && sys(SYS_newfstatat, AT_FDCWD, path, &file, 0) == 0;
  if (isFound && S_ISSOCK(file.st_mode) && file.st_dev != shared->disk) refuse("connects to %s, a socket of the host", path);
}

static void chooseRoute(struct socket *socket) {
  struct in6_addr *to = &socket->peer.address;
  bool isV4 = IN6_IS_ADDR_V4MAPPED(to);
  struct in6_addr loopback = isV4 ? mapped(htonl(INADDR_LOOPBACK)) : in6addr_loopback;
  if (isWildcard(to)) *to = loopback;
  if (isWildcard(&socket->local.address)) socket->local.address = isLoopback(to) ? loopback : shared->address;
  if (socket->local.port == 0) socket->local.port = idOf(socket);
}

static void beginConnecting(int fd, struct socket *socket) {
  static const char filler[FILLER_BYTES];
  struct name exchange = nameOf(EXCHANGE_ID);
  sys(SYS_setsockopt, fd, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
  bool isLinked = sys(SYS_connect, fd, &exchange, sizeof exchange) == 0;
  if (!isLinked || sys(SYS_sendto, fd, filler, sizeof filler, MSG_DONTWAIT) != sizeof filler) refuse("has too many connections");
  beginServing(false);
  socket->state = IS_CONNECTING;
  socket->isHeld = true;
  emit(CONNECT, idOf(socket), 0, (struct endpoint[]){ socket->peer, socket->local }, 2 * sizeof socket->peer);
  reportTimers(socket);
}

/*
 * Programs connect a UDP socket to learn their own address, so only sending is refused. A socket that is connected to itself may send:
 * PostgreSQL up to version 14 collects its statistics in that way.
 */
static long connectDatagrams(int fd, struct socket *socket) {
  bool isToItself = socket->peer.port == socket->local.port && IN6_ARE_ADDR_EQUAL(&socket->peer.address, &socket->local.address);
  struct name name = isToItself ? nameOf(idOf(socket)) : (struct name){ .family = AF_UNSPEC };
  sys(SYS_setsockopt, fd, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
  return sys(SYS_connect, fd, &name, sizeof name);
}

long doConnect(int fd, const struct sockaddr *address, socklen_t size) {
  struct socket *socket = socketOf(fd);
  if (!socket) {
    refuseHostSocket(address, size);
    return sys(SYS_connect, fd, address, size);
  }
  if (socket->type == SOCK_DGRAM && address->sa_family == AF_UNSPEC) return sys(SYS_connect, fd, address, size);
  if (socket->state == IS_CONNECTED || socket->state == IS_LISTENING || socket->state == IS_ENDED) return -EISCONN;
  if (isSpent(socket) && socket->error == 0) refuse("connects a socket again after a shutdown or a failure");
  bool isFirst = socket->state == IS_FRESH;
  if (isFirst) {
    long result = readEndpoint(socket, address, size, &socket->peer);
    if (result != 0) return result;
    chooseRoute(socket);
    if (socket->type == SOCK_DGRAM) return connectDatagrams(fd, socket);
    beginConnecting(fd, socket);
  }
  long result = socket->state == IS_CONNECTING ? awaitReady(fd, POLLOUT) : 0;
  if (result == -EAGAIN) return isFirst ? -EINPROGRESS : -EALREADY;
  return result == 0 && socket->state == IS_REFUSED ? takeError(fd, -ECONNREFUSED) : result;
}

long doAccept(int fd, struct sockaddr *address, socklen_t *size, int flags) {
  int isListening = false;
  long result = sys(SYS_getsockopt, fd, SOL_SOCKET, SO_ACCEPTCONN, &isListening, &(socklen_t){ sizeof isListening });
  while (result == 0 && isListening && !isReady(fd, POLLIN)) result = awaitReady(fd, POLLIN);
  if (result != 0) return result;
  const struct socket *listener = socketOf(fd);
  if (listener && listener->state == IS_STOPPED) return -EINVAL;
  long accepted = sys(SYS_accept4, fd, NULL, NULL, flags);
  if (accepted < 0) return accepted;
  struct socket *socket = socketOf(accepted);
  if (socket) {
    sys(SYS_setsockopt, accepted, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
    reportTimers(socket);
  }
  beginServing(true);
  if (address && socket) writeEndpoint(socket, socket->peer, address, size);
  else if (address) sys(SYS_getpeername, accepted, address, size);
  return accepted;
}

/* The connections that the program has not accepted are reset. */
static void stopListening(int fd, struct socket *listener) {
  while (isReady(fd, POLLIN)) {
    long accepted = sys(SYS_accept4, fd, NULL, NULL, 0);
    if (accepted < 0) refuse("has no descriptor left to shut down a listening socket");
    socketOf(accepted)->resetsAtClose = true;
    sys(SYS_close, accepted);
  }
  listener->state = IS_STOPPED;
  sys(SYS_shutdown, fd, SHUT_RDWR);
}

static bool isConnected(const struct socket *socket) {
  return socket->state == IS_CONNECTED && !haveBothShut(socket);
}

long doShutdown(int fd, int how) {
  struct socket *socket = socketOf(fd);
  if (!socket || socket->type == SOCK_DGRAM || how < SHUT_RD || how > SHUT_RDWR) return sys(SYS_shutdown, fd, how);
  if (socket->state == IS_CONNECTING) refuse("shuts down a socket while it connects");
  if (socket->state == IS_LISTENING) {
    if (how != SHUT_WR) stopListening(fd, socket);
    return 0;
  }
  long result = isConnected(socket) ? 0 : -ENOTCONN;
  socket->hasPeerShut |= how != SHUT_WR && socket->state == IS_STOPPED;
  socket->hasShut |= how != SHUT_RD || socket->state == IS_FRESH;
  return sys(SYS_shutdown, fd, how) ?: result;
}

/* `getsockname` or `getpeername` */
long doGetName(long number, int fd, struct sockaddr *address, socklen_t *size) {
  struct socket *socket = socketOf(fd);
  if (!socket) return sys(number, fd, address, size);
  bool hasPeer = socket->type == SOCK_DGRAM ? idAt(SYS_getpeername, fd) >= 0 : isConnected(socket);
  if (number == SYS_getpeername && !hasPeer) return -ENOTCONN;
  writeEndpoint(socket, number == SYS_getpeername ? socket->peer : socket->local, address, size);
  return 0;
}

/* The scheduler's ends of the machine's TCP connections. It passes their bytes to the harness and back. */
#include "scheduler.h"

static struct connection {
  int fd;
  /* The program's socket has no room for more bytes. */
  bool isFull;
  /* The program has ended its direction. */
  bool isShut;
  /* It did so before its peer, so the connection will be in TIME_WAIT on this machine. */
  bool hasEndedFirst;
  /* NULL if the port of the connection is its id. */
  struct portUse *use;
  /* The program may send so many more bytes. */
  int64_t credit;
} connections[IDS];

/* The data of an event in READERS_FD is the number of a bit of `interest`, or one of these. */
enum { OF_WRITERS = 1 << 20, OF_CONNECTION = 1 << 21 };

static const int64_t TIME_WAIT_US = 60000000;

static int exchangeFd;
static char buffer[2 * SOCKET_BYTES];

static int newSocket(void) {
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  require(fd >= 0, "has too many connections");
  return fd;
}

static bool bindTo(int fd, int id) {
  struct name name = nameOf(id);
  return bind(fd, (void *)&name, sizeof name) == 0;
}

static void watchInput(int fd, uint32_t data) {
  struct epoll_event wanted = { EPOLLIN, { .u32 = data } };
  require(epoll_ctl(READERS_FD, EPOLL_CTL_ADD, fd, &wanted) == 0, "has too many connections");
}

void beginConnections(void) {
  exchangeFd = newSocket();
  require(bindTo(exchangeFd, EXCHANGE_ID) && listen(exchangeFd, MOST_FILES) == 0, "cannot listen");
  watchInput(exchangeFd, OF_CONNECTION + EXCHANGE_ID);
  watchInput(WRITERS_FD, OF_WRITERS);
}

static void watch(int id, int operation) {
  struct connection *one = &connections[id];
  struct epoll_event wanted = { 0, { .u32 = OF_CONNECTION + id } };
  if (one->credit > 0 && !one->isShut) wanted.events |= EPOLLIN;
  if (one->isFull) wanted.events |= EPOLLOUT;
  epoll_ctl(READERS_FD, operation, one->fd, &wanted);
}

/* Connections with the same local address and options share an entry. Otherwise the entry that has ended first is used again. */
static struct portUse *usePort(const struct socket *socket) {
  struct portUse *chosen = NULL;
  for (struct portUse *use = shared->portUses; use < shared->portUses + MOST_PORTS; use++) {
    bool isSame = use->local.port == socket->local.port && IN6_ARE_ADDR_EQUAL(&use->local.address, &socket->local.address);
    if (isSame && !memcmp(&use->sharing, &socket->sharing, sizeof use->sharing)) {
      use->connections++;
      return use;
    }
    if (use->connections == 0 && (!chosen || use->untilUs < chosen->untilUs)) chosen = use;
  }
  if (!chosen) fail("has connections at too many ports", 0);
  *chosen = (struct portUse){ socket->local, socket->sharing, .connections = 1 };
  return chosen;
}

void addConnection(int id, int fd, int64_t credit) {
  connections[id] = (struct connection){ .fd = fd, .credit = credit };
  const struct socket *socket = &shared->sockets[id];
  if (socket->local.port != 0 && socket->local.port != id) connections[id].use = usePort(socket);
  setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){ SOCKET_BYTES }, sizeof(int));
  watch(id, EPOLL_CTL_ADD);
}

static void closeConnection(int id, bool isReset) {
  struct connection *one = &connections[id];
  if (one->use) one->use->connections--;
  if (one->use && one->hasEndedFirst && !isReset) one->use->untilUs = shared->nowUs + TIME_WAIT_US;
  close(one->fd);
  one->fd = 0;
  shared->sockets[id].isHeld = false;
}

static void reportClose(int id, bool isReset) {
  const struct socket *socket = &shared->sockets[id];
  isReset |= (socket->resetsAtClose || socket->hasDroppedBytes) && !haveBothShut(socket);
  /* The peer gets the FIN of an earlier shutdown before the reset. */
  if (isReset && socket->hasShut && !connections[id].isShut) emit(SHUT, id, 0, NULL, 0);
  emit(CLOSE, id, isReset, NULL, 0);
  closeConnection(id, isReset);
}

void closeAllConnections(void) {
  for (int id = 0; id < IDS; id++) {
    if (connections[id].fd > 0) reportClose(id, true);
  }
}

/* An outgoing connection has no credit until the harness has established it. */
static void acceptOutgoing(void) {
  for (;;) {
    struct name from;
    int fd = accept4(exchangeFd, (void *)&from, &(socklen_t){ sizeof from }, SOCK_NONBLOCK | SOCK_CLOEXEC);
    require(fd >= 0 || errno == EAGAIN, "has too many connections");
    if (fd < 0) return;
    addConnection(from.id, fd, 0);
  }
}

static void takeBytes(int id, uint32_t events) {
  struct connection *one = &connections[id];
  bool isClosed = events & EPOLLHUP;
  if (isClosed && shared->sockets[id].state == IS_CONNECTING) return reportClose(id, true);
  ssize_t size = 1;
  while (one->credit > 0 && (size = read(one->fd, buffer, sizeof buffer)) > 0) {
    one->credit -= size;
    pass(DATA, id, buffer, size);
  }
  bool hasRoom = one->isFull && events & EPOLLOUT;
  if (hasRoom) {
    emit(ROOM, id, 0, NULL, 0);
    one->isFull = false;
  }
  /* A close with unread bytes is a reset, unless both sides have sent their FIN already. */
  if (size < 0 && errno != EAGAIN) return reportClose(id, !haveBothShut(&shared->sockets[id]));
  if (size == 0 && !one->isShut) one->hasEndedFirst = !shared->sockets[id].hasPeerShut;
  if (size == 0 && isClosed) return reportClose(id, false);
  if (size == 0 && !one->isShut) {
    emit(SHUT, id, 0, NULL, 0);
    one->isShut = true;
  }
  if (hasRoom || size == 0 || one->credit <= 0) watch(id, EPOLL_CTL_MOD);
}

static void wakeInterested(uint32_t bit) {
  EACH_SLOT(one) {
    if (one->interest.words[bit / 64] >> bit % 64 & 1) one->isDue = true;
  }
}

static void wakeWriters(void) {
  static struct epoll_event ready[MOST_FILES];
  int count = epoll_wait(WRITERS_FD, ready, MOST_FILES, 0);
  for (int at = 0; at < count; at++) wakeInterested(ready[at].data.u32);
}

static int byData(const void *left, const void *right) {
  return (int)((const struct epoll_event *)left)->data.u32 - (int)((const struct epoll_event *)right)->data.u32;
}

/* Takes the bytes that the program has sent, and wakes the threads whose descriptors have changed. */
void collectEvents(void) {
  static struct epoll_event ready[2 * MOST_FILES];
  int count = epoll_wait(READERS_FD, ready, COUNT(ready), 0);
  /* Killed processes close their sockets in any order. */
  if (count > 1) qsort(ready, count, sizeof *ready, byData);
  bool hasRead = false;
  for (int at = 0; at < count; at++) {
    uint32_t data = ready[at].data.u32;
    if (data < INTEREST_BITS) wakeInterested(data);
    else if (data == OF_WRITERS) wakeWriters();
    else if (data == OF_CONNECTION + EXCHANGE_ID) acceptOutgoing();
    else takeBytes(data - OF_CONNECTION, ready[at].events);
    hasRead |= data > OF_CONNECTION;
  }
  /* A writer may have waited for the room that this has made. */
  if (hasRead) wakeWriters();
}

/* The library does not see `close`, and several processes may share a listener. Its name is free when the last of them has closed it. */
void forgetClosedListeners(void) {
  static int trialFd;
  for (int at = shared->listenerCount - 1; at >= 0; at--) {
    if (trialFd == 0) trialFd = newSocket();
    int id = shared->listeners[at];
    if (shared->sockets[id].state == IS_LISTENING && !bindTo(trialFd, id)) continue;
    close(trialFd);
    trialFd = 0;
    shared->sockets[id].isHeld = false;
    shared->listeners[at] = shared->listeners[--shared->listenerCount];
    emit(UNLISTEN, id, 0, NULL, 0);
  }
}

/* The bytes of an OPEN order. */
struct opening {
  struct in6_addr local;
  struct in6_addr peer;
  uint16_t peerPort;
  uint16_t listener;
};

void openConnection(struct record order, const char *bytes) {
  struct opening opening = { 0 };
  memcpy(&opening, bytes, order.size < sizeof opening ? order.size : sizeof opening);
  struct socket *accepted = &shared->sockets[order.id];
  *accepted = shared->sockets[opening.listener];
  accepted->state = IS_CONNECTED;
  accepted->local.address = opening.local;
  accepted->peer = (struct endpoint){ opening.peer, opening.peerPort };
  int fd = newSocket();
  struct name to = nameOf(opening.listener);
  bool isAccepted = bindTo(fd, order.id) && connect(fd, (void *)&to, sizeof to) == 0;
  addConnection(order.id, fd, order.value);
  if (!isAccepted) reportClose(order.id, true);
}

static void establish(int id, int64_t credit) {
  struct connection *one = &connections[id];
  if (read(one->fd, buffer, FILLER_BYTES) != FILLER_BYTES) return reportClose(id, true);
  shared->sockets[id].state = IS_CONNECTED;
  one->credit = credit;
  watch(id, EPOLL_CTL_MOD);
}

static void giveBytes(int id, const char *bytes, size_t size) {
  struct connection *one = &connections[id];
  ssize_t taken = send(one->fd, bytes, size, MSG_NOSIGNAL);
  /* After SHUT_RD, TCP still accepts bytes, but a Unix socket never will. */
  if (taken < 0 && errno == EPIPE) {
    shared->sockets[id].hasDroppedBytes = true;
    taken = size;
  }
  emit(TAKEN, id, taken < 0 ? 0 : taken, NULL, 0);
  one->isFull = taken < (ssize_t)size;
  if (one->isFull) watch(id, EPOLL_CTL_MOD);
}

void serveConnection(struct record order, const char *bytes) {
  struct connection *one = &connections[order.id];
  struct socket *seen = &shared->sockets[order.id];
  if (one->fd == 0) return;
  switch (order.kind) {
    case CONNECTED: return establish(order.id, order.value);
    case DATA: return giveBytes(order.id, bytes, order.size);
    case CREDIT: {
      one->credit += order.value;
      return watch(order.id, EPOLL_CTL_MOD);
    }
    case SHUT:
      seen->hasPeerShut = true;
      shutdown(one->fd, SHUT_WR);
      return;
    case CLOSE:
      seen->error = order.value;
      seen->state = seen->state == IS_CONNECTING ? IS_REFUSED : IS_ENDED;
      return closeConnection(order.id, order.value != 0);
  }
}

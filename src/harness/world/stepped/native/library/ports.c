/* Decides as Linux does whether a TCP socket may take a port. */
#include "library.h"

static bool covers(struct endpoint wide, struct sharing sharing, struct endpoint other) {
  if (!isWildcard(&wide.address)) return IN6_ARE_ADDR_EQUAL(&wide.address, &other.address);
  if (IN6_IS_ADDR_V4MAPPED(&wide.address)) return IN6_IS_ADDR_V4MAPPED(&other.address);
  return !IN6_IS_ADDR_V4MAPPED(&other.address) || !sharing.isOnlyV6;
}

static bool collides(struct endpoint wanted, struct sharing own, struct endpoint taken, struct sharing other, bool isListening) {
  if (wanted.port != taken.port || (own.reusesPort && other.reusesPort)) return false;
  if (own.reusesAddress && other.reusesAddress && !isListening) return false;
  return covers(wanted, own, taken) || covers(taken, other, wanted);
}

static bool isHeldBy(int id, const struct socket *socket, struct endpoint wanted) {
  const struct socket *other = &shared->sockets[id];
  if (other == socket || other->type != SOCK_STREAM) return false;
  return collides(wanted, socket->sharing, other->local, other->sharing, other->state == IS_LISTENING) && isOpen(id);
}

static bool isActive(const struct portUse *use) {
  return use->connections > 0 || use->untilUs > shared->nowUs;
}

/* A socket that has not chosen its port has its id as the port. */
bool isPortTaken(const struct socket *socket, struct endpoint wanted) {
  if (socket->type != SOCK_STREAM) return false;
  if (wanted.port >= FIRST_OWN_ID && isHeldBy(wanted.port, socket, wanted)) return true;
  for (int at = 0; at < shared->boundCount; at++) {
    if (isHeldBy(shared->bound[at], socket, wanted)) return true;
  }
  for (const struct portUse *use = shared->portUses; use < shared->portUses + MOST_PORTS; use++) {
    if (isActive(use) && collides(wanted, socket->sharing, use->local, use->sharing, false)) return true;
  }
  return false;
}

/* A new socket must not get such a port as its id. */
bool isChosenPort(int port) {
  for (int at = 0; at < shared->boundCount; at++) {
    if (shared->sockets[shared->bound[at]].local.port == port) return true;
  }
  return false;
}

void noteChosenPort(const struct socket *socket) {
  for (int at = shared->boundCount - 1; at >= 0; at--) {
    if (!isOpen(shared->bound[at])) shared->bound[at] = shared->bound[--shared->boundCount];
  }
  if (shared->boundCount == MOST_PORTS) refuse("binds more than %d sockets to ports", MOST_PORTS);
  shared->bound[shared->boundCount++] = socket - shared->sockets;
}

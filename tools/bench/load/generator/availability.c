/* Finds out when servers take writes: after their start, and after their leader was killed. */
#include "generator.h"
#include <signal.h>

enum { TIMEOUT_MS = 10000 };
/* The writes before the kill are not measured, so a busy host may take its time. */
enum { SETTLE_TIMEOUT_MS = 60000 };
static const char PATH[] = "/probe";
/* The leader is killed after so many seconds of writes. */
static const double SETTLE_SECONDS = 1.5;

/* Sends the queued request and waits for its reply. Closes the connection if that fails. */
static bool exchange(Session *session, int timeout_ms) {
  Reply reply;
  bool is_alive = session_flush(session);
  while (is_alive && !session_reply(session, &reply)) {
    is_alive = is_readable(session->fd, timeout_ms) && session_receive(session);
  }
  if (is_alive && (reply.error == 0 || reply.error == NODE_EXISTS)) return true;
  close(session->fd);
  return false;
}

static bool connect_to(Session *session, int server, int timeout_ms) {
  return session_open(session, options.ports[server], TIMEOUT_MS) && exchange(session, timeout_ms);
}

static bool call(Session *session, int op) {
  session_request(session, op, PATH, false, now());
  return exchange(session, TIMEOUT_MS);
}

static bool answers_ruok(int server) {
  int fd = dial(options.ports[server]);
  if (fd < 0) return false;
  char answer[4];
  bool is_ok = write(fd, "ruok", 4) == 4 && is_readable(fd, 200) && read(fd, answer, 4) == 4;
  close(fd);
  return is_ok && memcmp(answer, "imok", 4) == 0;
}

/* Waits until each server has taken a write. Prints the time of the first one, in milliseconds of the monotonic clock. */
void run_probe(void) {
  bool is_running[SERVERS_MAX] = {false}, has_written[SERVERS_MAX] = {false};
  double first_at = 0, deadline = now() + options.seconds;
  for (int left = options.server_count; left > 0; usleep(1000)) {
    if (now() > deadline) fail("%d servers took no write within %.0f s", left, options.seconds);
    for (int server = 0; server < options.server_count; server++) {
      if (!is_running[server]) is_running[server] = answers_ruok(server);
      if (!is_running[server] || has_written[server]) continue;
      Session session = {0};
      if (!connect_to(&session, server, 1000) || !call(&session, OP_CREATE)) continue;
      if (first_at == 0) first_at = now();
      has_written[server] = true;
      left--;
      if (call(&session, OP_CLOSE)) close(session.fd);
    }
  }
  printf("{\"value\":%f}\n", first_at * 1000);
}

/*
 * One client writes through the first server, and kills the last one, which must be the leader. Prints the milliseconds
 * from the kill to the first write after its session has reconnected.
 */
void run_failover(void) {
  Session session = {0};
  if (!connect_to(&session, 0, TIMEOUT_MS)) fail("cannot open a session");
  for (double until = now() + SETTLE_SECONDS; now() < until;) {
    session_request(&session, OP_SET, PATH, false, now());
    if (!exchange(&session, SETTLE_TIMEOUT_MS)) fail("a write failed before the leader was killed");
  }
  if (kill(options.pids[options.server_count - 1], SIGKILL) != 0) fail("cannot kill the leader: %m");
  double killed_at = now(), deadline = killed_at + options.seconds;
  while (call(&session, OP_SET)) {
    if (now() > deadline) fail("writes went on, so the killed server was not the leader");
  }
  for (int attempt = 1; now() < deadline; attempt++) {
    usleep(2000);
    if (!connect_to(&session, attempt % options.server_count, TIMEOUT_MS) || !call(&session, OP_SET)) continue;
    printf("{\"value\":%f}\n", (now() - killed_at) * 1000);
    return;
  }
  fail("no write succeeded within %.0f s after the leader was killed", options.seconds);
}

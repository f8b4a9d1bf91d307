/* Closed-loop loads: each reply causes the next request. Sessions are spread evenly over the servers. */
#include "generator.h"
#include <sys/epoll.h>

enum { KEYS = 1000, SESSION_TIMEOUT_MS = 30000, BATCH = 64, EVENTS_MAX = 1024 };
/* Fewer than the 50 connections that Java's listeners keep waiting. */
enum { HANDSHAKES_MAX = 40 };

typedef struct {
  int created, deleted;
  Session session;
} Client;

/* Reacts to a reply that came at `time`. */
typedef void Handler(Client *client, const Reply *reply, double time);

static Client *clients;
static int client_count, epoll_fd, awaited_count;
static char root[16], watched[PATH_MAX_BYTES], keys[KEYS][PATH_MAX_BYTES];

static void request(Client *client, int op, const char *path, double time) {
  session_request(&client->session, op, path, path == watched, time);
  awaited_count++;
}

static void flush(Client *client) {
  if (!session_flush(&client->session)) fail("the server closed a connection");
}

static void open_client(Client *client) {
  Session *session = &client->session;
  int port = options.ports[(client - clients) % options.server_count];
  session->id = session->zxid = 0;
  memset(session->password, 0, sizeof session->password);
  if (!session_open(session, port, SESSION_TIMEOUT_MS)) fail("cannot connect to port %d: %m", port);
  struct epoll_event event = {.events = EPOLLIN, .data.ptr = client};
  if (epoll_ctl(epoll_fd, EPOLL_CTL_ADD, session->fd, &event) != 0) fail("cannot poll a socket: %m");
  awaited_count++;
  flush(client);
}

/* Waits for input, and handles it. `handler` may be NULL. */
static void turn(Handler *handler) {
  struct epoll_event events[EVENTS_MAX];
  int count = epoll_wait(epoll_fd, events, EVENTS_MAX, SESSION_TIMEOUT_MS);
  if (count == 0) fail("%d replies or events did not come within %d ms", awaited_count, SESSION_TIMEOUT_MS);
  for (int index = 0; index < count; index++) {
    Client *client = events[index].data.ptr;
    if (!session_receive(&client->session)) fail("the server closed a connection");
    double time = now();
    for (Reply reply; session_reply(&client->session, &reply);) {
      if (reply.error != 0) fail("operation %d failed with error %d", reply.op, reply.error);
      if (--awaited_count < 0) fail("an event came without a change");
      if (reply.op == OP_CLOSE) close(client->session.fd);
      if (handler != NULL) handler(client, &reply, time);
    }
    flush(client);
  }
}

static void drain(Handler *handler) {
  while (awaited_count > 0) turn(handler);
}

/* Each client from `first` on sends this request and gets its reply. */
static void ask_all(int first, int op, const char *path) {
  for (int index = first; index < client_count; index++) {
    request(&clients[index], op, path, now());
    flush(&clients[index]);
  }
  drain(NULL);
}

/* Each client acts as if it had got `depth` replies. */
static void fill_pipelines(Handler *handler, int depth) {
  for (int index = 0; index < client_count; index++) {
    double time = now();
    for (int count = 0; count < depth; count++) handler(&clients[index], &(Reply){.sent_at = time}, time);
    flush(&clients[index]);
  }
}

static void open_all(int count) {
  sprintf(root, "/b%d", options.size_bytes);
  sprintf(watched, "%s/w", root);
  for (int key = 0; key < KEYS; key++) sprintf(keys[key], "%s/p0000/n%07d", root, key);
  client_count = count;
  clients = calloc(count, sizeof *clients);
  if (clients == NULL) fail("there is no memory for %d sessions", count);
  epoll_fd = epoll_create1(0);
  for (int index = 0; index < count; index++) {
    open_client(&clients[index]);
    while (awaited_count >= HANDSHAKES_MAX) turn(NULL);
  }
  drain(NULL);
  /* A follower may not have applied the setup yet. */
  ask_all(0, OP_SYNC, root);
}

static void measure(Handler *handler) {
  measure_begin();
  fill_pipelines(handler, options.depth);
  while (measure_continues()) turn(handler);
}

/* Creates the nodes that the other loads need. */
void run_setup(void) {
  open_all(1);
  const char *names[] = {"", "/c", "/w", "/p0000"};
  for (size_t index = 0; index < sizeof names / sizeof *names; index++) {
    char path[PATH_MAX_BYTES];
    sprintf(path, "%s%s", root, names[index]);
    ask_all(0, OP_CREATE, path);
  }
  for (int key = 0; key < KEYS; key++) {
    request(clients, OP_CREATE, keys[key], now());
    flush(clients);
    while (awaited_count >= BATCH) turn(NULL);
  }
  drain(NULL);
  ask_all(0, OP_CLOSE, NULL);
  printf("{\"value\":%d}\n", KEYS);
}

static void read_or_write(Client *client, const Reply *reply, double time) {
  measure_count(1, time - reply->sent_at);
  int op = lrand48() % 100 < options.read_percent ? OP_GET : OP_SET;
  request(client, op, keys[lrand48() % KEYS], time);
}

void run_requests(void) {
  open_all(options.sessions);
  measure(read_or_write);
  drain(NULL);
  ask_all(0, OP_CLOSE, NULL);
}

static void request_own_node(Client *client, int op, int number, double time) {
  char path[PATH_MAX_BYTES];
  sprintf(path, "%s/c/client-%05d-%08d", root, (int)(client - clients), number);
  request(client, op, path, time);
}

static void create_next(Client *client, const Reply *reply, double time) {
  measure_count(1, time - reply->sent_at);
  request_own_node(client, OP_CREATE, client->created++, time);
}

static void delete_next(Client *client, const Reply *reply, double time) {
  if (client->deleted < client->created) request_own_node(client, OP_DELETE, client->deleted++, time);
}

/* The nodes are deleted afterwards, so that later rows have the same tree on both servers. */
void run_creates(void) {
  open_all(options.sessions);
  measure(create_next);
  drain(NULL);
  fill_pipelines(delete_next, BATCH);
  drain(delete_next);
  ask_all(0, OP_CLOSE, NULL);
}

/* The request carries the time of the handshake, so that its latency covers the whole session. */
static void close_when_open(Client *client, const Reply *reply, double time) {
  if (reply->op == OP_CONNECT) request(client, OP_CLOSE, NULL, reply->sent_at);
}

static void close_and_reopen(Client *client, const Reply *reply, double time) {
  close_when_open(client, reply, time);
  if (reply->op != OP_CLOSE) return;
  measure_count(1, time - reply->sent_at);
  open_client(client);
}

void run_churn(void) {
  open_all(options.sessions);
  measure(close_and_reopen);
  drain(close_when_open);
}

/* Client 0 changes a node that all others watch. The rate includes setting the watches again; the latency does not. */
void run_watches(void) {
  open_all(options.sessions + 1);
  measure_begin();
  while (measure_continues()) {
    ask_all(1, OP_GET, watched);
    double changed_at = now();
    request(clients, OP_SET, watched, changed_at);
    flush(clients);
    awaited_count += options.sessions;
    drain(NULL);
    measure_count(options.sessions, now() - changed_at);
  }
  ask_all(0, OP_CLOSE, NULL);
}

/* A load generator for ZooKeeper's client protocol. It has one thread, and shares no code with either server. */
#pragma once
#define _GNU_SOURCE
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SERVERS_MAX = 8, DEPTH_MAX = 128, DATA_MAX_BYTES = 1024, PATH_MAX_BYTES = 64 };
enum { OP_CONNECT = 0, OP_CREATE = 1, OP_DELETE = 2, OP_GET = 4, OP_SET = 5, OP_SYNC = 9, OP_CLOSE = -11 };
/* Not an operation of the protocol: marks a watch event among the replies. */
enum { OP_EVENT = -100 };
enum { NODE_EXISTS = -110 };

/* main.c */

typedef struct {
  /* Of the servers, which listen on 127.0.0.1. */
  int ports[SERVERS_MAX], pids[SERVERS_MAX], server_count;
  int sessions, depth, size_bytes, read_percent;
  double warmup_seconds, seconds;
} Options;

extern Options options;
/* Every node holds the first `size_bytes` of these. */
extern uint8_t pattern[DATA_MAX_BYTES];
_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* session.c */

typedef struct {
  int op;
  double sent_at;
} Pending;

typedef struct {
  int fd;
  int64_t id, zxid;
  uint8_t password[16];
  /* The xids of the next request and the next reply. The handshake counts as 0. */
  int sent, answered;
  Pending pending[DEPTH_MAX];
  int input_start, input_end, output_end;
  uint8_t input[16384], output[8192];
} Session;

typedef struct {
  int op, error;
  double sent_at;
} Reply;

/* Returns a socket, or -1. */
int dial(int port);
bool is_readable(int fd, int timeout_ms);
/* Connects and queues the handshake, which resumes the session if it has an id. */
bool session_open(Session *session, int port, int timeout_ms);
/* Queues a request. Only OP_GET uses `watch`, and OP_CLOSE has no path. */
void session_request(Session *session, int op, const char *path, bool watch, double time);
/* Both return false if the connection is lost. */
bool session_flush(Session *session);
bool session_receive(Session *session);
/* Takes the next received reply, if there is one. Ends the program if it is wrong. */
bool session_reply(Session *session, Reply *reply);

/* measure.c */

/* Seconds of the monotonic clock. */
double now(void);
void measure_begin(void);
/* Opens and closes the measured window. Returns false when it is over, and the result is printed. */
bool measure_continues(void);
/* Has no effect outside of the window. */
void measure_count(int operations, double latency_seconds);

/* load.c */

void run_setup(void);
void run_requests(void);
void run_creates(void);
void run_churn(void);
void run_watches(void);

/* availability.c */

void run_probe(void);
void run_failover(void);

/* One session: encodes requests, and checks each reply. Sockets block, because all pending output fits into the kernel. */
#include "generator.h"
#include <arpa/inet.h>
#include <endian.h>
#include <netinet/tcp.h>
#include <poll.h>

enum { HEADER_BYTES = 16, STAT_BYTES = 68, STAT_DATA_LENGTH_AT = 52, REQUEST_MAX_BYTES = DATA_MAX_BYTES + 256 };
enum { EVENT_XID = -1, DATA_CHANGED = 3, SYNC_CONNECTED = 3, ANY_VERSION = -1, ALL_PERMISSIONS = 31 };

int dial(int port) {
  int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  if (fd < 0) fail("cannot open a socket: %m (see ulimit -Hn)");
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  if (connect(fd, (struct sockaddr *)&address, sizeof address) == 0) return fd;
  close(fd);
  return -1;
}

bool is_readable(int fd, int timeout_ms) {
  return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, timeout_ms) > 0;
}

static void put(Session *session, const void *bytes, int length) {
  memcpy(session->output + session->output_end, bytes, length);
  session->output_end += length;
}

static void put_bool(Session *session, bool value) { put(session, &(uint8_t){value}, 1); }
static void put_int(Session *session, int32_t value) { put(session, &(uint32_t){htobe32(value)}, 4); }
static void put_long(Session *session, int64_t value) { put(session, &(uint64_t){htobe64(value)}, 8); }

static void put_buffer(Session *session, const void *bytes, int length) {
  put_int(session, length);
  put(session, bytes, length);
}

static void put_text(Session *session, const char *text) { put_buffer(session, text, strlen(text)); }

static int32_t int_at(const uint8_t *bytes) {
  uint32_t value;
  memcpy(&value, bytes, 4);
  return be32toh(value);
}

static int64_t long_at(const uint8_t *bytes) { return (uint64_t)int_at(bytes) << 32 | (uint32_t)int_at(bytes + 4); }

/* Fills in the length of the frame that begins at `start`, and expects its reply. */
static void end_frame(Session *session, int start, int op, double time) {
  memcpy(session->output + start, &(uint32_t){htobe32(session->output_end - start - 4)}, 4);
  session->pending[session->sent++ % DEPTH_MAX] = (Pending){op, time};
}

bool session_open(Session *session, int port, int timeout_ms) {
  session->sent = session->answered = session->input_start = session->input_end = 0;
  session->output_end = 4;
  put_int(session, 0); /* protocol version */
  put_long(session, session->zxid);
  put_int(session, timeout_ms);
  put_long(session, session->id);
  put_buffer(session, session->password, sizeof session->password);
  put_bool(session, false); /* read-only */
  end_frame(session, 0, OP_CONNECT, now());
  session->fd = dial(port);
  return session->fd >= 0;
}

void session_request(Session *session, int op, const char *path, bool watch, double time) {
  bool is_full = session->output_end + REQUEST_MAX_BYTES > (int)sizeof session->output;
  if (is_full && !session_flush(session)) fail("the server closed a connection");
  int start = session->output_end;
  session->output_end += 4;
  put_int(session, session->sent);
  put_int(session, op);
  if (op != OP_CLOSE) put_text(session, path);
  if (op == OP_GET) put_bool(session, watch);
  if (op == OP_SET || op == OP_CREATE) put_buffer(session, pattern, options.size_bytes);
  if (op == OP_SET || op == OP_DELETE) put_int(session, ANY_VERSION);
  if (op == OP_CREATE) {
    put_int(session, 1); /* entries of the ACL */
    put_int(session, ALL_PERMISSIONS);
    put_text(session, "world");
    put_text(session, "anyone");
    put_int(session, 0); /* persistent */
  }
  end_frame(session, start, op, time);
}

bool session_flush(Session *session) {
  int length = session->output_end;
  session->output_end = 0;
  return length == 0 || send(session->fd, session->output, length, 0) == length;
}

bool session_receive(Session *session) {
  int kept = session->input_end - session->input_start;
  memmove(session->input, session->input + session->input_start, kept);
  ssize_t length = recv(session->fd, session->input + kept, sizeof session->input - kept, 0);
  session->input_start = 0;
  session->input_end = kept + (length > 0 ? length : 0);
  return length > 0;
}

static bool is_stat(const uint8_t *bytes, int length) {
  return length == STAT_BYTES && int_at(bytes + STAT_DATA_LENGTH_AT) == options.size_bytes;
}

static bool is_path(const uint8_t *bytes, int length) { return length > 4 && int_at(bytes) == length - 4; }

static bool is_correct(int op, const uint8_t *body, int length) {
  int size = options.size_bytes;
  switch (op) {
  case OP_GET:
    return length > 4 + size && int_at(body) == size && memcmp(body + 4, pattern, size) == 0 &&
           is_stat(body + 4 + size, length - 4 - size);
  case OP_SET:
    return is_stat(body, length);
  case OP_CREATE:
  case OP_SYNC:
    return is_path(body, length);
  case OP_EVENT:
    return length > 8 && int_at(body) == DATA_CHANGED && int_at(body + 4) == SYNC_CONNECTED &&
           is_path(body + 8, length - 8);
  default:
    return length == 0;
  }
}

/* int version, int timeout, long session, buffer password */
static void read_handshake(Session *session, const uint8_t *frame, int length) {
  if (length < 36 || int_at(frame + 4) <= 0) fail("the server refused or expired a session");
  session->id = long_at(frame + 8);
  memcpy(session->password, frame + 20, sizeof session->password);
}

/* int xid, long zxid, int error. Returns the error. */
static int read_header(Session *session, const uint8_t *frame, int xid) {
  if (int_at(frame) != xid) fail("reply %d came instead of %d", int_at(frame), xid);
  int64_t zxid = long_at(frame + 4);
  if (zxid > 0 && zxid < session->zxid) fail("the zxid of a session went back");
  if (zxid > 0) session->zxid = zxid;
  return int_at(frame + 12);
}

bool session_reply(Session *session, Reply *reply) {
  int available = session->input_end - session->input_start - 4;
  if (available < 0) return false;
  const uint8_t *frame = session->input + session->input_start + 4;
  int length = int_at(frame - 4);
  if (length < HEADER_BYTES || length > (int)sizeof session->input - 4) fail("a frame has %d bytes", length);
  if (available < length) return false;
  session->input_start += 4 + length;
  if (int_at(frame) == EVENT_XID) {
    *reply = (Reply){.op = OP_EVENT};
  } else {
    if (session->answered == session->sent) fail("a reply came without a request");
    int xid = session->answered++;
    Pending pending = session->pending[xid % DEPTH_MAX];
    *reply = (Reply){.op = pending.op, .sent_at = pending.sent_at};
    if (pending.op == OP_CONNECT) {
      read_handshake(session, frame, length);
      return true;
    }
    reply->error = read_header(session, frame, xid);
  }
  if (reply->error == 0 && !is_correct(reply->op, frame + HEADER_BYTES, length - HEADER_BYTES)) {
    fail("the reply to operation %d is wrong", reply->op);
  }
  return true;
}

/* The command line, which ../generator.ts calls. A mode prints its figures as JSON, or exits with 1 and a reason. */
#include "generator.h"
#include <signal.h>
#include <stdarg.h>
#include <sys/resource.h>

Options options = {.sessions = 1, .depth = 1, .size_bytes = 100};
uint8_t pattern[DATA_MAX_BYTES];

static const struct {
  const char *name;
  void (*run)(void);
} modes[] = {
    {"setup", run_setup},     {"requests", run_requests}, {"creates", run_creates},   {"churn", run_churn},
    {"watches", run_watches}, {"probe", run_probe},       {"failover", run_failover},
};

void fail(const char *format, ...) {
  va_list values;
  va_start(values, format);
  vfprintf(stderr, format, values);
  va_end(values);
  fputc('\n', stderr);
  exit(1);
}

static bool parse_option(const char *text) {
  int index = options.server_count;
  if (index < SERVERS_MAX && sscanf(text, "server=%d:%d", &options.ports[index], &options.pids[index]) == 2) {
    options.server_count++;
    return options.pids[index] > 0;
  }
  return sscanf(text, "sessions=%d", &options.sessions) == 1 ||
         sscanf(text, "depth=%d", &options.depth) == 1 ||
         sscanf(text, "sizeBytes=%d", &options.size_bytes) == 1 ||
         sscanf(text, "readPercent=%d", &options.read_percent) == 1 ||
         sscanf(text, "warmupSeconds=%lf", &options.warmup_seconds) == 1 ||
         sscanf(text, "seconds=%lf", &options.seconds) == 1;
}

static void raise_file_limit(void) {
  struct rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

int main(int count, char **arguments) {
  for (int index = 2; index < count; index++) {
    if (!parse_option(arguments[index])) fail("%s is not a valid option", arguments[index]);
  }
  if (options.server_count == 0) fail("usage: generator MODE server=PORT:PID... [NAME=VALUE]...");
  if (options.sessions < 1) fail("sessions must be at least 1");
  if (options.depth < 1 || options.depth > DEPTH_MAX) fail("depth must be 1 to %d", DEPTH_MAX);
  if (options.size_bytes < 1 || options.size_bytes > DATA_MAX_BYTES) fail("sizeBytes must be 1 to %d", DATA_MAX_BYTES);
  for (int index = 0; index < DATA_MAX_BYTES; index++) pattern[index] = index * 31 + 7;
  signal(SIGPIPE, SIG_IGN);
  raise_file_limit();
  for (size_t index = 0; index < sizeof modes / sizeof *modes; index++) {
    if (strcmp(arguments[1], modes[index].name) != 0) continue;
    modes[index].run();
    return 0;
  }
  fail("%s is not a mode", arguments[1]);
}

/*
 * The flags, options and commands that are known to work in a simulation, for each call that the library performs or that could have
 * effects on its own schedule. Any other ends the run. The kernel itself checks the flags of the remaining calls.
 */
#include "library.h"
#include <linux/falloc.h>
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/random.h>

/* Older C libraries lack these, or have them in headers that conflict with others. */
enum {
  CLONE_FILE = 0x40049409,
  GET_TERMINAL_2 = 0x802c542a,
  SET_MEMORY_NAME = 0x53564d41,
  GET_VECTOR_LENGTH = 51,
  GET_MATRIX_LENGTH = 64,
  INCOMING_NAPI_ID = 56,
  PEER_GROUPS = 59,
  MULTICAST_ALL_V6 = 29,
};

/* `pattern` matches the start of the constant's name. The harness finds the name in the headers. */
static _Noreturn void refuseValue(long call, const char *pattern, unsigned value) {
  char text[64];
  emit(UNKNOWN_CALL, 0, call, text, sprintf(text, "%s %u", pattern, value));
  halt();
}

static void onlyBits(long call, const char *pattern, unsigned given, unsigned known) {
  unsigned unknown = given & ~known;
  if (unknown) refuseValue(call, pattern, unknown & -unknown);
}

static void onlyValues(long call, const char *pattern, unsigned given, const unsigned *known, size_t count) {
  while (count > 0 && known[count - 1] != given) count--;
  if (count == 0) refuseValue(call, pattern, given);
}

#define ONE_OF(pattern, given, ...) onlyValues(call, pattern, given, (unsigned[]){ __VA_ARGS__ }, COUNT(((unsigned[]){ __VA_ARGS__ })))

/* Options that only tune the speed or the headers of packets are stored, and have no effect. */
static void checkOption(long call, int level, int name) {
  bool isRead = call == SYS_getsockopt;
  if (isRead && level == SOL_SOCKET && (name == SO_RCVLOWAT || name == SO_PEERSEC || name == PEER_GROUPS)) return;
  if (isRead && level == IPPROTO_IP && name == IP_OPTIONS) return;
  ONE_OF("(SOL|IPPROTO)_", level, SOL_SOCKET, IPPROTO_TCP, IPPROTO_IP, IPPROTO_IPV6);
  if (level == SOL_SOCKET) {
    ONE_OF("SO_", name, SO_REUSEADDR, SO_REUSEPORT, SO_KEEPALIVE, SO_LINGER, SO_SNDBUF, SO_RCVBUF, SO_RCVTIMEO, SO_SNDTIMEO, SO_BROADCAST,
           SO_OOBINLINE, SO_PRIORITY, SO_TYPE, SO_DOMAIN, SO_PROTOCOL, SO_ACCEPTCONN, SO_ERROR, SO_PEERCRED, SO_PASSCRED, INCOMING_NAPI_ID);
  } else if (level == IPPROTO_TCP) {
    ONE_OF("TCP_", name, TCP_NODELAY, TCP_CORK, TCP_QUICKACK, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT, TCP_INFO,
           TCP_DEFER_ACCEPT, TCP_FASTOPEN, TCP_FASTOPEN_CONNECT, TCP_MAXSEG, TCP_NOTSENT_LOWAT);
  } else if (level == IPPROTO_IP) {
    ONE_OF("IP_", name, IP_TOS, IP_TTL, IP_RECVERR, IP_MTU_DISCOVER, IP_MULTICAST_ALL, IP_BIND_ADDRESS_NO_PORT, IP_FREEBIND);
  } else {
    ONE_OF("IPV6_", name, IPV6_V6ONLY, IPV6_TCLASS, IPV6_RECVERR, IPV6_MTU_DISCOVER, IPV6_MULTICAST_HOPS, MULTICAST_ALL_V6);
  }
}

static void checkClock(long call, int clock) {
  ONE_OF("CLOCK_", clock, CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_TAI);
}

static void checkClone(long call, unsigned flags) {
  unsigned known = CLONE_VM | CLONE_VFORK | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS |
                   CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_DETACHED | CLONE_PIDFD;
  onlyBits(call, "CLONE_", flags & ~CSIGNAL, known);
}

#define N(index) words[index].number

void checkFlags(long call, const union word *words) {
  unsigned ofSending = MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_EOR;
  unsigned ofReceiving = MSG_DONTWAIT | MSG_NOSIGNAL | MSG_PEEK | MSG_WAITALL | MSG_CMSG_CLOEXEC;
  switch (call) {
    case SYS_sendto: return onlyBits(call, "MSG_", N(3), ofSending);
    case SYS_sendmsg: return onlyBits(call, "MSG_", N(2), ofSending);
    case SYS_recvfrom: return onlyBits(call, "MSG_", N(3), ofReceiving);
    case SYS_recvmsg: return onlyBits(call, "MSG_", N(2), ofReceiving);
    case SYS_setsockopt:
    case SYS_getsockopt: return checkOption(call, N(1), N(2));
    case SYS_preadv2: return onlyBits(call, "RWF_", N(5), RWF_HIPRI);
    case SYS_pwritev2: return onlyBits(call, "RWF_", N(5), RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_APPEND);
    case SYS_renameat2: return onlyBits(call, "RENAME_", N(4), RENAME_NOREPLACE | RENAME_EXCHANGE);
    case SYS_fallocate: return onlyBits(call, "FALLOC_FL_", N(1), FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE);
    case SYS_flock: return onlyBits(call, "LOCK_", N(1), LOCK_SH | LOCK_EX | LOCK_UN | LOCK_NB);
    case SYS_getrandom: return onlyBits(call, "GRND_", N(2), GRND_NONBLOCK | GRND_RANDOM | GRND_RANDOM << 1);
    case SYS_clone: return checkClone(call, N(0));
    case SYS_timerfd_create:
    case SYS_timer_create: return checkClock(call, N(0));
    case SYS_timer_settime: return onlyBits(call, "TIMER_", N(1), TIMER_ABSTIME);
    case SYS_timerfd_settime: return onlyBits(call, "TFD_TIMER_", N(1), TIMER_ABSTIME);
    case SYS_clock_nanosleep: {
      checkClock(call, N(0));
      return onlyBits(call, "TIMER_", N(1), TIMER_ABSTIME);
    }
    case SYS_sched_setscheduler: return ONE_OF("SCHED_", N(1) & ~SCHED_RESET_ON_FORK, SCHED_OTHER, SCHED_BATCH, SCHED_IDLE);
    case SYS_futex:
      return ONE_OF("FUTEX_", N(1) & FUTEX_CMD_MASK, FUTEX_WAIT, FUTEX_WAIT_BITSET, FUTEX_WAKE, FUTEX_WAKE_BITSET, FUTEX_REQUEUE,
                    FUTEX_CMP_REQUEUE);
    case SYS_fcntl:
      if (N(1) == F_SETFL) onlyBits(call, "O_", N(2), ~O_ASYNC);
      return ONE_OF("F_", N(1), F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETLK, F_SETLK, F_SETLKW, F_OFD_GETLK,
                    F_OFD_SETLK, F_OFD_SETLKW, F_GETPIPE_SZ, F_SETPIPE_SZ, F_ADD_SEALS, F_GET_SEALS);
    case SYS_ioctl:
      return ONE_OF("(FIO|TIOC|TC|SIOC)", N(1), FIONREAD, FIONBIO, FIOCLEX, FIONCLEX, TCGETS, GET_TERMINAL_2, TCSETS, TCSETSW, TCSETSF,
                    TIOCGWINSZ, TIOCGPGRP, TIOCSPGRP, CLONE_FILE, SIOCGIFCONF, SIOCGIFINDEX, SIOCGIFNAME, SIOCGIFFLAGS, SIOCGIFHWADDR,
                    SIOCETHTOOL);
    case SYS_prctl:
      return ONE_OF("PR_[GS]ET_", N(0), PR_SET_NAME, PR_GET_NAME, PR_SET_PDEATHSIG, PR_GET_PDEATHSIG, PR_SET_DUMPABLE, PR_GET_DUMPABLE,
                    PR_CAPBSET_READ, PR_CAP_AMBIENT, PR_GET_KEEPCAPS, PR_SET_KEEPCAPS, PR_GET_SECUREBITS, PR_SET_NO_NEW_PRIVS,
                    PR_GET_NO_NEW_PRIVS, PR_GET_SECCOMP, PR_GET_TIMERSLACK, PR_GET_CHILD_SUBREAPER, PR_GET_TID_ADDRESS, PR_SET_THP_DISABLE,
                    PR_GET_THP_DISABLE, PR_SET_TIMERSLACK, PR_SET_PTRACER, SET_MEMORY_NAME, GET_VECTOR_LENGTH, GET_MATRIX_LENGTH);
  }
}

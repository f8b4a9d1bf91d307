/* Random bytes, and the facts about the machine that would otherwise be those of the host. */
#include "library.h"
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

/* The files in machine-files.ts have the same figures. */
enum { PROCESSORS = 2 };
static const uint64_t MEMORY_BYTES = 8UL << 30;
static const uint64_t DISK_BYTES = 64UL << 30;

long doGetrandom(void *bytes, size_t size) {
  for (size_t at = 0; at < size; at++) ((char *)bytes)[at] = randomBelow(256);
  return size;
}

/* OpenSSL's random numbers also depend on the layout of memory, which even a setting for the log changes. */
REPLACES int RAND_bytes(unsigned char *bytes, int size) {
  return doGetrandom(bytes, size) == size;
}

REPLACES int RAND_priv_bytes(unsigned char *bytes, int size) {
  return doGetrandom(bytes, size) == size;
}

REPLACES int RAND_bytes_ex(UNUSED void *context, unsigned char *bytes, size_t size, UNUSED unsigned strength) {
  return doGetrandom(bytes, size) >= 0;
}

REPLACES int RAND_priv_bytes_ex(UNUSED void *context, unsigned char *bytes, size_t size, UNUSED unsigned strength) {
  return doGetrandom(bytes, size) >= 0;
}

/* This is the method of C++ that reads `std::random_device`. It would use an instruction of the processor. */
REPLACES unsigned _ZNSt13random_device9_M_getvalEv(UNUSED void *device) {
  return randomBelow(1UL << 32);
}

/* The C library reads the number of the processor from memory that the kernel updates. */
REPLACES int sched_getcpu(void) {
  return 0;
}

long doUname(void *given) {
  struct utsname *names = given;
  *names = (struct utsname){ .sysname = "Linux", .release = "6.1.0", .version = "simulated", .machine = MACHINE_NAME };
  strcpy(names->nodename, shared->hostname);
  return 0;
}

long doSysinfo(void *given) {
  long uptime = (clockUs() - shared->bootUs) / 1000000;
  *(struct sysinfo *)given = (struct sysinfo){ .uptime = uptime, .totalram = MEMORY_BYTES, .freeram = MEMORY_BYTES / 2, .mem_unit = 1 };
  return 0;
}

long doGetaffinity(size_t size, uint64_t *processors) {
  if (size < sizeof *processors) return -EINVAL;
  *processors = (1 << PROCESSORS) - 1;
  return sizeof *processors;
}

/* `statfs` or `fstatfs` */
long doStatfs(long number, union word *words) {
  long result = callAt(GATE, number, &words->number);
  if (result != 0) return result;
  struct statfs *disk = words[1].pointer;
  disk->f_blocks = disk->f_files = DISK_BYTES / disk->f_bsize;
  disk->f_bfree = disk->f_bavail = disk->f_ffree = disk->f_blocks / 2;
  disk->f_fsid = (fsid_t){ 0 };
  return 0;
}

struct interface {
  struct ifaddrs entry;
  struct sockaddr_in address;
  struct sockaddr_in mask;
};

static void describeInterface(struct interface *one, char *name, unsigned flags, in_addr_t address, uint32_t mask) {
  one->address = (struct sockaddr_in){ .sin_family = AF_INET, .sin_addr = { address } };
  one->mask = (struct sockaddr_in){ .sin_family = AF_INET, .sin_addr = { htonl(mask) } };
  one->entry.ifa_name = name;
  one->entry.ifa_flags = IFF_UP | IFF_RUNNING | flags;
  one->entry.ifa_addr = (void *)&one->address;
  one->entry.ifa_netmask = (void *)&one->mask;
}

/* The C library would ask the kernel, which does not know the machine's address. Its `freeifaddrs` frees one block. */
REPLACES int getifaddrs(struct ifaddrs **list) {
  struct interface *all = calloc(2, sizeof *all);
  if (!all) return -1;
  describeInterface(&all[0], "lo", IFF_LOOPBACK, htonl(INADDR_LOOPBACK), IN_CLASSA_NET);
  describeInterface(&all[1], "eth0", 0, shared->address.s6_addr32[3], IN_CLASSB_NET);
  all[0].entry.ifa_next = &all[1].entry;
  *list = &all[0].entry;
  return 0;
}

static bool endsWith(const char *text, const char *end) {
  return strlen(text) >= strlen(end) && !strcmp(text + strlen(text) - strlen(end), end);
}

/* Only the machines of the simulation have names. A name in another domain is meant for the real network, so the verdict names it. */
REPLACES int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  int result = NEXT(getaddrinfo)(host, service, hints, found);
  bool isLookup = host && !(hints && hints->ai_flags & AI_NUMERICHOST);
  bool isDomain = isLookup && strchr(host, '.') && strspn(host, "0123456789.") < strlen(host) && !endsWith(host, ".invalid");
  if (result == EAI_NONAME && isDomain) syscall(CALL_UNKNOWN_NAME, host);
  return result;
}

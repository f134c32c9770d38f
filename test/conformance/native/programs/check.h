// A program is a list of cases. It runs the one that its argument names, and prints what each call returns.
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/futex.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <spawn.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char **arguments, buffer[1 << 20];

static long show(const char *text, long result) {
  if (result == -1) printf("%s: %s\n", text, strerror(errno));
  else printf("%s = %ld\n", text, result);
  return result;
}

static int show_end(const char *text, pid_t child) {
  int status = -1;
  while (waitpid(child, &status, 0) == -1 && errno == EINTR);
  return printf("%s: status %#x\n", text, status & ~0x80);
}

#define SHOW(...) show(#__VA_ARGS__, (errno = 0, (long)(__VA_ARGS__)))
// For a result that is an address or an id.
#define TRY(...) show(#__VA_ARGS__, (long)(__VA_ARGS__) == -1 ? -1 : 0)
#define TEXT(text) printf("%s = \"%s\"\n", #text, text)
// For a call that reads into `buffer`.
#define READ(...) (memset(buffer, 0, 256), show(#__VA_ARGS__, __VA_ARGS__), printf("  \"%.40s\"\n", buffer))
#define SPAWN(...) ({ pid_t child_ = fork(); if (child_ == 0) { __VA_ARGS__; _exit(0); } child_; })
#define IN_CHILD(...) show_end("child", SPAWN(__VA_ARGS__))
#define MS(ms) (&(struct timespec){(ms) / 1000, (ms) % 1000 * 1000000L})

static int events(int fd) {
  struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP};
  poll(&entry, 1, 0);
  return entry.revents;
}

// Waits for one of these events, or for an error, and returns all.
static int await(int fd, int wanted) {
  poll(&(struct pollfd){fd, wanted}, 1, -1);
  return events(fd);
}

static int file_with(const char *name, const char *text) {
  int fd = open(name, O_RDWR | O_CREAT | O_TRUNC, 0644);
  pwrite(fd, text, strlen(text), 0);
  return fd;
}

static sigset_t *only(int signal) {
  static sigset_t sets[65];
  if (signal != 0) sigaddset(&sets[signal], signal);
  return &sets[signal];
}

static volatile int handled;
static siginfo_t last;

static void count_signal(int signal, siginfo_t *info, void *context) {
  handled++;
  last = *info;
}

static void handle(int signal, void *handler, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO | flags}, 0);
}

// A signal every 5 ms, so that one interrupts the next call however slow the host is.
static void tick(int is_on) {
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000 * is_on}, {0, 5000 * is_on}}, 0);
}

static struct { const char *name; void (*run)(void); } cases[64];
static int case_count;

#define CASE(id) \
  static void case_##id(void); \
  __attribute__((constructor)) static void add_##id(void) { \
    cases[case_count].name = #id; \
    cases[case_count++].run = case_##id; \
  } \
  static void case_##id(void)

int main(int count, char **words) {
  arguments = words;
  // The test's own process may leak descriptors, which would change the numbers of new ones.
  if (count == 2)
    for (int fd = 3; fd < 64; fd++) close(fd);
  setvbuf(stdout, 0, _IOLBF, 0);
  umask(022), setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  for (int i = 0; i < case_count; i++)
    if (strcmp(cases[i].name, words[1]) == 0) return cases[i].run(), puts("done"), 0;
  return 2;
}

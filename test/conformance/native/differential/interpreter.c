// Runs the sequences of calls in a file, and prints one line for each call. No call blocks.
// Usage: interpreter real|simulated FILE. Without FILE, it only tests whether it can isolate itself.
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define SLOTS 64
// Each sequence has ports of its own, below the ephemeral ones.
#define PORTS 4
#define FIRST_PORT 2000
// The longest exchange on loopback is a handshake that ends with a reset.
#define ROUND_TRIPS 4

#define N(name) {#name, name}
static const struct { const char *name; long value; } constants[] = {
  N(AF_INET), N(AF_UNIX), N(SOCK_STREAM), N(SOCK_DGRAM), N(SOCK_SEQPACKET), N(SHUT_RD), N(SHUT_WR), N(SHUT_RDWR),
  N(MSG_PEEK), N(MSG_WAITALL), N(MSG_TRUNC), N(MSG_NOSIGNAL), N(SO_REUSEADDR), N(SO_RCVLOWAT), N(SO_ERROR),
  N(SO_ACCEPTCONN), N(SO_KEEPALIVE), N(SO_TYPE), N(FIONREAD), N(SIOCOUTQ), N(EFD_SEMAPHORE), N(EPOLL_CTL_ADD),
  N(EPOLL_CTL_MOD), N(EPOLL_CTL_DEL), N(EPOLLIN), N(EPOLLOUT), N(EPOLLRDHUP), N(EPOLLET), N(EPOLLONESHOT),
  N(O_RDONLY), N(O_WRONLY), N(O_RDWR), N(O_CREAT), N(O_EXCL), N(O_TRUNC), N(O_APPEND), N(O_DIRECTORY),
  N(O_NOFOLLOW), N(SEEK_SET), N(SEEK_CUR), N(SEEK_END), N(RENAME_NOREPLACE), N(AT_SYMLINK_NOFOLLOW),
  N(AT_SYMLINK_FOLLOW), N(FALLOC_FL_KEEP_SIZE), N(LOCK_SH), N(LOCK_EX), N(LOCK_UN), N(F_RDLCK), N(F_WRLCK), N(F_UNLCK),
};

static int is_real, marker, first_port, written, fds[SLOTS];
static volatile int broken_pipes;
static char words[6][80], buffer[1 << 16];

static void die(const char *what) { perror(what), exit(1); }
static void on_broken_pipe(int signal) { broken_pipes++; }

// An argument is a number, or names of constants with `|` between them.
static long argument(int index) {
  char copy[80];
  long value = 0;
  for (char *part = strtok(strcpy(copy, words[index]), "|"); part; part = strtok(0, "|")) {
    int i = 0, count = sizeof constants / sizeof *constants;
    while (i < count && strcmp(constants[i].name, part) != 0) i++;
    if (i == count && *part >= 'A') die(part);
    value |= i < count ? constants[i].value : strtol(part, 0, 0);
  }
  return value;
}

#define FD(index) fds[argument(index)]
#define IS(name) (strcmp(words[0], name) == 0)

static union { struct sockaddr any; struct sockaddr_in inet; struct sockaddr_un local; } address;
static socklen_t length;
#define INTO_ADDRESS &address.any, (length = sizeof address, &length)

// A name is `none`, a path such as `./s`, or `HOST:N` for the sequence's Nth port.
static struct sockaddr *parse_address(char *name) {
  char *colon = strchr(name, ':');
  memset(&address, 0, sizeof address), length = *name == '.' ? sizeof address.local : sizeof address.inet;
  if (*name == '.') address.local.sun_family = AF_UNIX, strcpy(address.local.sun_path, name);
  if (colon == 0) return &address.any;
  *colon = 0;
  address.inet = (struct sockaddr_in){AF_INET, htons(first_port + atoi(colon + 1)), {inet_addr(name)}};
  return &address.any;
}

static long with_address(long result) {
  if (result < 0 || length == 0) return result;
  int port = ntohs(address.inet.sin_port);
  if (address.any.sa_family == AF_UNIX) printf("\"%.*s\" ", (int)length - 2, address.local.sun_path);
  else if (port == 0 || port >= 32768) printf("%s:%s ", inet_ntoa(address.inet.sin_addr), port ? "ephemeral" : "none");
  else printf("%s:%d ", inet_ntoa(address.inet.sin_addr), port - first_port);
  return result;
}

static char *data(long count) {
  for (long i = 0; i < count; i++) buffer[i] = 1 + written++ % 251;
  return buffer;
}

static char *room(long count) { return memset(buffer, 0, count); }

static long with_data(long result, long room) {
  unsigned hash = 0;
  for (long i = 0; i < result && i < room; i++) hash = hash * 31 + (unsigned char)buffer[i];
  if (result > 0) printf("data %x ", hash);
  return result;
}

static long with_value(long result, int *value) {
  if (result >= 0) printf("value %d ", *value);
  return result;
}

// The size and the link count of a directory depend on the file system.
static long with_status(long result, struct stat *status) {
  if (result == 0) printf("type %o ", status->st_mode >> 12);
  if (result == 0 && !S_ISDIR(status->st_mode)) printf("size %ld links %ld ", status->st_size, status->st_nlink);
  return result;
}

static int set(int fd, int level, int name, int value) { return setsockopt(fd, level, name, &value, sizeof value); }

static long open_socket(void) {
  int fd = socket(argument(2), argument(3) | SOCK_NONBLOCK, 0);
  if (argument(2) == AF_INET && argument(3) == SOCK_STREAM) set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
  return fd;
}

static long both(long result, int *ends) {
  FD(1) = ends[0], FD(2) = ends[1];
  return result;
}

static long receive(void) {
  struct msghdr header = {&address, sizeof address, &(struct iovec){room(argument(2)), argument(2)}, 1};
  long result = recvmsg(FD(1), &header, argument(3));
  if (result >= 0) printf("flags %x ", header.msg_flags);
  length = header.msg_namelen;
  return with_address(with_data(result, argument(2)));
}

static long send_corked(void) {
  if (set(FD(1), IPPROTO_TCP, TCP_CORK, 1) < 0) return -1;
  long result = write(FD(1), data(argument(2)), argument(2));
  int error = errno;
  set(FD(1), IPPROTO_TCP, TCP_CORK, 0);
  return errno = error, result;
}

// Linux promises no order of events, so they are printed by slot.
static long wait_for_events(void) {
  struct epoll_event found[SLOTS];
  int count = epoll_wait(FD(1), found, SLOTS, 0);
  for (int slot = 0; slot < SLOTS; slot++)
    for (int i = 0; i < count; i++)
      if (found[i].data.u32 == slot) printf("%d:%x ", slot, found[i].events);
  return count;
}

static long poll_one(void) {
  struct pollfd entry = {FD(1), POLLIN | POLLOUT | POLLRDHUP | POLLPRI | POLLRDNORM | POLLWRNORM};
  long result = poll(&entry, 1, 0);
  return printf("events %x ", entry.revents), result;
}

static long select_one(void) {
  fd_set sets[3] = {0};
  if (FD(1) < 0) return 0;
  for (int i = 0; i < 3; i++) FD_SET(FD(1), &sets[i]);
  long result = select(FD(1) + 1, sets, sets + 1, sets + 2, &(struct timeval){0});
  for (int i = 0; i < 3; i++) printf("%d ", FD_ISSET(FD(1), &sets[i]));
  return result;
}

static long list(void) {
  struct dirent **entries;
  int count = scandir(words[1], &entries, 0, alphasort);
  for (int i = 0; i < count; i++) printf("%s ", entries[i]->d_name);
  return count;
}

static long call(void) {
  int ends[2], value;
  struct stat status;
  if (IS("socket")) return FD(1) = open_socket();
  if (IS("socketpair")) return both(socketpair(AF_UNIX, argument(3) | SOCK_NONBLOCK, 0, ends), ends);
  if (IS("bind")) return parse_address(words[2]), bind(FD(1), &address.any, length);
  if (IS("connect")) return parse_address(words[2]), connect(FD(1), &address.any, length);
  if (IS("listen")) return listen(FD(1), SLOTS);
  if (IS("accept")) return with_address(FD(2) = accept4(FD(1), INTO_ADDRESS, SOCK_NONBLOCK));
  if (IS("shutdown")) return shutdown(FD(1), argument(2));
  if (IS("getsockname")) return with_address(getsockname(FD(1), INTO_ADDRESS));
  if (IS("getpeername")) return with_address(getpeername(FD(1), INTO_ADDRESS));
  if (IS("setsockopt")) return set(FD(1), SOL_SOCKET, argument(2), argument(3));
  if (IS("getsockopt")) return with_value(getsockopt(FD(1), SOL_SOCKET, argument(2), &value, &(socklen_t){4}), &value);
  if (IS("linger")) return setsockopt(FD(1), SOL_SOCKET, SO_LINGER, &(struct linger){argument(2), 0}, 8);
  if (IS("send")) return send(FD(1), data(argument(2)), argument(2), argument(3));
  if (IS("send_corked")) return send_corked();
  if (IS("sendto")) return parse_address(words[3]), sendto(FD(1), data(argument(2)), argument(2), 0, &address.any, length);
  if (IS("recvmsg")) return receive();

  if (IS("pipe")) return both(pipe2(ends, O_NONBLOCK), ends);
  if (IS("eventfd")) return FD(1) = eventfd(argument(2), argument(3) | EFD_NONBLOCK);
  if (IS("add")) return write(FD(1), &(long){argument(2)}, 8);
  if (IS("epoll_create")) return FD(1) = epoll_create1(0);
  if (IS("epoll_ctl")) return epoll_ctl(FD(1), argument(2), FD(3), &(struct epoll_event){argument(4), {.u32 = argument(3)}});
  if (IS("epoll_wait")) return wait_for_events();
  if (IS("poll")) return poll_one();
  if (IS("select")) return select_one();

  if (IS("read")) return with_data(read(FD(1), room(argument(2)), argument(2)), argument(2));
  if (IS("write")) return write(FD(1), data(argument(2)), argument(2));
  if (IS("ioctl")) return with_value(ioctl(FD(1), argument(2), &value), &value);
  if (IS("dup")) return FD(2) = dup(FD(1));
  if (IS("close")) return value = FD(1), FD(1) = -1, close(value);
  if (IS("getfl")) return fcntl(FD(1), F_GETFL);
  if (IS("setfl")) return fcntl(FD(1), F_SETFL, argument(2) | O_NONBLOCK);
  if (IS("fstat")) return with_status(fstat(FD(1), &status), &status);

  if (IS("open")) return FD(1) = open(words[2], argument(3), 0644);
  if (IS("pread")) return with_data(pread(FD(1), room(argument(2)), argument(2), argument(3)), argument(2));
  if (IS("pwrite")) return pwrite(FD(1), data(argument(2)), argument(2), argument(3));
  if (IS("lseek")) return lseek(FD(1), argument(2), argument(3));
  if (IS("ftruncate")) return ftruncate(FD(1), argument(2));
  if (IS("fallocate")) return fallocate(FD(1), argument(2), argument(3), argument(4));
  if (IS("fsync")) return fsync(FD(1));
  if (IS("flock")) return flock(FD(1), argument(2) | LOCK_NB);
  if (IS("lock")) return fcntl(FD(1), F_OFD_SETLK, &(struct flock){argument(2), SEEK_SET, argument(3), argument(4)});
  if (IS("stat")) return with_status(fstatat(AT_FDCWD, words[1], &status, argument(2)), &status);
  if (IS("truncate")) return truncate(words[1], argument(2));
  if (IS("unlink")) return unlink(words[1]);
  if (IS("mkdir")) return mkdir(words[1], 0755);
  if (IS("rmdir")) return rmdir(words[1]);
  if (IS("rename")) return renameat2(AT_FDCWD, words[1], AT_FDCWD, words[2], argument(3));
  if (IS("link")) return linkat(AT_FDCWD, words[1], AT_FDCWD, words[2], argument(3));
  if (IS("symlink")) return symlink(words[1], words[2]);
  if (IS("readlink")) return with_data(readlink(words[1], room(80), 80), 80);
  if (IS("list")) return list();
  die(words[0]);
}

// Flushes delayed acknowledgements, and returns whether a connection still waits for one.
static int is_unacknowledged(void) {
  int found = 0;
  for (int slot = 0; slot < SLOTS; slot++) {
    struct tcp_info info;
    if (fds[slot] < 0 || getsockopt(fds[slot], IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info}) < 0) continue;
    set(fds[slot], IPPROTO_TCP, TCP_QUICKACK, 1);
    found |= info.tcpi_state != TCP_LISTEN && info.tcpi_state != TCP_CLOSE && info.tcpi_unacked > 0;
  }
  return found;
}

// Returns when no packet is in flight. One CPU handles the packets of loopback in order, so a marker arrives after all earlier ones.
static void settle(void) {
  if (!is_real) return (void)usleep(1000);
  for (int tries = 0, is_waiting = 1; is_waiting; is_waiting = is_unacknowledged()) {
    if (tries++ > 1) usleep(1000);
    for (int i = 0; i < ROUND_TRIPS; i++)
      if (write(marker, "m", 1) != 1 || read(marker, buffer, 1) != 1) die("marker");
  }
}

// In a network namespace of its own, no other program has its ports or gets its packets.
static void isolate(void) {
  cpu_set_t cpus = {0};
  CPU_SET(sched_getcpu(), &cpus);
  if (sched_setaffinity(0, sizeof cpus, &cpus) < 0) die("sched_setaffinity");
  if (unshare(CLONE_NEWNET) < 0 && unshare(CLONE_NEWUSER | CLONE_NEWNET) < 0) die("unshare");
  int fd = socket(AF_INET, SOCK_DGRAM, 0);
  if (ioctl(fd, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}) < 0) die("lo");
  close(fd);
}

static void begin(int index) {
  for (int slot = 0; slot < SLOTS; fds[slot++] = -1)
    if (fds[slot] > 0) close(fds[slot]);
  sprintf(buffer, index == 0 ? "%d" : "../%d", index);
  if (mkdir(buffer, 0755) < 0 || chdir(buffer) < 0) die("directory");
  first_port = FIRST_PORT + PORTS * index, written = 0;
}

int main(int count, char **arguments) {
  char line[400];
  for (int fd = 3; fd < 2 * SLOTS; fd++) close(fd);
  if ((is_real = strcmp(arguments[1], "real") == 0)) isolate();
  if (count < 3) return 0;
  FILE *input = fopen(arguments[2], "r");
  struct sockaddr_in own = {AF_INET, htons(FIRST_PORT - 1), {htonl(INADDR_LOOPBACK)}};
  marker = socket(AF_INET, SOCK_DGRAM, 0);
  if (bind(marker, (void *)&own, sizeof own) < 0 || connect(marker, (void *)&own, sizeof own) < 0) die("marker");
  signal(SIGPIPE, on_broken_pipe);
  for (int index = 0, has_sockets = 0; fgets(line, sizeof line, input);) {
    if (sscanf(line, "%s %s %s %s %s %s", words[0], words[1], words[2], words[3], words[4], words[5]) < 1) {
      begin(index++), has_sockets = 0, puts("");
      continue;
    }
    has_sockets |= IS("socket"), broken_pipes = 0;
    long result = call();
    if (result < 0) printf("%s", strerrorname_np(errno));
    else printf("%ld", result);
    puts(broken_pipes ? " SIGPIPE" : "");
    if (has_sockets) settle();
  }
}

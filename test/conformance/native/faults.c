// The cases of faults.integration.test.ts. Each prints `ready` when the fault may come.
#include "sockets.h"
#include <linux/sockios.h>
#include <sys/sem.h>

#define WAIT(...) (puts("ready"), show("result", __VA_ARGS__))

static int with_timeout(int fd, int name) {
  return setsockopt(fd, SOL_SOCKET, name, &(struct timeval){5}, sizeof(struct timeval)), fd;
}

static void fill(int fd) {
  for (int i = 0; i < 20; i++, usleep(1000))
    while (send(fd, buffer, sizeof buffer, MSG_DONTWAIT) > 0);
}

// A byte arrives for `server` after 5 s.
static void send_late(void) { establish(), SPAWN(sleep(5), write(client, "x", 1)); }

CASE(epoll_wait) { WAIT(epoll_wait(epoll_create1(0), (void *)buffer, 1, -1)); }
CASE(epoll_pwait) { WAIT(epoll_pwait(epoll_create1(0), (void *)buffer, 1, 5000, only(0))); }
CASE(sigwaitinfo) { WAIT(sigwaitinfo(only(SIGUSR1), 0)); }
CASE(semop) { WAIT(semop(count = semget(IPC_PRIVATE, 1, 0600), &(struct sembuf){0, -1}, 1)), semctl(count, 0, IPC_RMID); }
CASE(timed_accept) { establish(), WAIT(accept(with_timeout(listener, SO_RCVTIMEO), 0, 0)); }
CASE(timed_read) { send_late(), WAIT(read(with_timeout(server, SO_RCVTIMEO), buffer, 1)); }
CASE(timed_write) { establish(), fill(client), WAIT(write(with_timeout(client, SO_SNDTIMEO), buffer, 1 << 20)); }
CASE(timed_recvmmsg) {
  struct mmsghdr message = {{0, 0, &(struct iovec){buffer, 1}, 1}};
  WAIT(recvmmsg(with_timeout(bound(SOCK_DGRAM), SO_RCVTIMEO), &message, 1, 0, 0));
}
CASE(partial_read) { send_late(), write(client, "abc", 3), WAIT(recv(server, buffer, 4, MSG_WAITALL)); }
CASE(partial_write) { pipe(ends), WAIT(write(ends[1], buffer, 1 << 20)); }
CASE(read) { send_late(), WAIT(read(server, buffer, 1)); }
CASE(poll) { send_late(), WAIT(poll(&(struct pollfd){server, POLLIN}, 1, -1)); }
CASE(nanosleep) { WAIT(nanosleep(MS(5000), 0)); }

// The argument is the option to set.
static int bind_port(void) {
  int name = strcmp(arguments[2], "SO_REUSEADDR") == 0 ? SO_REUSEADDR : SO_REUSEPORT;
  listener = socket(AF_INET, SOCK_STREAM, 0), address = (struct sockaddr_in){AF_INET, htons(7000)};
  set(listener, SOL_SOCKET, name, strcmp(arguments[2], "none") != 0);
  return bind(listener, AT(address)) == -1 ? -1 : listen(listener, 8);
}

CASE(bind) { show("result", bind_port()); }
CASE(serve) { bind_port(), puts("ready"), accept(listener, 0, 0), puts("accepted"), pause(); }

// It closes its end after the server has, and after the argument's seconds.
CASE(visit) {
  address = (struct sockaddr_in){AF_INET, htons(7000), {inet_addr("10.0.0.1")}};
  connect(client = socket(AF_INET, SOCK_STREAM, 0), AT(address));
  read(client, buffer, 1), sleep(atoi(arguments[2]));
}

// Prints the tenths of a second that a call takes.
#define TIME(name, ...) ({ \
  struct timespec from, to; \
  clock_gettime(CLOCK_MONOTONIC, &from), __VA_ARGS__, clock_gettime(CLOCK_MONOTONIC, &to); \
  printf("%s %.1f\n", name, to.tv_sec - from.tv_sec + (to.tv_nsec - from.tv_nsec) / 1e9); \
})

CASE(cork) {
  establish(), set(client, IPPROTO_TCP, TCP_CORK, 1);
  TIME("held", write(client, "a", 1), read(server, buffer, 1));
  TIME("pushed", write(client, "a", 1), set(client, IPPROTO_TCP, TCP_NODELAY, 1), read(server, buffer, 1));
  TIME("full", write(client, buffer, 1 << 17), read(server, buffer, 1));
  establish(), set(client, IPPROTO_TCP, TCP_CORK, 1), write(client, "abc", 3);
  printf("queued %d\n", (ioctl(client, SIOCOUTQ, &count), count));
  TIME("uncorked", set(client, IPPROTO_TCP, TCP_CORK, 0), read(server, buffer, 3));
}

static void lingering(void) {
  establish(), setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 2}, sizeof(struct linger));
}

CASE(linger) {
  lingering(), write(client, "a", 1), TIME("sent", close(client));
  lingering(), fill(client), TIME("copy", close(dup(client))), TIME("unread", close(client));
  lingering(), fill(client), SPAWN(close(client), sleep(1); while (read(server, buffer, sizeof buffer) > 0));
  usleep(1000), TIME("read", close(client));
}

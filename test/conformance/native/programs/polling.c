#include "check.h"

static int ends[2];

CASE(poll) {
  pipe(ends);
  struct pollfd entries[] = {
      {ends[0], POLLIN | POLLRDNORM}, {ends[1], POLLOUT | POLLWRNORM}, {-1, POLLIN, 7}, {99, 0},
      {file_with("a", ""), POLLIN | POLLOUT | POLLPRI}};
  SHOW(poll(entries, 1, 2));
  SHOW(poll(0, 0, 1));
  SHOW(poll((void *)8, 1, 0));
  SHOW(ppoll(entries, 1, &(struct timespec){0, -1}, 0));
  SPAWN(usleep(1000), write(ends[1], "x", 1));
  SHOW(poll(entries, 1, -1));
  SHOW(poll(entries, 5, -1));
  for (int i = 0; i < 5; i++) SHOW(entries[i].revents);
}

CASE(select) {
  fd_set reads = {0}, writes = {0}, errors = {0};
  struct timeval timeout = {0, 2000};
  pipe(ends), FD_SET(ends[0], &reads);
  SHOW(select(5, &reads, 0, 0, &timeout));
  SHOW(FD_ISSET(ends[0], &reads)), SHOW(timeout.tv_usec);
  for (int i = 0; i < 2; i++) FD_SET(ends[i], &reads), FD_SET(ends[i], &writes), FD_SET(ends[i], &errors);
  SHOW(select(5, &reads, &writes, &errors, 0));
  SHOW(*(long *)&reads), SHOW(*(long *)&writes), SHOW(*(long *)&errors);
  close(ends[1]), FD_SET(ends[0], &reads), FD_SET(20, &reads);
  SHOW(select(5, &reads, &writes, 0, 0));
  SHOW(select(5, &reads, 0, 0, 0));
  SHOW(*(long *)&reads);
  SHOW(select(-1, 0, 0, 0, 0));
  static const struct timespec constant = {0, 1000};
  SHOW(syscall(SYS_ppoll, 0, 0, &constant, 0, 8));
}

static int watch(int epoll, int operation, int fd, int wanted) {
  return epoll_ctl(epoll, operation, fd, &(struct epoll_event){wanted, {.u64 = fd | 1UL << 63}});
}

static int ready(int epoll, int count, int ms) {
  struct epoll_event found[8];
  int result = epoll_wait(epoll, found, count, ms);
  for (int i = 0; i < result; i++) printf("  %lx: %x\n", found[i].data.u64, found[i].events);
  return result;
}

CASE(epoll_control) {
  int epoll = epoll_create1(EPOLL_CLOEXEC), outer = epoll_create(1);
  pipe(ends);
  SHOW(epoll_create(0)), SHOW(epoll_create1(1));
  SHOW(watch(epoll, EPOLL_CTL_ADD, file_with("a", ""), EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, 99, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
  SHOW(watch(ends[1], EPOLL_CTL_ADD, ends[0], EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_DEL, ends[0], 0));
  SHOW(watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLRDNORM));
  SHOW(watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN));
  SHOW(watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
  SHOW(ready(epoll, 0, 0)), SHOW(ready(outer, 8, 1));
  SPAWN(usleep(1000), write(ends[1], "x", 1));
  SHOW(ready(outer, 8, -1)), SHOW(ready(epoll, 8, 0));
}

CASE(epoll_triggers) {
  int epoll = epoll_create1(0), counter = eventfd(0, 0);
  pipe(ends), watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN), write(ends[1], "abc", 3);
  SHOW(ready(epoll, 8, 0)), SHOW(ready(epoll, 8, 0));
  watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN | EPOLLET);
  SHOW(ready(epoll, 8, 0)), SHOW(ready(epoll, 8, 0));
  SHOW((read(ends[0], buffer, 1), ready(epoll, 8, 0)));
  SHOW((write(ends[1], "d", 1), ready(epoll, 8, 0)));
  watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN | EPOLLONESHOT);
  SHOW(ready(epoll, 8, 0));
  SHOW((close(ends[1]), ready(epoll, 8, 0)));
  watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN | EPOLLET);
  for (int i = 0; i < 2; i++) SHOW((eventfd_write(counter, 1), ready(epoll, 8, 0)));
  watch(epoll, EPOLL_CTL_MOD, ends[0], 0), watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN);
  for (int i = 0; i < 3; i++) SHOW(ready(epoll, 1, 0));
}

CASE(epoll_and_close) {
  int epoll = epoll_create1(0), fd = eventfd(1, 0), copy = dup(fd);
  watch(epoll, EPOLL_CTL_ADD, fd, EPOLLIN), close(fd);
  SHOW(ready(epoll, 8, 0));
  SHOW(watch(epoll, EPOLL_CTL_ADD, eventfd(0, 0), EPOLLOUT));
  SHOW(ready(epoll, 8, 0));
  close(copy);
  SHOW(ready(epoll, 8, 0));
  close(fd);
  SHOW(ready(epoll, 8, 0));
}

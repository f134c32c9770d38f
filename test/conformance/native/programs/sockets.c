#include "sockets.h"

CASE(unconnected) {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  SHOW(events(fd)), SHOW(fcntl(fd, F_GETFL)), SHOW(read(fd, buffer, 1));
  SHOW(send(fd, "x", 1, MSG_NOSIGNAL)), SHOW(shutdown(fd, SHUT_WR)), SHOW(accept(fd, 0, 0));
  SHOW(getpeername(fd, INTO(peer))), SHOW(getsockname(fd, INTO(peer))), SHOW(length), SHOW(peer.sin_port);
  SHOW(bind(fd, (void *)&peer, 4)), SHOW(bind(fd, AT(local))), SHOW(connect(fd, AT(local)));
  SHOW(listen(file_with("a", ""), 1)), SHOW(listen(bound(SOCK_DGRAM), 1));
  listen(listener = bound(SOCK_STREAM | SOCK_NONBLOCK), 8);
  SHOW(bind(fd, AT(address))), SHOW(bind(listener, AT(address)));
  SHOW(events(listener)), SHOW(accept(listener, 0, 0)), SHOW(read(listener, buffer, 1));
}

static int state(int fd) {
  return option(fd, IPPROTO_TCP, TCP_INFO) & 0xff;
}

CASE(options) {
  establish();
  SHOW(option(client, SOL_SOCKET, SO_TYPE)), SHOW(option(client, SOL_SOCKET, SO_DOMAIN));
  SHOW(option(client, SOL_SOCKET, SO_PROTOCOL)), SHOW(option(listener, SOL_SOCKET, SO_ACCEPTCONN));
  SHOW(option(client, IPPROTO_TCP, TCP_NODELAY)), SHOW(set(client, IPPROTO_TCP, TCP_NODELAY, 1));
  SHOW(option(client, IPPROTO_TCP, TCP_NODELAY));
  SHOW(set(client, SOL_SOCKET, SO_RCVBUF, 20000)), SHOW(option(client, SOL_SOCKET, SO_RCVBUF));
  SHOW(set(client, IPPROTO_TCP, TCP_KEEPIDLE, 0)), SHOW(set(client, IPPROTO_TCP, TCP_KEEPINTVL, 0));
  SHOW(set(socket(AF_UNIX, SOCK_STREAM, 0), IPPROTO_TCP, TCP_NODELAY, 1));
  SHOW(setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval)));
  SHOW(read(client, buffer, 1));
  SHOW(option(client, SOL_SOCKET, SO_RCVLOWAT)), SHOW(option(client, IPPROTO_TCP, TCP_MAXSEG) > 500);
  SHOW(state(listener)), SHOW(state(client)), SHOW(state(socket(AF_INET, SOCK_STREAM, 0)));
  close(server), await(client, POLLIN);
  SHOW(state(client));
}

CASE(tcp_transfer) {
  establish();
  SHOW(connect(client, AT(address)));
  getsockname(client, INTO(address));
  SHOW(memcmp(&address, &peer, sizeof peer)), TEXT(inet_ntoa(peer.sin_addr));
  SHOW(events(server)), SHOW(recv(server, buffer, 1, MSG_DONTWAIT)), SHOW(read(server, buffer, 0));
  SHOW(sendmsg(client, &(struct msghdr){0, 0, (struct iovec[]){{"abc", 3}, {"def", 3}}, 2}, 0));
  SHOW(await(server, POLLIN)), SHOW((ioctl(server, FIONREAD, &count), count));
  SHOW(recv(server, buffer, 10, MSG_ERRQUEUE));
  READ(recv(server, buffer, 2, MSG_PEEK));
  READ(recvfrom(server, buffer, 4, 0, INTO(peer)));
  SHOW(length);
  pid_t child = SPAWN(for (int i = 0; i < 6; i++) write(client, buffer, sizeof buffer));
  for (int i = 0; i < 6; i++) SHOW(recv(server, buffer, sizeof buffer, MSG_WAITALL));
  show_end("writer", child), recv(server, buffer, 2, MSG_WAITALL);
  off_t offset = 2;
  SHOW(sendfile(client, file_with("a", "0123456789"), &offset, 100)), SHOW(offset);
  READ(read(server, buffer, 100));
  while (send(client, buffer, sizeof buffer, MSG_DONTWAIT) > 0);
  TEXT(strerror(errno));
}

CASE(tcp_shutdown) {
  establish(), write(client, "last", 4);
  SHOW(shutdown(client, 3)), SHOW(shutdown(client, SHUT_WR)), SHOW(write(client, "x", 1));
  SHOW(await(server, POLLRDHUP));
  READ(read(server, buffer, 10));
  SHOW(read(server, buffer, 10)), SHOW(write(server, "reply", 5)), SHOW(close(server));
  SHOW(await(client, POLLRDHUP));
  READ(read(client, buffer, 10));
  SHOW(read(client, buffer, 10));
  pid_t child = SPAWN(SHOW(accept(listener, 0, 0)));
  usleep(2000), shutdown(listener, SHUT_RDWR), show_end("acceptor", child);
  SHOW(events(listener));
}

CASE(tcp_reset) {
  establish(), close(server), await(client, POLLIN);
  SHOW(write(client, "x", 1)), SHOW(await(client, 0));
  SHOW(read(client, buffer, 1)), SHOW(write(client, "x", 1)), SHOW(events(client));
  establish(), write(client, "unread", 6), await(server, POLLIN), close(server);
  SHOW(await(client, POLLIN)), SHOW(read(client, buffer, 1)), SHOW(read(client, buffer, 1));
  SHOW(write(client, "x", 1)), SHOW(getpeername(client, INTO(peer))), SHOW(shutdown(client, SHUT_WR));
  establish(), setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, 8), close(server);
  SHOW(await(client, POLLIN)), SHOW(write(client, "x", 1)), SHOW(option(client, SOL_SOCKET, SO_ERROR));
  connect(client = socket(AF_INET, SOCK_STREAM, 0), AT(address)), await(listener, POLLIN), close(listener);
  SHOW(read(client, buffer, 1));
}

CASE(tcp_refusal) {
  listener = bound(SOCK_STREAM);
  int blocking = socket(AF_INET, SOCK_STREAM, 0), fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect(blocking, AT(address)));
  SHOW(connect(fd, AT(address))), SHOW(await(fd, POLLOUT));
  SHOW(option(fd, SOL_SOCKET, SO_ERROR)), SHOW(option(fd, SOL_SOCKET, SO_ERROR));
  listen(listener, 8);
  SHOW(connect(blocking, AT(address)));
  SHOW(connect(fd, AT(address))), SHOW(connect(fd, AT(address))), SHOW(await(fd, POLLOUT));
  SHOW(connect(fd, AT(address))), SHOW(connect(fd, AT(address)));
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){fd + 1, 20});
  SHOW(accept(listener, 0, 0));
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){20, 20});
  for (int i = 0; i < 2; i++) SHOW(fcntl(accept4(listener, 0, 0, SOCK_NONBLOCK), F_GETFL));
}

CASE(unix_stream) {
  struct stat status;
  listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect(client, AT(local))), SHOW(listen(listener, 8)), SHOW(bind(listener, AT(local)));
  SHOW(bind(client, AT(local))), SHOW(connect(client, AT(local)));
  SHOW((stat("socket", &status), status.st_mode)), SHOW(open("socket", O_RDWR));
  SHOW(listen(listener, 8)), SHOW(connect(client, AT(local)));
  SHOW(server = accept(listener, INTO(found))), SHOW(length);
  SHOW(getsockname(listener, INTO(found))), SHOW(length), TEXT(found.sun_path);
  SHOW(getsockname(client, INTO(found))), SHOW(length);
  SHOW(getpeername(server, INTO(found))), SHOW(length);
  SHOW(write(client, "hello", 5)), SHOW(close(client));
  READ(read(server, buffer, 10));
  SHOW(read(server, buffer, 10)), SHOW(events(server)), SHOW(send(server, "x", 1, MSG_NOSIGNAL));
  unlink("socket");
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), AT(local)));
  sprintf(local.sun_path, "%cfaultline-%d", 0, getpid());
  SHOW(bind(listener = socket(AF_UNIX, SOCK_STREAM, 0), AT(local))), listen(listener, 8);
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), AT(local)));
}

static int receive(int fd, int room, int flags) {
  struct msghdr header = {0, 0, &(struct iovec){buffer, room}, 1};
  int result = recvmsg(fd, &header, flags);
  if (result >= 0) printf("  flags %x\n", header.msg_flags);
  return result;
}

CASE(socket_pairs) {
  signal(SIGPIPE, SIG_IGN);
  for (int *type = (int[]){SOCK_STREAM, SOCK_SEQPACKET, SOCK_DGRAM, 0}; *type; type++) {
    SHOW(socketpair(AF_UNIX, *type | SOCK_NONBLOCK, 0, ends));
    SHOW(write(ends[0], "abc", 3)), SHOW(write(ends[0], "", 0)), SHOW(write(ends[0], "defg", 4));
    SHOW(events(ends[1])), READ(receive(ends[1], 2, MSG_PEEK)), READ(receive(ends[1], 2, 0));
    for (int i = 0; i < 3; i++) READ(receive(ends[1], 9, MSG_WAITALL));
    if (*type == SOCK_DGRAM) break;
    SHOW(shutdown(ends[0], SHUT_WR)), SHOW(events(ends[0])), SHOW(events(ends[1]));
    SHOW(write(ends[0], "x", 1)), SHOW(read(ends[1], buffer, 1)), SHOW(write(ends[1], "unread", 6));
    close(ends[0]);
    SHOW(events(ends[1])), SHOW(read(ends[1], buffer, 1)), SHOW(read(ends[1], buffer, 1));
    SHOW(write(ends[1], "x", 1));
  }
}

CASE(udp) {
  client = bound(SOCK_DGRAM), server = bound(SOCK_DGRAM);
  SHOW(events(server)), SHOW(write(client, "x", 1)), SHOW(recv(server, buffer, 1, MSG_DONTWAIT));
  SHOW(sendto(client, buffer, 65508, 0, AT(address)));
  SHOW(sendto(client, "hello", 5, 0, AT(address))), SHOW(await(server, POLLIN));
  SHOW((ioctl(server, FIONREAD, &count), count));
  READ(recvfrom(server, buffer, 2, MSG_PEEK | MSG_TRUNC, INTO(peer)));
  READ(receive(server, 3, 0));
  SHOW(connect(server, AT(peer))), SHOW(write(server, "", 0)), SHOW(write(server, "back", 4));
  for (int i = 0; i < 2; i++) READ(recv(client, buffer, 10, MSG_WAITALL));
  SHOW(bind(socket(AF_INET, SOCK_DGRAM, 0), AT(address)));
  SHOW(connect(server, AT((struct sockaddr){AF_UNSPEC}))), SHOW(getpeername(server, INTO(peer)));
}

CASE(udp_shutdown) {
  client = bound(SOCK_DGRAM), server = bound(SOCK_DGRAM);
  pid_t child = SPAWN(_exit(recv(server, buffer, 10, 0)));
  usleep(2000);
  SHOW(shutdown(server, SHUT_RD)), show_end("reader", child), SHOW(events(server));
  SHOW(sendto(client, "late", 4, 0, AT(address)));
  while ((count = recv(server, buffer, 10, 0)) == 0) usleep(100);
  SHOW(count), SHOW(shutdown(server, SHUT_WR)), SHOW(events(server));
  SHOW(sendto(server, "x", 1, 0, AT(address))), SHOW(connect(server, AT(address)));
  SHOW(write(server, "x", 1));
  fcntl(server, F_SETFL, O_NONBLOCK);
  SHOW(read(server, buffer, 10));
}

static void *read_one(void *unused) {
  write(ends[0], "r", 1);
  return (void *)read(ends[0], buffer, 1);
}

CASE(close_during_read) {
  pthread_t thread;
  void *result;
  // On Linux the close may come before the read, so only a read that has begun counts.
  do {
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends), pthread_create(&thread, 0, read_one, 0);
    read(ends[1], buffer, 1), usleep(5000), close(ends[0]);
    count = send(ends[1], "x", 1, MSG_NOSIGNAL);
    pthread_join(thread, &result);
  } while ((long)result == -1);
  SHOW(count), SHOW(result), SHOW(read(ends[1], buffer, 1));
}

CASE(waiting_for_more) {
  establish(), write(client, "abcd", 4), await(server, POLLIN);
  pid_t child = SPAWN(usleep(2000), write(client, "efgh", 4));
  READ(recv(server, buffer, 8, MSG_PEEK | MSG_WAITALL)), show_end("writer", child);
  set(server, SOL_SOCKET, SO_RCVLOWAT, 12), SHOW(events(server));
  child = SPAWN(usleep(2000), write(client, "ijkl", 4));
  READ(recv(server, buffer, 20, MSG_PEEK)), show_end("writer", child), READ(read(server, buffer, 20));
  write(client, "end", 3), shutdown(client, SHUT_WR);
  READ(recv(server, buffer, 8, MSG_PEEK | MSG_WAITALL));
}

CASE(edge_after_own_writes) {
  struct epoll_event event = {EPOLLIN | EPOLLET};
  int epoll = epoll_create1(0);
  establish(), epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event), write(client, "unread", 6);
  SHOW(epoll_wait(epoll, &event, 1, -1));
  pid_t child = SPAWN(recv(client, buffer, sizeof buffer, MSG_WAITALL));
  SHOW(write(server, buffer, sizeof buffer)), show_end("reader", child), SHOW(epoll_wait(epoll, &event, 1, 1));
}

// A short count means that the buffer is full, so an edge for output must follow.
CASE(edge_after_short_sendfile) {
  struct epoll_event event = {EPOLLOUT | EPOLLET};
  int epoll = epoll_create1(0), file = file_with("a", "");
  off_t offset = 0, size = 4 * sizeof buffer;
  establish(), ftruncate(file, size), fcntl(server, F_SETFL, O_NONBLOCK);
  epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event);
  pid_t child = SPAWN(for (int i = 0; i < 4; i++) recv(client, buffer, sizeof buffer, MSG_WAITALL));
  while (offset < size) epoll_wait(epoll, &event, 1, -1), sendfile(server, file, &offset, size - offset);
  show_end("reader", child);
}

static int sharing(void) {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  return set(fd, SOL_SOCKET, SO_REUSEPORT, 1), fd;
}

// Returns a bit for each of the two listeners that has accepted any of 64 connections.
static int accepting(int first, int second) {
  int mask = 0;
  for (int i = 0; i < 64; i++) {
    struct pollfd both[] = {{first, POLLIN}, {second, POLLIN}};
    if (connect(client = socket(AF_INET, SOCK_STREAM, 0), AT(address)) == -1) return -1;
    poll(both, 2, -1), mask |= both[0].revents ? 1 : 2;
    close(accept(both[0].revents ? first : second, 0, 0)), close(client);
  }
  return mask;
}

CASE(shared_port) {
  int first = sharing(), second = sharing();
  address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(first, AT(address)), getsockname(first, INTO(address)), listen(first, 8);
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), AT(address)));
  SHOW(bind(second, AT(address))), SHOW(listen(second, 8)), SHOW(accepting(first, second));
  close(first), SHOW(accepting(-1, second));
  close(second), SHOW(accepting(-1, -1));
  listen(bound(SOCK_STREAM), 8), SHOW(bind(sharing(), AT(address)));
}

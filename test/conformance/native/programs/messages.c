#include "sockets.h"

static int passed[4];

static int pass(int fd, const char *text, int first, int second) {
  struct { struct cmsghdr header; int fds[2]; } control = {
    {CMSG_LEN(second < 0 ? 4 : 8), SOL_SOCKET, SCM_RIGHTS}, {first, second}};
  struct iovec span = {text, strlen(text)};
  return sendmsg(fd, &(struct msghdr){0, 0, &span, 1, &control, sizeof control}, 0);
}

// Leaves the descriptors in `passed`.
static int take(int fd, int bytes, int room, int flags) {
  struct { struct cmsghdr header; int fds[4]; } control = {0};
  struct msghdr header = {0, 0, &(struct iovec){buffer, bytes}, 1, &control, room};
  int result = recvmsg(fd, &header, flags);
  memcpy(passed, control.fds, sizeof passed);
  if (result >= 0)
    printf("  flags %x, control %zu %zu: %d %d\n", header.msg_flags, header.msg_controllen,
           control.header.cmsg_len, passed[0], passed[1]);
  return result;
}

CASE(passing_descriptors) {
  for (int *type = (int[]){SOCK_STREAM, SOCK_SEQPACKET, SOCK_DGRAM, 0}; *type; type++) {
    int file = file_with("a", "0123456789");
    socketpair(AF_UNIX, *type | SOCK_NONBLOCK, 0, ends);
    SHOW(pass(ends[0], "x", 99, -1));
    SHOW(write(ends[0], "ab", 2)), SHOW(pass(ends[0], "cd", file, file)), SHOW(pass(ends[0], "ef", file, -1));
    SHOW(write(ends[0], "gh", 2)), SHOW(pass(ends[0], "ij", file, file));
    read(file, buffer, 3), close(file);
    READ(take(ends[1], 1, 32, 0)), READ(take(ends[1], 9, 32, MSG_CMSG_CLOEXEC));
    SHOW(fcntl(passed[1], F_GETFD)), READ(read(passed[0], buffer, 2));
    READ(take(ends[1], 1, 32, MSG_PEEK)), READ(take(ends[1], 1, 32, 0)), SHOW(fcntl(passed[0], F_GETFD));
    for (int i = 0; i < 2; i++) READ(take(ends[1], 9, 20, 0));
  }
}

CASE(descriptors_in_flight) {
  int pipe_ends[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends), pipe(pipe_ends);
  pass(ends[0], "a", pipe_ends[1], -1), close(pipe_ends[1]);
  SHOW(events(pipe_ends[0])), SHOW(read(ends[1], buffer, 1)), SHOW(await(pipe_ends[0], POLLIN));
  pid_t child = SPAWN(take(ends[1], 1, 32, 0), write(accept(passed[0], 0, 0), "child", 5));
  listen(listener = bound(SOCK_STREAM), 8), pass(ends[0], "b", listener, -1), close(listener);
  connect(client = socket(AF_INET, SOCK_STREAM, 0), AT(address)), show_end("child", child);
  READ(read(client, buffer, 10));
  pipe(pipe_ends), pass(ends[0], "c", pipe_ends[1], -1), close(pipe_ends[1]), close(ends[1]);
  SHOW(await(pipe_ends[0], POLLIN));
}

CASE(batches) {
  struct iovec spans[] = {{buffer, 3}, {buffer + 3, 4}, {buffer + 7, 2}};
  struct mmsghdr all[3] = {0};
  for (int i = 0; i < 3; i++) all[i].msg_hdr = (struct msghdr){0, 0, &spans[i], 1};
  socketpair(AF_UNIX, SOCK_DGRAM, 0, ends), strcpy(buffer, "abcdefghi");
  SHOW(recvmmsg(ends[1], all, 3, MSG_DONTWAIT, 0)), SHOW(sendmmsg(ends[0], all, 0, 0));
  SHOW(sendmmsg(ends[0], all + 1, 2, 0)), SHOW(all[1].msg_len), SHOW(all[2].msg_len);
  READ(recvmmsg(ends[1], all, 3, MSG_WAITFORONE, 0));
  SHOW(all[0].msg_len), SHOW(all[0].msg_hdr.msg_flags), SHOW(all[1].msg_len);
  client = bound(SOCK_DGRAM), server = bound(SOCK_DGRAM);
  SHOW(sendmmsg(client, all, 1, 0));
  pid_t child = SPAWN(usleep(2000), sendto(client, "u", 1, 0, AT(address)));
  READ(recvmmsg(server, all, 3, MSG_WAITFORONE, 0)), SHOW(all[0].msg_len), show_end("sender", child);
}

CASE(sigio) {
  sigprocmask(SIG_BLOCK, only(SIGIO), 0), socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  SHOW(ioctl(ends[0], FIOASYNC, &(int){1})), SHOW(fcntl(ends[0], F_GETFL));
  SHOW(fcntl(ends[0], F_SETOWN, getpid())), SHOW(fcntl(ends[0], F_GETOWN) == getpid());
  write(ends[0], "out", 3);
  SHOW(sigtimedwait(only(SIGIO), 0, MS(2)));
  write(ends[1], "in", 2);
  SHOW(sigwaitinfo(only(SIGIO), &last)), SHOW(last.si_code), SHOW(fcntl(ends[0], F_SETFL, 0));
  write(ends[1], "in", 2);
  SHOW(sigtimedwait(only(SIGIO), 0, MS(2)));
}

CASE(passing_over_named_sockets) {
  int pipe_ends[2], file = file_with("a", "0123456789");
  bind(listener = socket(AF_UNIX, SOCK_STREAM, 0), AT(local)), listen(listener, 8);
  connect(client = socket(AF_UNIX, SOCK_STREAM, 0), AT(local));
  SHOW(write(client, "ab", 2)), SHOW(pass(client, "cd", file, file)), SHOW(pass(client, "ef", file, -1)), close(file);
  server = accept(listener, 0, 0), shutdown(client, SHUT_WR), await(server, POLLRDHUP);
  READ(take(server, 1, 32, 0)), READ(take(server, 9, 32, 0)), READ(read(passed[1], buffer, 2));
  READ(take(server, 9, 32, MSG_PEEK)), READ(take(server, 9, 32, 0)), READ(read(passed[0], buffer, 2));
  pipe(pipe_ends), SHOW(pass(server, "g", pipe_ends[1], -1)), close(pipe_ends[1]);
  SHOW(events(pipe_ends[0])), close(client), SHOW(await(pipe_ends[0], POLLIN));
}

CASE(named_datagrams) {
  struct sockaddr_un other = {AF_UNIX, "other"};
  server = socket(AF_UNIX, SOCK_DGRAM, 0), client = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(connect(client, AT(local))), SHOW(sendto(client, "a", 1, 0, AT(local))), SHOW(write(client, "a", 1));
  SHOW(bind(server, AT(local))), SHOW(bind(client, AT(local))), SHOW(listen(server, 1)), SHOW(events(server));
  SHOW(sendto(client, "unnamed", 7, 0, AT(local))), bind(client, AT(other)), SHOW(connect(client, AT(local)));
  SHOW(write(client, "named", 5)), SHOW(pass(client, "file", file_with("a", "text"), -1)), SHOW(events(server));
  READ(recv(server, buffer, 2, MSG_TRUNC)), READ(recvfrom(server, buffer, 9, 0, INTO(found))), TEXT(found.sun_path);
  READ(take(server, 9, 32, 0)), READ(read(passed[0], buffer, 9)), SHOW(recv(server, buffer, 9, MSG_DONTWAIT));
  SHOW(sendto(server, "reply", 5, 0, AT(other))), READ(read(client, buffer, 9));
  SHOW(sendto(socket(AF_UNIX, SOCK_DGRAM, 0), "a", 1, 0, AT(other))), getpeername(client, INTO(found)), TEXT(found.sun_path);
  pid_t child = SPAWN(for (int i = 0; i < 8; i++) write(client, buffer, 60000));
  for (int i = 0; i < 8; i++) usleep(200), count += read(server, buffer, 70000);
  SHOW(count), show_end("child", child), close(server);
  SHOW(write(client, "a", 1)), SHOW(write(client, "a", 1)), SHOW(connect(client, AT(local)));
}

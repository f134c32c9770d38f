#include "sockets.h"

static struct sockaddr_in6 six, other;

static const char *text_of(struct sockaddr_in6 *given) {
  return inet_ntop(AF_INET6, &given->sin6_addr, buffer, 100);
}

// With the port of the socket that was bound last.
static struct sockaddr_in6 *at(const char *text) {
  static struct sockaddr_in6 result;
  result = (struct sockaddr_in6){AF_INET6, six.sin6_port};
  inet_pton(AF_INET6, text, &result.sin6_addr);
  return &result;
}

static int socket6(int type, int is_only) {
  int fd = socket(AF_INET6, type, 0);
  set(fd, IPPROTO_IPV6, IPV6_V6ONLY, is_only);
  return fd;
}

// Leaves its address in `six`, and IPv4's loopback with that port in `address`. The port is free in both.
static int bound6(int type, const char *text, int is_only) {
  int fd = socket6(type, is_only), probe = socket6(type, 0);
  six.sin6_port = 0;
  bind(probe, AT(*at("::"))), getsockname(probe, INTO(six)), close(probe);
  bind(fd, AT(*at(text))), getsockname(fd, INTO(six));
  address = (struct sockaddr_in){AF_INET, six.sin6_port, {htonl(INADDR_LOOPBACK)}};
  return fd;
}

CASE(tcp_loopback) {
  listen(listener = bound6(SOCK_STREAM, "::1", 0), 8);
  SHOW(length), TEXT(text_of(&six));
  SHOW(connect(client = socket6(SOCK_STREAM, 0), AT(six)));
  SHOW(server = accept(listener, INTO(other))), SHOW(length), TEXT(text_of(&other));
  SHOW(write(client, "six", 3)), READ(read(server, buffer, 10));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(address)));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(six)));
  SHOW(connect(socket6(SOCK_STREAM, 0), AT(address)));
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), AT(six))), SHOW(bind(socket6(SOCK_STREAM, 0), AT(address)));
  SHOW(bind(socket6(SOCK_STREAM, 0), AT(*at("2001:db8::1"))));
}

CASE(tcp_dual_stack) {
  listen(listener = bound6(SOCK_STREAM, "::", 0), 8);
  TEXT(text_of(&six)), SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), AT(address)));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(address)));
  server = accept(listener, INTO(other)), TEXT(text_of(&other));
  getsockname(server, INTO(other)), TEXT(text_of(&other));
  SHOW(connect(client = socket6(SOCK_STREAM, 0), AT(*at("::ffff:127.0.0.1"))));
  getpeername(client, INTO(other)), TEXT(text_of(&other));
  getsockname(client, INTO(other)), TEXT(text_of(&other));
  SHOW(connect(socket6(SOCK_STREAM, 1), AT(*at("::ffff:127.0.0.1"))));
  SHOW(connect(socket6(SOCK_STREAM, 1), AT(*at("::1"))));
}

CASE(tcp_only) {
  listen(listener = bound6(SOCK_STREAM, "::", 1), 8);
  getsockname(listener, INTO(other)), TEXT(text_of(&other));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(address)));
  SHOW(bind(server = socket(AF_INET, SOCK_STREAM, 0), AT(address))), SHOW(listen(server, 8));
  SHOW(connect(socket6(SOCK_STREAM, 0), AT(*at("::1")))), SHOW(await(listener, POLLIN)), SHOW(events(server));
}

CASE(udp_dual_stack) {
  server = bound6(SOCK_DGRAM, "::", 0), client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(bind(socket(AF_INET, SOCK_DGRAM, 0), AT(address))), SHOW(sendto(client, "four", 4, 0, AT(address)));
  READ(recvfrom(server, buffer, 10, 0, INTO(other))), SHOW(length), TEXT(text_of(&other));
  SHOW(sendto(server, "back", 4, 0, AT(other))), READ(recvfrom(client, buffer, 10, 0, INTO(peer)));
  SHOW(length), SHOW(peer.sin_port == six.sin6_port);
  SHOW(sendto(socket6(SOCK_DGRAM, 0), "six", 3, 0, AT(*at("::1"))));
  READ(recvfrom(server, buffer, 10, 0, INTO(other))), TEXT(text_of(&other));
  SHOW(sendto(socket6(SOCK_DGRAM, 0), "x", 1, 0, AT(address))), SHOW(sendto(client, "x", 1, 0, AT(six)));
}

CASE(udp_only) {
  server = bound6(SOCK_DGRAM, "::", 1), client = socket6(SOCK_DGRAM, 1);
  TEXT(text_of(&six)), SHOW(bind(listener = socket(AF_INET, SOCK_DGRAM, 0), AT(address)));
  SHOW(sendto(client, "x", 1, 0, AT(*at("::ffff:127.0.0.1"))));
  SHOW(connect(client, AT(*at("::ffff:127.0.0.1"))));
  SHOW(sendto(listener, "four", 4, 0, AT(address))), SHOW(sendto(client, "six", 3, 0, AT(*at("::1"))));
  READ(read(server, buffer, 10)), READ(read(listener, buffer, 10));
}

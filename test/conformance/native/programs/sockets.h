// What the programs that use sockets share.
#include "check.h"

static struct sockaddr_in address, peer;
static struct sockaddr_un local = {AF_UNIX, "socket"}, found;
static socklen_t length;
static int ends[2], listener, client, server, count;

#define AT(where) (struct sockaddr *)&(where), sizeof(where)
#define INTO(where) (struct sockaddr *)&(where), (length = sizeof(where), &length)

static int option(int fd, int level, int name) {
  int value;
  return getsockopt(fd, level, name, &value, (length = sizeof value, &length)) == -1 ? -1 : value;
}

static int set(int fd, int level, int name, int value) {
  return setsockopt(fd, level, name, &value, sizeof value);
}

// Leaves the socket's address in `address`.
static int bound(int type) {
  int fd = socket(AF_INET, type, 0);
  address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(fd, AT(address)), getsockname(fd, INTO(address));
  return fd;
}

static void establish(void) {
  signal(SIGPIPE, SIG_IGN);
  listen(listener = bound(SOCK_STREAM), 8);
  connect(client = socket(AF_INET, SOCK_STREAM, 0), AT(address));
  server = accept(listener, INTO(peer));
}

/* Makes the file calls that its arguments describe, as "write a 0 100 7". See programs.ts. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define IS(word) (strcmp(call, word) == 0)

static char data[1 << 16];

static int perform(const char *text) {
  char call[16], name[16], other[16];
  long offset = 0, length = 0, fill = 0;
  sscanf(text, "%15s %15s %ld %ld %ld", call, name, &offset, &length, &fill);
  sscanf(text, "%*s %*s %15s", other);
  memset(data, fill, length);
  if (IS("rename")) return rename(name, other);
  if (IS("link")) return link(name, other);
  if (IS("unlink")) return unlink(name);
  int flags = strcmp(name, ".") == 0 ? O_RDONLY : O_RDWR | O_CREAT;
  flags |= IS("rewrite") ? O_TRUNC : IS("write-dsync") ? O_DSYNC : IS("write-sync") ? O_SYNC : 0;
  int fd = open(name, flags, 0644);
  struct iovec vector = {data, length};
  long result = IS("fsync")          ? fsync(fd)
                : IS("fdatasync")    ? fdatasync(fd)
                : IS("syncfs")       ? syncfs(fd)
                : IS("truncate")     ? ftruncate(fd, offset)
                : IS("allocate")     ? fallocate(fd, 0, offset, length)
                : IS("reserve")      ? fallocate(fd, FALLOC_FL_KEEP_SIZE, offset, length)
                : IS("zero")         ? fallocate(fd, FALLOC_FL_ZERO_RANGE, offset, length)
                : IS("write-rwf")    ? pwritev2(fd, &vector, 1, offset, RWF_DSYNC)
                                     : pwrite(fd, data, length, offset);
  return result < 0 ? -1 : close(fd);
}

int main(int argc, char **argv) {
  for (int i = 1; i < argc; i++)
    if (perform(argv[i]) != 0) return perror(argv[i]), 1;
}

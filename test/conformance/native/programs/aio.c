#include "check.h"
#include "aio.h"

CASE(contexts) {
  SHOW(syscall(SYS_io_setup, 0, &context)), SHOW(syscall(SYS_io_setup, 4, 0L)), SHOW(collect(0, 0));
  SHOW(syscall(SYS_io_setup, 4, &context)), SHOW(syscall(SYS_io_setup, 4, &context));
  // libaio reads the memory at the id.
  SHOW(*(volatile int *)context >= 0);
  SHOW(collect(0, 0)), SHOW(collect(1, MS(0))), SHOW(collect(1, MS(1))), SHOW(collect(9, 0));
  handle(SIGALRM, count_signal, SA_RESTART), tick(1), SHOW(collect(1, 0)), tick(0);
  IN_CHILD(SHOW(collect(0, 0)));
  SHOW(syscall(SYS_io_destroy, context)), SHOW(syscall(SYS_io_destroy, context));
}

CASE(transfers) {
  int fd = file_with("a", "0123456789");
  struct iovec parts[] = {{"ab", 2}, {"cd", 2}};
  struct iocb *request = REQUEST(PWRITE, fd, DATA("xyz", 3, 2), .aio_data = 0xfedcba9876543211);
  syscall(SYS_io_setup, 4, &context);
  SHOW(perform(request)), SHOW(completions[0].obj == (long)request), SHOW(completions[0].data), SHOW(completions[0].res2);
  SHOW(perform(REQUEST(PWRITEV, fd, DATA(parts, 2, 8), .aio_rw_flags = RWF_DSYNC)));
  SHOW(perform(REQUEST(PWRITE, fd, DATA("!", 1, 0), .aio_rw_flags = RWF_APPEND)));
  SHOW(perform(REQUEST(FSYNC, fd))), SHOW(perform(REQUEST(FDSYNC, fd)));
  READ(perform(REQUEST(PREAD, fd, DATA(buffer, 100, 1)))), SHOW(lseek(fd, 0, SEEK_CUR));
  READ(perform(REQUEST(PREADV, fd, DATA((&(struct iovec){buffer, 3}), 1, 4))));
  SHOW(perform(REQUEST(PREAD, fd, DATA(buffer, 100, 50)))), SHOW(perform(REQUEST(PREAD, fd, DATA(8, 4, 0))));
}

CASE(rejected_requests) {
  int fd = file_with("a", "text");
  syscall(SYS_io_setup, 4, &context);
  SHOW(submit(REQUEST(PREAD, 99))), SHOW(submit(REQUEST(NOOP, fd))), SHOW(submit(0));
  SHOW(submit(REQUEST(PWRITE, open("a", O_RDONLY), DATA("x", 1, 0)))), SHOW(submit(REQUEST(PREAD, fd, DATA(buffer, 1, -1))));
  SHOW(submit(REQUEST(FSYNC, fd, .aio_offset = 1))), SHOW(submit(REQUEST(FSYNC, eventfd(0, 0))));
  SHOW(submit(REQUEST(PREAD, fd, .aio_rw_flags = 1 << 20))), SHOW(submit(REQUEST(PREAD, fd, .aio_reserved2 = 1)));
  SHOW(submit(REQUEST(PREAD, fd, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = fd)));
  struct iocb *requests[] = {REQUEST(FSYNC, fd), REQUEST(FSYNC, 99), REQUEST(FSYNC, fd)};
  SHOW(syscall(SYS_io_submit, context, 3L, requests)), SHOW(collect(1, 0)), SHOW(collect(0, 0));
}

CASE(notification_and_polling) {
  long count;
  int ends[2], fd = file_with("a", ""), event = eventfd(0, 0);
  syscall(SYS_io_setup, 4, &context), pipe(ends);
  SHOW(submit(REQUEST(PWRITE, fd, DATA("x", 1, 0), .aio_rw_flags = RWF_DSYNC, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = event)));
  SHOW(await(event, POLLIN)), read(event, &count, 8), SHOW(count), SHOW(collect(0, 0));
  struct iocb *request = REQUEST(POLL, ends[0], .aio_buf = POLLIN);
  SHOW(submit(request)), SHOW(collect(0, 0)), SHOW(syscall(SYS_io_cancel, context, request, completions));
  SHOW(collect(1, 0)), SHOW(completions[0].res), SHOW(syscall(SYS_io_cancel, context, request, completions));
  SHOW(submit(request)), write(ends[1], "x", 1), SHOW(collect(1, 0)), SHOW(completions[0].res & POLLIN);
  SHOW(submit(REQUEST(POLL, event, .aio_buf = POLLIN))), SHOW(syscall(SYS_io_destroy, context));
}

// Linux AIO without libaio.
#include <linux/aio_abi.h>

static aio_context_t context;
static struct io_event completions[8];

#define REQUEST(command, fd, ...) (&(struct iocb){.aio_lio_opcode = IOCB_CMD_##command, .aio_fildes = fd, __VA_ARGS__})
#define DATA(address, length, offset) .aio_buf = (long)(address), .aio_nbytes = length, .aio_offset = offset

static long submit(struct iocb *request) {
  return syscall(SYS_io_submit, context, 1L, &request);
}

static long collect(long least, struct timespec *timeout) {
  return syscall(SYS_io_getevents, context, least, 8L, completions, timeout);
}

// Returns the result of the request, or -1 if it is rejected.
static long perform(struct iocb *request) {
  return submit(request) < 0 || collect(1, 0) < 0 ? -1 : completions[0].res;
}

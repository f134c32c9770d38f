#include "check.h"

static int ends[2], count;

CASE(duplicates) {
  int fd = file_with("a", "0123456789");
  SHOW(dup(fd));
  SHOW(dup(99));
  SHOW(dup2(fd, fd));
  SHOW(dup2(99, 99));
  SHOW(dup2(fd, -1));
  SHOW(dup3(fd, fd, 0));
  SHOW(dup3(fd, 7, O_NONBLOCK));
  SHOW(dup3(fd, 7, O_CLOEXEC));
  SHOW(fcntl(7, F_GETFD));
  SHOW(fcntl(dup2(fd, 7), F_GETFD));
  SHOW(fcntl(fd, F_DUPFD_CLOEXEC, 7));
  SHOW(fcntl(8, F_GETFD));
  SHOW(fcntl(fd, F_DUPFD, -1));
  read(7, buffer, 2);
  IN_CHILD(read(8, buffer, 3));
  READ(read(fd, buffer, 2));
  SHOW((ioctl(fd, FIONREAD, &count), count));
  SHOW(fcntl(fd, F_GETFL));
  SHOW(fcntl(fd, F_SETFL, O_APPEND | O_NONBLOCK | O_WRONLY));
  SHOW(fcntl(7, F_GETFL));
  SHOW(syscall(SYS_close_range, 5, 4, 0));
  SHOW(syscall(SYS_close_range, 4, ~0, 0));
  SHOW(close(7));
}

CASE(limit) {
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){6, 5}));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){4, 8}));
  SHOW(pipe(ends));
  SHOW(dup(0));
  SHOW(dup(0));
  SHOW(dup2(0, 4));
  SHOW(creat("a", 0600));
  SHOW(access("a", F_OK));
  SHOW(socket(AF_INET, SOCK_STREAM, 0));
}

static int lock(int fd, int command, int type, long start, long length) {
  struct flock range = {type, SEEK_SET, start, length};
  int result = fcntl(fd, command, &range);
  if (result == 0 && (command == F_GETLK || command == F_OFD_GETLK))
    printf("  type %d, %ld+%ld, %d\n", range.l_type, range.l_start, range.l_len, range.l_pid == getppid());
  return result;
}

CASE(record_locks) {
  int fd = file_with("a", "text");
  SHOW(lock(open("a", O_RDONLY), F_SETLK, F_WRLCK, 0, 0));
  SHOW(lock(open("a", O_WRONLY), F_SETLK, F_RDLCK, 0, 0));
  SHOW(lock(fd, F_SETLK, F_WRLCK, -1, 0));
  SHOW(lock(fd, F_SETLK, F_WRLCK, 10, 10));
  SHOW(lock(fd, F_SETLK, F_WRLCK, 20, 10));
  IN_CHILD(SHOW(lock(fd, F_GETLK, F_RDLCK, 25, 1)), SHOW(lock(fd, F_SETLK, F_RDLCK, 0, 11)));
  SHOW(lock(fd, F_SETLK, F_RDLCK, 15, 5));
  IN_CHILD(SHOW(lock(fd, F_GETLK, F_WRLCK, 15, 0)), SHOW(lock(fd, F_SETLK, F_RDLCK, 20, -5)));
  SHOW(lock(fd, F_SETLK, F_WRLCK, 0, 0));
  SHOW(lock(fd, F_OFD_SETLK, F_RDLCK, 0, 1));
  close(open("a", O_RDONLY));
  IN_CHILD(SHOW(lock(fd, F_GETLK, F_WRLCK, 0, 0)));
  int other = open("a", O_RDWR);
  SHOW(lock(other, F_OFD_SETLK, F_WRLCK, 5, 0));
  close(dup(other));
  SHOW(lock(fd, F_OFD_GETLK, F_WRLCK, 0, 0));
  pid_t child = SPAWN(close(other), _exit(lock(fd, F_SETLKW, F_WRLCK, 0, 0)));
  usleep(2000), close(other);
  show_end("waiter", child);
}

static int take_both(int fd, int second) {
  return lock(fd, F_SETLKW, F_WRLCK, second, 1) == -1 && errno == EDEADLK;
}

CASE(deadlock) {
  int fd = file_with("a", ""), status;
  pipe(ends), lock(fd, F_SETLK, F_WRLCK, 0, 1);
  pid_t child = SPAWN(lock(fd, F_SETLK, F_WRLCK, 1, 1), write(ends[1], "x", 1), _exit(take_both(fd, 0)));
  read(ends[0], buffer, 1);
  int victims = take_both(fd, 1);
  close(fd), waitpid(child, &status, 0);
  SHOW(victims + WEXITSTATUS(status));
}

CASE(flock) {
  int fd = file_with("a", ""), other = open("a", O_RDONLY), third = open("a", O_RDONLY);
  SHOW(flock(fd, 0));
  SHOW(flock(fd, LOCK_SH));
  SHOW(flock(other, LOCK_SH));
  SHOW(flock(fd, LOCK_EX | LOCK_NB));
  SHOW(flock(other, LOCK_EX | LOCK_NB));
  SHOW(lock(fd, F_SETLK, F_WRLCK, 0, 0));
  IN_CHILD(SHOW(flock(other, LOCK_EX | LOCK_NB)));
  SHOW(flock(third, LOCK_SH | LOCK_NB));
  handle(SIGALRM, count_signal, 0), tick(1);
  SHOW(flock(third, LOCK_SH));
  tick(0), close(other);
  SHOW(flock(third, LOCK_EX | LOCK_NB));
}

CASE(pipes) {
  struct stat first, second;
  SHOW(pipe2(ends, O_APPEND));
  SHOW(pipe2(ends, O_NONBLOCK | O_CLOEXEC));
  int in = ends[0], out = ends[1];
  SHOW(fcntl(in, F_GETFL)), SHOW(fcntl(out, F_GETFL)), SHOW(fcntl(out, F_GETFD));
  SHOW(read(in, buffer, 1)), SHOW(read(in, buffer, 0)), SHOW(read(out, buffer, 1)), SHOW(write(in, "x", 1));
  SHOW(lseek(in, 0, SEEK_SET)), SHOW(pread(in, buffer, 1, 0)), SHOW(fsync(out));
  SHOW(events(in)), SHOW(events(out));
  SHOW(write(out, buffer, 100000));
  SHOW(write(out, buffer, 1));
  SHOW(events(in)), SHOW(events(out));
  SHOW(read(in, buffer, 4096));
  SHOW(write(out, buffer, 5000));
  SHOW((ioctl(in, FIONREAD, &count), count));
  SHOW(fcntl(out, F_SETPIPE_SZ, 4096));
  SHOW(fcntl(out, F_SETPIPE_SZ, 100000));
  SHOW(fcntl(in, F_GETPIPE_SZ));
  SHOW(fcntl(file_with("a", ""), F_GETPIPE_SZ));
  SHOW(write(out, buffer, 100000));
  close(out);
  SHOW(events(in)), SHOW(read(in, buffer, sizeof buffer)), SHOW(events(in)), SHOW(read(in, buffer, 1));
  pipe(ends), fstat(in, &first), fstat(ends[0], &second), close(ends[0]);
  SHOW(first.st_mode), SHOW(first.st_ino == second.st_ino), SHOW(events(ends[1]));
  IN_CHILD(write(ends[1], "x", 1));
  signal(SIGPIPE, SIG_IGN);
  SHOW(write(ends[1], "x", 1)), SHOW(write(ends[1], "", 0));
}

CASE(blocking_pipes) {
  pipe(ends);
  pid_t child = SPAWN(_exit(write(ends[1], buffer, 300000) == 300000));
  close(ends[1]);
  for (int more; (more = read(ends[0], buffer, 50000)) > 0;) count += more;
  SHOW(count), show_end("writer", child);
  pipe(ends), handle(SIGALRM, count_signal, SA_RESTART), tick(1);
  SHOW(write(ends[1], buffer, 300000));
}

CASE(eventfd) {
  eventfd_t value;
  int fd = eventfd(2, EFD_NONBLOCK), semaphore = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
  SHOW(eventfd(0, 2));
  SHOW(read(fd, buffer, 7)), SHOW(write(fd, buffer, 7)), SHOW(eventfd_write(fd, -1));
  SHOW(eventfd_write(fd, 3)), SHOW(events(fd)), SHOW(eventfd_read(fd, &value)), SHOW(value);
  SHOW(events(fd)), SHOW(read(fd, buffer, 8));
  SHOW(eventfd_write(fd, -2)), SHOW(events(fd)), SHOW(eventfd_write(fd, 1)), SHOW(read(fd, buffer, 16));
  for (int i = 0; i < 3; i++) SHOW(eventfd_read(semaphore, &value)), SHOW(value);
  fd = eventfd(0, 0);
  SPAWN(usleep(1000), eventfd_write(fd, 9));
  SHOW(eventfd_read(fd, &value)), SHOW(value);
}

CASE(copying_between_files) {
  loff_t from = 2, to = 1;
  int source = file_with("a", "0123456789"), target = file_with("b", "");
  SHOW(sendfile(target, source, 0, 4)), SHOW(sendfile(target, source, &from, 100)), SHOW(from), SHOW(lseek(source, 0, SEEK_CUR));
  SHOW(copy_file_range(source, 0, target, &to, 2, 0)), SHOW(to), SHOW(lseek(target, 0, SEEK_CUR)), READ(pread(target, buffer, 100, 0));
  SHOW(copy_file_range(source, &from, target, 0, 5, 0)), SHOW(copy_file_range(source, 0, target, 0, 1, 1));
  from = 0, SHOW(copy_file_range(source, &from, source, &to, 5, 0));
  SHOW(sendfile(open("b", O_WRONLY | O_APPEND), source, 0, 1)), SHOW(sendfile(open("b", O_RDONLY), source, 0, 1));
  SHOW(sendfile(open("b", O_WRONLY | O_DSYNC), source, &from, 3)), SHOW(from);
}

CASE(splicing) {
  loff_t offset = 1;
  int first[2], second[2], pair[2], fd = file_with("a", "0123456789");
  pipe(first), pipe(second), socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  SHOW(splice(fd, 0, pair[0], 0, 1, 0)), SHOW(splice(first[0], &offset, fd, 0, 1, 0)), SHOW(splice(first[0], 0, fd, 0, 1, SPLICE_F_NONBLOCK));
  SHOW(splice(fd, &offset, first[1], 0, 5, 0)), SHOW(offset), SHOW(tee(first[0], second[1], 3, 0));
  SHOW(splice(first[0], 0, pair[0], 0, 100, 0)), SHOW(splice(pair[1], 0, second[1], 0, 4, 0));
  fd = file_with("b", ""), SHOW(splice(second[0], 0, fd, 0, 100, 0)), READ(pread(fd, buffer, 100, 0)), READ(read(pair[1], buffer, 100));
  SPAWN(usleep(1000), write(first[1], "late", 4)), close(first[1]);
  SHOW(splice(first[0], 0, second[1], 0, 100, 0)), SHOW(splice(first[0], 0, second[1], 0, 100, 0));
}

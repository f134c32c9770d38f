#include "check.h"
#include <sys/inotify.h>
#include <sys/sem.h>

CASE(fifo_names) {
  struct stat by_name, by_descriptor;
  SHOW(mkfifo("f", 0666)), SHOW(mkfifo("f", 0666)), SHOW(mkfifo("none/f", 0666)), SHOW(mknod("g", S_IFDIR, 0));
  int fd = SHOW(open("f", O_RDWR | O_CREAT | O_TRUNC, 0600));
  write(fd, "text", 4), stat("f", &by_name), fstat(fd, &by_descriptor);
  SHOW(by_name.st_mode), SHOW(by_name.st_size), SHOW(by_name.st_ino == by_descriptor.st_ino);
  SHOW(lseek(fd, 0, SEEK_SET)), SHOW(fsync(fd)), SHOW(fcntl(fd, F_GETFL) & O_ACCMODE), SHOW(fcntl(fd, F_GETPIPE_SZ));
  DIR *directory = opendir(".");
  for (struct dirent *entry; (entry = readdir(directory));)
    if (entry->d_name[0] == 'f') SHOW(entry->d_type);
  SHOW(rename("f", "g")), READ(read(open("g", O_RDONLY), buffer, 2));
  SHOW(unlink("g")), READ(read(fd, buffer, 10));
  SHOW(mknod("plain", S_IFREG | 0600, 0)), stat("plain", &by_name), SHOW(by_name.st_mode);
}

CASE(fifo_without_blocking) {
  mkfifo("f", 0666), signal(SIGPIPE, SIG_IGN);
  SHOW(open("f", O_WRONLY | O_NONBLOCK));
  int reader = SHOW(open("f", O_RDONLY | O_NONBLOCK));
  SHOW(events(reader)), SHOW(read(reader, buffer, 10));
  int first = open("f", O_WRONLY), second = open("f", O_WRONLY | O_NONBLOCK);
  SHOW(read(reader, buffer, 10)), write(first, "a", 1), write(second, "b", 1), close(first);
  SHOW(events(reader)), READ(read(reader, buffer, 10)), close(second), SHOW(events(reader));
  first = open("f", O_WRONLY), SHOW(events(reader)), write(first, "lost", 4), close(reader);
  SHOW(events(first)), SHOW(write(first, "x", 1)), close(first);
  SHOW(read(open("f", O_RDWR | O_NONBLOCK), buffer, 10));
}

CASE(fifo_with_blocking) {
  mkfifo("f", 0666), mkfifo("g", 0666);
  pid_t child = SPAWN(usleep(1000), write(open("f", O_WRONLY), "there", 5), usleep(1000), close(open("g", O_RDONLY)));
  int fd = open("f", O_RDONLY);
  READ(read(fd, buffer, 10)), SHOW(open("g", O_WRONLY)), SHOW(read(fd, buffer, 10)), show_end("child", child);
  close(fd), handle(SIGALRM, count_signal, 0), tick(1), SHOW(open("f", O_RDONLY)), tick(0);
  SHOW(open("f", O_WRONLY | O_NONBLOCK));
}

static int set;

#define OPERATE(...) semop(set, (struct sembuf[]){__VA_ARGS__}, sizeof (struct sembuf[]){__VA_ARGS__} / sizeof(struct sembuf))

static void await_count(int index, int command, int count) {
  while (semctl(set, index, command) < count) usleep(100);
}

CASE(semaphore_sets) {
  struct semid_ds state;
  unsigned short values[] = {3, 4};
  key_t key = 0x7a000000 + getpid();
  SHOW(semget(key, 1, 0600)), SHOW(semget(key, 0, IPC_CREAT | 0600)), SHOW(semget(key, -1, IPC_CREAT));
  set = semget(key, 2, IPC_CREAT | 0640);
  SHOW(semget(key, 0, 0) == set), SHOW(semget(key, 3, 0)), SHOW(semget(key, 2, IPC_CREAT | IPC_EXCL));
  SHOW(semctl(set, 0, IPC_STAT, &state)), SHOW(state.sem_nsems), SHOW(state.sem_perm.mode), SHOW(state.sem_otime);
  state.sem_perm.mode = 0600, SHOW(semctl(set, 0, IPC_SET, &state));
  SHOW(semctl(set, 0, SETALL, values)), SHOW(semctl(set, 1, SETVAL, 32768)), SHOW(semctl(set, 2, GETVAL));
  SHOW(OPERATE({0, -1}, {1, -5, IPC_NOWAIT})), SHOW(OPERATE({2, 1})), SHOW(OPERATE({0, 32767})), SHOW(semop(set, 0, 0));
  SHOW(OPERATE({0, -3}, {0, 0}, {1, 2})), semctl(set, 0, GETALL, values), SHOW(values[0]), SHOW(values[1]);
  SHOW(semctl(set, 0, GETPID) == getpid()), semctl(set, 0, IPC_STAT, &state), SHOW(state.sem_otime > 0), SHOW(state.sem_perm.mode);
  SHOW(semtimedop(set, &(struct sembuf){0, -1}, 1, MS(1)));
  handle(SIGALRM, count_signal, SA_RESTART), tick(1), SHOW(OPERATE({1, 0})), tick(0), SHOW(semctl(set, 1, GETZCNT));
  SHOW(semctl(set, 0, IPC_RMID)), SHOW(OPERATE({0, 1})), SHOW(semget(key, 0, 0));
}

CASE(semaphore_waiters) {
  set = semget(IPC_PRIVATE, 2, 0600), OPERATE({1, 1});
  pid_t first = SPAWN(OPERATE({0, -1}, {1, -1}));
  await_count(0, GETNCNT, 1);
  pid_t second = SPAWN(_exit(OPERATE({0, -1}) < 0 ? errno : 0)), third = SPAWN(OPERATE({1, 0}));
  await_count(0, GETNCNT, 2), await_count(1, GETZCNT, 1);
  OPERATE({0, 1}), SHOW(OPERATE({0, -1, IPC_NOWAIT})), show_end("first", first), show_end("third", third);
  SHOW(semctl(set, 0, GETNCNT)), semctl(set, 0, IPC_RMID), show_end("second", second);
}

CASE(semaphore_undo) {
  set = semget(IPC_PRIVATE, 2, 0600), semctl(set, 0, SETVAL, 1);
  pid_t holder = SPAWN(OPERATE({0, -1, SEM_UNDO}), IN_CHILD(), OPERATE({1, 1}), await_count(0, GETNCNT, 1), raise(SIGKILL));
  OPERATE({1, -1}), SHOW(semctl(set, 0, GETVAL)), SHOW(OPERATE({0, -1})), show_end("holder", holder);
  IN_CHILD(OPERATE({0, 5, SEM_UNDO}, {1, 5, SEM_UNDO}), OPERATE({0, -3}), semctl(set, 1, SETVAL, 7), execl("/bin/true", "true", NULL));
  SHOW(semctl(set, 0, GETVAL)), SHOW(semctl(set, 1, GETVAL)), semctl(set, 0, IPC_RMID);
}

static void show_events(int fd) {
  static unsigned cookie;
  long length = read(fd, buffer, 4096);
  for (struct inotify_event *each = (void *)buffer; (char *)each < buffer + length; each = (void *)(each->name + each->len)) {
    printf("%d %#x %d %s%s\n", each->wd, each->mask, each->len, each->len ? each->name : "", cookie && each->cookie == cookie ? " paired" : "");
    cookie = each->cookie;
  }
  puts("-");
}

CASE(inotify_directory) {
  int count, watcher = inotify_init1(IN_NONBLOCK);
  SHOW(inotify_add_watch(watcher, ".", IN_ALL_EVENTS)), SHOW(events(watcher)), SHOW(read(watcher, buffer, 100));
  int fd = file_with("a", "text");
  write(fd, "x", 1), read(fd, buffer, 1), fchmod(fd, 0600), close(dup(fd)), close(fd), close(open("a", O_RDONLY));
  SHOW(events(watcher)), ioctl(watcher, FIONREAD, &count), SHOW(count), SHOW(read(watcher, buffer, 20)), show_events(watcher);
  rename("a", "a-name-of-over-16-bytes"), symlink("a", "b"), unlink("b"), mkdir("d", 0777), rename("d", "e"), rmdir("e");
  show_events(watcher), SHOW(inotify_rm_watch(watcher, 1)), SHOW(inotify_rm_watch(watcher, 1)), mkdir("d", 0777), show_events(watcher);
}

CASE(inotify_watches) {
  int watcher = inotify_init();
  close(file_with("a", "")), mkdir("d", 0777);
  SHOW(inotify_add_watch(watcher, "none", IN_MODIFY)), SHOW(inotify_add_watch(watcher, "a", 0));
  SHOW(inotify_add_watch(watcher, "a", IN_MODIFY | IN_ONLYDIR)), SHOW(inotify_add_watch(eventfd(0, 0), "a", IN_MODIFY));
  SHOW(inotify_add_watch(watcher, "a", IN_MODIFY)), SHOW(inotify_add_watch(watcher, "a", IN_MODIFY | IN_MASK_CREATE));
  SHOW(inotify_add_watch(watcher, "a", IN_MOVE_SELF | IN_DELETE_SELF | IN_ATTRIB | IN_MASK_ADD));
  SHOW(inotify_add_watch(watcher, "d", IN_CREATE | IN_ONESHOT));
  pid_t child = SPAWN(usleep(1000), write(open("a", O_WRONLY), "x", 1));
  show_events(watcher), show_end("child", child);
  rename("a", "b"), unlink("b"), mkdir("d/first", 0777), mkdir("d/second", 0777), show_events(watcher);
}

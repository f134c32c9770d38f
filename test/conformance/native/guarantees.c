// The guests of guarantees.integration.test.ts. They run only in the simulator.
#include "check.h"
#include "aio.h"
#include <dlfcn.h>
#include <sys/sem.h>

#define PAGE 4096

static void stay(void) {
  puts("ready");
  for (;;) pause();
}

CASE(unsupported) {
  syscall(SYS_msgget, IPC_PRIVATE, 0);
}

CASE(no_fallback) {
  if (syscall(SYS_io_uring_setup, 1, buffer) < 0) perror("ring"), exit(1);
}

CASE(share_port) {
  struct sockaddr_in address = {AF_INET, htons(80), {htonl(INADDR_LOOPBACK)}};
  for (int i = 0; i < 2; i++) {
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &(int){1}, 4);
    bind(fd, (void *)&address, sizeof address), listen(fd, 1);
    address.sin_addr.s_addr = INADDR_ANY;
  }
}

CASE(share_udp_port) {
  struct sockaddr_in address = {AF_INET, htons(80)};
  for (int i = 0; i < 2; i++) {
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, 4), bind(fd, (void *)&address, sizeof address);
  }
}

CASE(large_file) {
  ftruncate(file_with("/tmp/large", ""), 2L << 30);
}

CASE(describe_machine) {
  struct ifaddrs *each;
  for (getifaddrs(&each); each; each = each->ifa_next)
    if (each->ifa_addr->sa_family == AF_INET)
      printf("%s %s\n", each->ifa_name, inet_ntoa(((struct sockaddr_in *)each->ifa_addr)->sin_addr));
  readlink("/etc/localtime", buffer, 100), puts(buffer);
  strftime(buffer, 100, "%F %T %Z", localtime(&(time_t){86400})), puts(buffer);
}

// As `std::random_device()()`, without a C++ compiler.
CASE(random_device) {
  void *library = dlopen("libstdc++.so.6", RTLD_NOW);
  void (*init)(void *, void *) =
    dlsym(library, "_ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE");
  unsigned (*next)(void *) = dlsym(library, "_ZNSt13random_device9_M_getvalEv");
  init(buffer, &(struct { char *text; size_t length, room[2]; }){"default", 7});
  for (int i = 0; i < 3; i++) printf("%u\n", next(buffer));
}

CASE(spin) {
  for (;;);
}

CASE(grow) {
  memset(malloc(48 << 20), 1, 48 << 20);
  for (int i = 0; i < 10000; i++) getppid();
}

CASE(change_files) {
  chdir(arguments[2]);
  int fd = open("written", O_RDWR);
  READ(read(fd, buffer, 10));
  SHOW(pwrite(fd, "fake", 4, 0)), SHOW(fsync(fd));
  char *map = mmap(0, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, open("mapped", O_RDWR), 0);
  SHOW(msync(strcpy(map, "fake"), PAGE, MS_SYNC));
  map = mmap(0, PAGE, PROT_READ, MAP_SHARED, open("protected", O_RDONLY), 0);
  SHOW(mprotect(map, PAGE, PROT_READ | PROT_WRITE));
  SHOW(truncate("truncated", 0)), SHOW(chmod("protected", 0)), SHOW(unlink("removed"));
  SHOW(rename("renamed", "new")), SHOW(mkdir("directory", 0777));
  SHOW(system("echo fake > created; cat written created"));
}

CASE(connect) {
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[2])), {htonl(INADDR_LOOPBACK)}};
  show("connect", connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address));
}

static void *idle(void *unused) {
  for (;;) pause();
}

// A process with a thread, a child and an orphan, and each kind of memory that needs a real descriptor.
CASE(family) {
  pthread_t thread;
  shmat(shmget(IPC_PRIVATE, PAGE, 0600), 0, 0);
  mmap(0, PAGE, PROT_WRITE, MAP_SHARED, file_with("shared", "text"), 0);
  mmap(0, PAGE, PROT_WRITE, MAP_PRIVATE, file_with("private", "text"), 0);
  pthread_create(&thread, 0, idle, 0);
  SPAWN(idle(0));
  waitpid(SPAWN(setsid(), SPAWN(idle(0))), 0, 0);
  stay();
}

static void *take_turns(void *letter) {
  for (int i = 0; i < 30; i++) write(1, letter, 1);
  return 0;
}

CASE(race) {
  pthread_t thread;
  long random;
  pthread_create(&thread, 0, take_turns, "a"), take_turns("b"), pthread_join(thread, 0);
  getentropy(&random, sizeof random);
  printf("\n%lx %llu\n", random, __builtin_ia32_rdtsc());
}

// The first byte of each page becomes an x.
CASE(map) {
  int fd = file_with("pages", "");
  write(fd, memset(buffer, '-', 4 * PAGE), 4 * PAGE), fsync(fd);
  char *map = mmap(0, 4 * PAGE, PROT_WRITE, MAP_SHARED, fd, 0);
  for (int i = 0; i < 4; i++) map[i * PAGE] = 'x';
  if (arguments[2]) msync(map, 4 * PAGE, strcmp(arguments[2], "MS_SYNC") == 0 ? MS_SYNC : MS_ASYNC);
  stay();
}

CASE(sync_file) {
  fsync(file_with("a", "new")), stay();
}

static void write_with_aio(int flags, int syncs) {
  int fd = file_with("a", "");
  sync(), syscall(SYS_io_setup, 1, &context);
  perform(REQUEST(PWRITE, fd, DATA("new", 3, 0), .aio_rw_flags = flags));
  if (syncs) perform(REQUEST(FDSYNC, fd));
  stay();
}

CASE(aio_write) {
  write_with_aio(0, 0);
}

CASE(aio_dsync) {
  write_with_aio(RWF_DSYNC, 0);
}

CASE(aio_fdsync) {
  write_with_aio(0, 1);
}

CASE(aio_failure) {
  syscall(SYS_io_setup, 1, &context);
  puts(strerror(-perform(REQUEST(PWRITE, open("a", O_RDWR | O_CREAT, 0644), DATA("new", 3, 0), .aio_rw_flags = RWF_DSYNC))));
}

// It takes two semaphores, and the end of its process gives one back.
CASE(take_semaphores) {
  int set = semget(1, 2, IPC_CREAT | 0600);
  semctl(set, 0, SETALL, (unsigned short[]){5, 5}), semop(set, (struct sembuf[]){{0, -1, SEM_UNDO}, {1, -1}}, 2);
  stay();
}

CASE(show_semaphores) {
  int set = semget(1, 2, 0);
  printf("%d %d\n", semctl(set, 0, GETVAL), semctl(set, 1, GETVAL));
}

CASE(transfer) {
  int ends[2];
  pipe(ends), writev(ends[1], (struct iovec[]){{"fre", 3}, {"sh", 2}}, 2);
  read(ends[0], strcpy(buffer, "stale text"), 100), access("some/path", F_OK);
}

CASE(sync_both) {
  fsync(file_with("a", "new")), fsync(open(".", O_RDONLY)), stay();
}

CASE(sync_directory) {
  file_with("a", "new"), fsync(open(".", O_RDONLY)), stay();
}

CASE(rewrite) {
  close(file_with("a", "old")), sync();
  close(file_with("a", "new")), usleep(20000), fsync(file_with("b", "")), stay();
}

CASE(rewrite_without_sync) {
  close(file_with("a", "old")), sync();
  close(file_with("a", "new")), stay();
}

CASE(sync_other) {
  close(file_with("a", "new")), fsync(file_with("b", "")), stay();
}

CASE(replace) {
  file_with("a", "old"), sync();
  file_with("b", "new"), rename("b", "a"), usleep(20000), fsync(open(".", O_RDONLY)), stay();
}

CASE(replace_and_commit_at_once) {
  file_with("a", "old"), sync();
  file_with("b", "new"), rename("b", "a"), fsync(open(".", O_RDONLY)), stay();
}

CASE(replace_with_preallocated) {
  file_with("a", "old"), sync();
  int fd = file_with("b", "");
  fallocate(fd, 0, 0, 3), write(fd, "new", 3), rename("b", "a"), usleep(20000), fsync(open(".", O_RDONLY)), stay();
}

CASE(replace_with_recycled) {
  file_with("a", "old"), file_with("b", "xxx"), sync();
  write(open("b", O_WRONLY), "new", 3), rename("b", "a"), usleep(20000), fsync(open(".", O_RDONLY)), stay();
}

CASE(sync_overwrite_of_other) {
  int log = file_with("log", "0");
  file_with("a", "old"), sync();
  fsync(file_with("b", "new")), rename("b", "a"), pwrite(log, "1", 1, 0), fdatasync(log), stay();
}

CASE(sync_new_block_of_other) {
  int log = file_with("log", "0");
  file_with("a", "old"), sync();
  fsync(file_with("b", "new")), rename("b", "a"), pwrite(log, "1", 1, 4096), fdatasync(log), stay();
}

CASE(dsync_of_other_page) {
  int fd = file_with("a", "old");
  pwrite(fd, "0", 1, 4096), sync();
  pwrite(fd, "new", 3, 0), pwrite(open("a", O_WRONLY | O_DSYNC), "1", 1, 4096), stay();
}

CASE(zero_range) {
  int fd = file_with("a", "old");
  fallocate(fd, FALLOC_FL_ZERO_RANGE, 1, 3), fdatasync(fd), fsync(open(".", O_RDONLY)), stay();
}

CASE(never_sync) {
  file_with("a", "new"), sleep(41), stay();
}

/* Prints the errors of syncs while the disk fails them, and syncs again once it works. */
CASE(sync_disk_after_error) {
  int fd = file_with("a", "old"), directory = open(".", O_RDONLY);
  sync(), sleep(1), pwrite(fd, "new", 3, 0);
  int failed = fsync(fd);
  sleep(1);
  int first = syncfs(directory), second = syncfs(directory);
  sync(), fprintf(stderr, "%d %d %d", failed, first, second), stay();
}

CASE(write_reserved) {
  int fd = file_with("a", "");
  fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 8192), sleep(1);
  int within = pwrite(fd, "x", 1, 8191), beyond = pwrite(fd, "x", 1, 8192);
  fprintf(stderr, "%d %d", within, beyond), stay();
}

CASE(sync_path_only) {
  int fd = open(".", O_PATH);
  printf("%d %d\n", fsync(fd) < 0 && errno == EBADF, syncfs(fd) < 0 && errno == EBADF);
}

CASE(list) {
  for (char name[] = "a"; name[0] <= 'j'; name[0]++) close(file_with(name, ""));
  DIR *directory = opendir(".");
  for (struct dirent *entry; (entry = readdir(directory));)
    if (entry->d_name[0] != '.') printf("%s", entry->d_name);
  puts("");
}

static void exchange(int syncs_file, int syncs_directory) {
  file_with("a", "old"), sync();
  int fd = file_with("b", "new");
  if (syncs_file) fsync(fd);
  renameat2(AT_FDCWD, "b", AT_FDCWD, "a", RENAME_EXCHANGE), usleep(20000);
  if (syncs_directory) fsync(open(".", O_RDONLY));
  stay();
}

CASE(exchange_and_sync) { exchange(1, 1); }
CASE(exchange_without_directory_sync) { exchange(1, 0); }
CASE(exchange_without_file_sync) { exchange(0, 1); }

static void link_unnamed(int (*sync_file)(int), int syncs_directory) {
  int fd = open(".", O_TMPFILE | O_WRONLY, 0600);
  write(fd, "new", 3);
  if (sync_file) sync_file(fd);
  linkat(fd, "", AT_FDCWD, "a", AT_EMPTY_PATH);
  if (syncs_directory) fsync(open(".", O_RDONLY));
  stay();
}

CASE(link_unnamed_after_fsync) { link_unnamed(fsync, 1); }
CASE(link_unnamed_after_sync) { link_unnamed(syncfs, 1); }
CASE(link_unnamed_without_file_sync) { link_unnamed(0, 1); }
CASE(link_unnamed_without_directory_sync) { link_unnamed(fsync, 0); }

CASE(refusals) {
  int fd = file_with("a", "old");
  renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_WHITEOUT);
  fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 1);
  ioctl(fd, _IOR('f', 1, long), buffer), fcntl(memfd_create("m", 0), F_GET_SEALS), prctl(PR_GET_TID_ADDRESS, buffer);
  socket(AF_UNIX, SOCK_SEQPACKET, 0), rename("a", "/tmp/a"), unshare(CLONE_NEWUSER);
  // Linux fails these too.
  isatty(fd), fallocate(fd, FALLOC_FL_PUNCH_HOLE, 0, 1), fcntl(fd, F_GET_SEALS);
  listen(socket(AF_INET, SOCK_DGRAM, 0), 1), renameat2(AT_FDCWD, "a", AT_FDCWD, "b", 64);
}

// Two workers take turns, 2 ms apart, to increment a counter. Each unlocks or closes the file before it writes.
static void increment_in_turns(int uses_locks) {
  int fd = file_with("a", ""), count = 0, child = fork();
  for (int round = 0; round < 200; round++) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    usleep(50000 - now.tv_nsec / 1000 % 50000 + (child ? 2000 : 0));
    if (uses_locks) lockf(fd, F_LOCK, 0);
    pread(fd, &count, sizeof count, 0), count++;
    if (uses_locks) lockf(fd, F_ULOCK, 0);
    else close(fd), fd = open("a", O_RDWR);
    pwrite(fd, &count, sizeof count, 0);
  }
  if (child == 0) _exit(0);
  wait(0), pread(fd, &count, sizeof count, 0), printf("%d\n", count);
}

CASE(race_after_unlock) { increment_in_turns(1); }
CASE(race_after_close) { increment_in_turns(0); }

static volatile int turn, trapped;

static void *answer_turns(void *unused) {
  sigset_t all;
  sigfillset(&all), pthread_sigmask(SIG_BLOCK, &all, 0);
  for (int i = 1; i < 20; i += 2) {
    static long rounds;
    while (turn != i) __asm__ volatile("pause; incq %0" : "+m"(rounds));
    turn++;
  }
  return unused;
}

static void note_trap(int number) { trapped = number; }

// Prints how long the threads took to pass a turn back and forth, and then how long two computations took.
CASE(spin_in_turns) {
  struct timespec times[3];
  pthread_t other;
  signal(SIGTRAP, note_trap), clock_gettime(CLOCK_MONOTONIC, &times[0]);
  pthread_create(&other, 0, answer_turns, 0);
  for (int i = 0; i < 18; i += 2)
    while (!__sync_bool_compare_and_swap(&turn, i, i + 1));
  getppid(), clock_gettime(CLOCK_MONOTONIC, &times[1]);
  // These loops repeat their general registers, but they make progress.
  static long count = 30000000;
  __asm__ volatile("1: decq %0; jnz 1b" : "+m"(count));
  for (volatile double sum = 0; sum < 1e7; sum += 1);
  clock_gettime(CLOCK_MONOTONIC, &times[2]), raise(SIGTRAP);
  printf("%ld %ld %d\n", times[1].tv_nsec - times[0].tv_nsec, times[2].tv_nsec - times[1].tv_nsec, trapped);
}

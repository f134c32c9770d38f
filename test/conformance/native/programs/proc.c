#include "check.h"
#include <linux/membarrier.h>
#include <mntent.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>

static char *format(const char *pattern, long number) {
  char *text;
  return asprintf(&text, pattern, number), text;
}

static char *content(const char *path) {
  int fd = open(path, O_RDONLY);
  char *text = calloc(1, 1 << 16);
  for (long count, done = 0; (count = read(fd, text + done, 100)) > 0;) done += count;
  return close(fd), text;
}

// The rest of the line that starts with `name`.
static char *field(const char *path, const char *name) {
  return strtok(strstr(content(path), name) + strlen(name), "\n");
}

static char *target(const char *path) {
  char *text = calloc(1, 4096);
  return readlink(path, text, 4095) < 0 ? strerror(errno) : text;
}

static int lists(const char *path, long number) {
  DIR *directory = opendir(path);
  int count = 0;
  for (struct dirent *entry; (entry = readdir(directory));) count += atol(entry->d_name) == number;
  return closedir(directory), count;
}

CASE(descriptors) {
  struct stat link, file;
  int ends[2], fd = file_with("a", "text"), directory = open(".", O_RDONLY);
  pipe(ends), socket(AF_INET, SOCK_STREAM, 0), eventfd(0, 0), epoll_create1(0), timerfd_create(CLOCK_MONOTONIC, 0);
  DIR *listing = opendir("/proc/self/fd");
  for (int pass = 0; pass < 2; pass++, close(ends[1]), rewinddir(listing)) {
    long set = 0;
    for (struct dirent *entry; (entry = readdir(listing));)
      if (entry->d_type == DT_LNK && atoi(entry->d_name) < 32) set |= 1L << atoi(entry->d_name);
    SHOW(set);
  }
  for (int each = 5; each <= 10; each++) TEXT(strtok(target(format("/proc/self/fd/%ld", each)), "0123456789"));
  SHOW(fstatat(dirfd(listing), "3", &link, AT_SYMLINK_NOFOLLOW)), SHOW(S_ISLNK(link.st_mode));
  SHOW(fstatat(dirfd(listing), "3", &file, 0)), SHOW(file.st_size), SHOW(lists("/dev/fd", fd));
  SHOW(mkdir("/proc/self/fd/4/made", 0777)), SHOW(access("made", F_OK)), TEXT(content("/proc/self/cwd/a"));
  SHOW(open("/proc/self/fd/5/x", O_RDONLY)), SHOW(open("/proc/self/fd/99", O_RDONLY));
  unlink("a"), TEXT(strrchr(target("/proc/self/fd/3"), '/')), TEXT(content(format("/proc/%ld/fd/3", getpid())));
}

CASE(paths) {
  struct stat first, second;
  SHOW(atol(target("/proc/self")) == getpid()), TEXT(basename(realpath("/proc/self/exe", 0))), TEXT(target("/proc/mounts"));
  SHOW(chdir("/proc/self")), SHOW(strcmp(getcwd(0, 0), format("/proc/%ld", getpid()))), TEXT(content("comm"));
  SHOW(stat("status", &first)), fstat(open("../self/status", O_RDONLY), &second), SHOW(first.st_ino == second.st_ino);
  SHOW(first.st_size), SHOW(first.st_mode), SHOW(access("../../bin/sh", X_OK)), SHOW(access("root/bin/sh", X_OK));
  SHOW(open("status/x", O_RDONLY)), SHOW(open("status", O_DIRECTORY)), SHOW(open("task", O_WRONLY));
  SHOW(open("/proc/none", O_WRONLY | O_CREAT, 0666)), SHOW(access("/proc/constructor", F_OK)), SHOW(access("/sys/none", F_OK));
  SHOW(write(open("oom_score_adj", O_WRONLY | O_CREAT | O_TRUNC, 0666), "1000\n", 5)), TEXT(content("oom_score_adj"));
}

CASE(own_process) {
  long pid, parent, group, threads;
  char name[20], state;
  sscanf(content("/proc/self/stat"), "%ld %s %c %ld %ld %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld", &pid, name, &state, &parent, &group, &threads);
  SHOW(pid == getpid()), TEXT(name), SHOW(state), SHOW(parent == getppid()), SHOW(group == getpgrp()), SHOW(threads);
  TEXT(field("/proc/self/status", "Name:")), TEXT(field("/proc/self/status", "Umask:")), TEXT(field("/proc/self/status", "State:"));
  SHOW(atol(field("/proc/self/status", "Uid:")) == getuid()), SHOW(atol(field("/proc/self/status", "VmRSS:")) > 0);
  handle(SIGUSR1, count_signal, 0), sigprocmask(SIG_SETMASK, only(SIGUSR2), 0), kill(getpid(), SIGUSR2);
  TEXT(field("/proc/self/status", "SigCgt:")), TEXT(field("/proc/self/status", "SigBlk:")), TEXT(field("/proc/self/status", "ShdPnd:"));
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200}), TEXT(field("/proc/self/limits", "Max open files"));
  TEXT(field("/proc/self/limits", "Limit")), SHOW(atol(content("/proc/self/statm")) > 0);
  TEXT(strchr(content("/proc/self/cmdline"), 0) + 1);
}

static volatile int thread_id;

static void *idle(void *unused) {
  thread_id = gettid();
  SHOW(atol(content("/proc/thread-self/stat")) == gettid());
  for (;; handled = 1) usleep(100);
}

CASE(threads_and_children) {
  pthread_t thread;
  for (pthread_create(&thread, 0, idle, 0); !handled;) usleep(100);
  SHOW(lists("/proc/self/task", thread_id)), SHOW(lists("/proc/self/task", getpid())), SHOW(lists("/proc", thread_id));
  SHOW(access(format("/proc/%ld/stat", thread_id), F_OK)), TEXT(field("/proc/self/status", "Threads:"));
  SHOW(pthread_setname_np(thread, "worker")), pthread_getname_np(thread, buffer, 16), TEXT(buffer), TEXT(content("/proc/self/comm"));
  int script = file_with("a-script-with-a-long-name", "#!/bin/sh\ncat /proc/$$/comm; tr '\\0' '\\n' < /proc/$$/environ\n");
  fchmod(script, 0755), close(script);
  pid_t child = SPAWN(execle("a-script-with-a-long-name", "script", NULL, (char *[]){"A=1", "B=2", 0}));
  waitid(P_PID, child, &last, WEXITED | WNOWAIT);
  SHOW(lists("/proc", child)), TEXT(field(format("/proc/%ld/status", child), "State:")), TEXT(target(format("/proc/%ld/exe", child)));
  wait(0), SHOW(lists("/proc", child)), SHOW(access(format("/proc/%ld", child), F_OK));
}

CASE(machine) {
  struct utsname names;
  char first[40] = {0}, second[40] = {0};
  int fd = open("/proc/sys/kernel/random/uuid", O_RDONLY);
  SHOW(read(fd, first, 40)), SHOW(pread(fd, second, 40, 0)), SHOW(strcmp(first, second) != 0), SHOW(first[14]), SHOW(first[23]);
  SHOW(strcmp(content("/proc/sys/kernel/random/boot_id"), content("/proc/sys/kernel/random/boot_id"))), uname(&names);
  SHOW(strcmp(field("/proc/sys/kernel/hostname", ""), names.nodename)), SHOW(strcmp(field("/proc/sys/kernel/osrelease", ""), names.release));
  SHOW(atof(content("/proc/uptime")) > 0), SHOW(atol(field("/proc/meminfo", "SwapTotal:")) >= 0);
  TEXT(content("/sys/class/net/lo/address")), SHOW(strstr(content("/proc/net/dev"), " lo:") != 0), SHOW(access("/sys/devices/system/cpu/cpu0", F_OK));
  FILE *table = setmntent("/proc/mounts", "r");
  int has_proc = 0;
  for (struct mntent *each; (each = getmntent(table));) has_proc |= !strcmp(each->mnt_dir, "/proc") && !strcmp(each->mnt_type, "proc");
  SHOW(has_proc), SHOW(strstr(content("/proc/self/mountinfo"), " / /proc rw") != 0);
}

CASE(settings) {
  int value;
  struct rlimit limit;
  SHOW(prctl(PR_SET_NAME, "a name of over fifteen bytes")), IN_CHILD(prctl(PR_GET_NAME, buffer), TEXT(buffer));
  SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)), IN_CHILD(SHOW(prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0)));
  SHOW(prctl(PR_SET_KEEPCAPS, 1)), SHOW(prctl(PR_GET_KEEPCAPS)), SHOW(prctl(PR_CAPBSET_READ, 99));
  SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1)), prctl(PR_GET_CHILD_SUBREAPER, &value), SHOW(value);
  pid_t self = getpid();
  waitpid(SPAWN(SPAWN(while (getppid() != self) usleep(100); _exit(3))), 0, 0), show_end("orphan", -1);
  pid_t child = SPAWN(pause());
  SHOW(prlimit(child, RLIMIT_NOFILE, &(struct rlimit){50, 60}, 0)), getrlimit(RLIMIT_NOFILE, &limit), SHOW(limit.rlim_cur != 50);
  TEXT(field(format("/proc/%ld/limits", child), "Max open files")), kill(child, SIGKILL);
  SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0)), SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0));
  handle(SIGUSR1, count_signal, 0), SHOW(pthread_sigqueue(pthread_self(), SIGUSR1, (union sigval){7})), SHOW(last.si_int);
  IN_CHILD(fexecve(open("/bin/sh", O_RDONLY), (char *[]){"sh", "-c", "exit 4", 0}, environ));
}

CASE(extended_status) {
  struct stat plain;
  struct statx extended;
  int fd = file_with("a", "text");
  futimesat(AT_FDCWD, "a", (struct timeval[]){{1, 2}, {3, 4}}), symlink("a", "b"), fstat(fd, &plain);
  SHOW(syscall(SYS_statx, AT_FDCWD, "b", 0, STATX_BASIC_STATS, &extended)), SHOW(extended.stx_mask & STATX_BASIC_STATS);
  SHOW(extended.stx_mode), SHOW(extended.stx_size), SHOW(extended.stx_nlink), SHOW(extended.stx_ino == plain.st_ino);
  SHOW(extended.stx_atime.tv_nsec), SHOW(extended.stx_mtime.tv_sec), SHOW(extended.stx_uid == plain.st_uid);
  SHOW(makedev(extended.stx_dev_major, extended.stx_dev_minor) == plain.st_dev);
  statx(AT_FDCWD, "b", AT_SYMLINK_NOFOLLOW, STATX_TYPE, &extended), SHOW(S_ISLNK(extended.stx_mode));
  SHOW(syscall(SYS_utime, "a", (long[]){5, 6})), fstat(fd, &plain), SHOW(plain.st_atime), SHOW(plain.st_mtime);
  SHOW(syscall(SYS_statx, 0, 0L, 0, STATX_ALL, 0L));
}

#include "check.h"

static struct stat status;

static void describe(const char *name) {
  if (lstat(name, &status) == -1) show(name, -1);
  else {
    long size = S_ISDIR(status.st_mode) ? 0 : status.st_size;
    printf("%s: mode %o, %ld links, %ld bytes\n", name, status.st_mode, status.st_nlink, size);
  }
}

CASE(open) {
  SHOW(open("a", O_RDONLY));
  SHOW(open("", O_RDONLY));
  SHOW(open((char *)8, O_RDONLY));
  SHOW(open("a", O_WRONLY | O_CREAT | O_EXCL, 0666));
  SHOW(open("a", O_WRONLY | O_CREAT | O_EXCL, 0666));
  SHOW(open("a/", O_RDONLY));
  SHOW(open("a/b", O_RDONLY));
  SHOW(open("a", O_RDONLY | O_DIRECTORY));
  SHOW(open("b/", O_WRONLY | O_CREAT, 0666));
  SHOW(open(".", O_RDWR));
  SHOW(openat(3, "x", O_RDONLY));
  SHOW(openat(99, "x", O_RDONLY));
  SHOW(open(memset(buffer, 'x', 256), O_RDONLY));
  symlink("loop", "loop"), symlink("a", "link"), symlink("target", "dangling");
  SHOW(open("loop", O_RDONLY));
  SHOW(open("link", O_RDONLY | O_NOFOLLOW));
  SHOW(open("dangling", O_WRONLY | O_CREAT | O_EXCL, 0600));
  SHOW(open("dangling", O_WRONLY | O_CREAT, 0600));
  describe("a"), describe("target"), describe("link");
  SHOW(umask(077));
  SHOW(creat("private", 0666));
  describe("private");
}

CASE(read_and_write) {
  int fd = file_with("a", "0123456789"), reader = open("a", O_RDONLY), log = open("a", O_WRONLY | O_APPEND);
  READ(read(fd, buffer, 4));
  READ(pread(fd, buffer, 100, 8));
  READ(pread(fd, buffer, 100, 80));
  SHOW(pread(fd, buffer, 1, -1));
  SHOW(write(fd, "ab", 2));
  SHOW(write(log, "end", 3));
  SHOW(lseek(log, 0, SEEK_CUR));
  SHOW(pwrite(log, "!", 1, 0));
  SHOW(write(reader, "x", 1));
  SHOW(read(log, buffer, 1));
  SHOW(write(fd, (char *)8, 1));
  SHOW(read(open(".", O_RDONLY), buffer, 1));
  SHOW(read(open("a", O_PATH), buffer, 1));
  SHOW(writev(fd, (struct iovec[]){{"A", 1}, {"", 0}, {"BC", 2}}, 3));
  READ(readv(reader, (struct iovec[]){{buffer + 3, 20}, {buffer, 3}}, 2));
  TEXT(buffer + 3);
  READ(preadv(reader, (struct iovec[]){{buffer, 2}, {buffer + 2, 3}}, 2, 5));
  SHOW(readv(fd, (struct iovec *)buffer, 1025));
  SHOW(pwrite(fd, buffer, sizeof buffer, 5000));
  SHOW(pread(fd, buffer, sizeof buffer, 20));
  SHOW(buffer[0]);
  SHOW(write(open("a", O_WRONLY | O_DSYNC), "s", 1));
  SHOW(unlink("a"));
  READ(pread(fd, buffer, 3, 0));
  SHOW((fstat(fd, &status), status.st_nlink));
}

CASE(transfer_flags) {
  int fd = file_with("a", "0123456789"), ends[2];
  struct iovec two = {"ab", 2}, all = {buffer, 40};
  SHOW(pwritev2(fd, &two, 1, 1, RWF_DSYNC));
  SHOW(pwritev2(fd, &two, 1, 0, RWF_APPEND));
  SHOW(lseek(fd, 4, SEEK_SET));
  SHOW(pwritev2(fd, &two, 1, -1, RWF_SYNC));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(pwritev2(fd, &two, 1, -1, RWF_APPEND));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(pwritev2(fd, &two, 1, 0, 1 << 30));
  READ(preadv2(fd, &all, 1, 0, 0));
  READ(preadv2(fd, &all, 1, -1, 0));
  SHOW(preadv2(fd, &all, 1, -2, 0));
  pipe(ends);
  SHOW(pwritev2(ends[1], &two, 1, -1, 0));
  SHOW(pwritev2(ends[1], &two, 1, 0, 0));
  READ(preadv2(ends[0], &all, 1, -1, 0));
}

CASE(sizes_and_positions) {
  int fd = file_with("a", "0123456789"), reader = open("a", O_RDONLY);
  SHOW(lseek(fd, -3, SEEK_END));
  SHOW(lseek(fd, -8, SEEK_CUR));
  SHOW(lseek(fd, 0, 9));
  SHOW(lseek(fd, 2, SEEK_DATA));
  SHOW(lseek(fd, 2, SEEK_HOLE));
  SHOW(lseek(fd, 10, SEEK_DATA));
  SHOW(lseek(fd, 1L << 33, SEEK_SET));
  SHOW(ftruncate(fd, 4));
  SHOW(truncate("a", 8));
  READ(pread(fd, buffer, 100, 0));
  SHOW(ftruncate(fd, -1));
  SHOW(ftruncate(reader, 0));
  SHOW(truncate(".", 0));
  SHOW(truncate("b", 0));
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 100));
  describe("a");
  SHOW(fallocate(fd, 0, 50, 100));
  SHOW(fallocate(fd, 0, 0, 0));
  SHOW(fallocate(reader, 0, 0, 1));
  describe("a");
  SHOW(fsync(reader));
  SHOW(fdatasync(open(".", O_RDONLY)));
  SHOW(fsync(99));
  SHOW(syncfs(99));
  SHOW(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(sync_file_range(99, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(posix_fadvise(99, 0, 0, POSIX_FADV_DONTNEED));
  SHOW(open("a", O_WRONLY | O_TRUNC));
  describe("a");
}

CASE(names) {
  file_with("a", "first"), file_with("b", "second");
  SHOW(mkdir("d", 0777));
  SHOW(mkdir("d", 0777));
  SHOW(mkdir("x/y", 0777));
  mkdir("d/inner", 0700), mkdir("empty", 0777);
  SHOW(rmdir("d"));
  SHOW(rmdir("a"));
  SHOW(rmdir("empty/."));
  SHOW(unlink("d"));
  SHOW(rename("a", "d"));
  SHOW(rename("d", "a"));
  SHOW(rename("empty", "d"));
  SHOW(rename("d", "d/inner/d"));
  SHOW(rename("x", "y"));
  SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_NOREPLACE));
  SHOW(renameat2(AT_FDCWD, "x", AT_FDCWD, "b", RENAME_NOREPLACE));
  SHOW(rename("d", "empty"));
  SHOW(link("a", "b"));
  SHOW(link("empty", "c"));
  SHOW(link("a", "c"));
  SHOW(rename("a", "c"));
  describe("a");
  SHOW(rename("b", "c"));
  describe("a"), describe("b"), describe("c");
  SHOW(symlink("a", "link"));
  SHOW(link("link", "same"));
  SHOW(linkat(AT_FDCWD, "link", AT_FDCWD, "followed", AT_SYMLINK_FOLLOW));
  describe("same"), describe("followed");
  READ(readlink("link", buffer, 100));
  SHOW(readlink("link", buffer, 0));
  SHOW(readlink("a", buffer, 100));
  SHOW(unlinkat(AT_FDCWD, "a", 1));
}

CASE(directories) {
  mkdir("d", 0777), mkdir("d/inner", 0777), file_with("d/file", ""), symlink("file", "d/link");
  struct dirent **entries;
  for (int count = scandir("d", &entries, 0, alphasort), i = 0; i < count; i++) {
    fstatat(open("d", O_PATH), entries[i]->d_name, &status, AT_SYMLINK_NOFOLLOW);
    printf("%s: type %d, %d\n", entries[i]->d_name, entries[i]->d_type, entries[i]->d_ino == status.st_ino);
  }
  SHOW(syscall(SYS_getdents64, open("d", O_RDONLY), buffer, 8));
  SHOW(syscall(SYS_getdents64, open("d/file", O_RDONLY), buffer, 1000));
  for (int i = 0; i < 150; i++) sprintf(buffer, "d/inner/%0250d", i), close(creat(buffer, 0600));
  DIR *listing = opendir("d/inner");
  int removed = 0;
  for (struct dirent *each; (each = readdir(listing));) removed += !unlinkat(dirfd(listing), each->d_name, 0);
  SHOW(removed);
  SHOW(chdir("d/file"));
  SHOW(chdir("d/inner/.."));
  TEXT(strrchr(getcwd(buffer, 1000), '/'));
  SHOW(syscall(SYS_getcwd, buffer, 2));
  TEXT(strrchr(realpath("link", buffer), '/'));
}

CASE(renamed_directories) {
  mkdir("old", 0777), mkdir("old/inner", 0777), mkdir("gone", 0777), file_with("old/inner/file", "");
  int top = open(".", O_RDONLY), inner = open("old/inner", O_RDONLY), gone = open("gone", O_RDONLY);
  chdir("old");
  SHOW(renameat(top, "old", top, "new"));
  mkdirat(top, "old", 0777), mkdirat(top, "old/inner", 0777);
  SHOW(faccessat(inner, "file", F_OK, 0));
  SHOW(access("inner/file", F_OK));
  TEXT(strrchr(getcwd(buffer, 1000), '/'));
  IN_CHILD(SHOW(access("inner/file", F_OK)));
  SHOW(fchdir(inner));
  SHOW(access("file", F_OK));
  SHOW(fchdir(gone));
  unlinkat(top, "gone", AT_REMOVEDIR), mkdirat(top, "gone", 0777);
  SHOW(openat(gone, "file", O_WRONLY | O_CREAT, 0600));
  SHOW(creat("file", 0600));
  SHOW(syscall(SYS_getcwd, buffer, 1000));
  SHOW(fchdir(top));
  SHOW(access("new", F_OK));
}

CASE(attributes) {
  int fd = file_with("a", "text");
  symlink("a", "link"), symlink("nothing", "dangling");
  SHOW(access("a", R_OK | W_OK));
  SHOW(access("a", X_OK));
  SHOW(access("a", 8));
  SHOW(access("dangling", F_OK));
  SHOW(faccessat(AT_FDCWD, "dangling", F_OK, AT_SYMLINK_NOFOLLOW));
  SHOW(chmod("link", 0750));
  describe("a");
  SHOW(fchmodat(AT_FDCWD, "link", 0700, AT_SYMLINK_NOFOLLOW));
  SHOW(fchmodat(AT_FDCWD, "a", 0700, AT_SYMLINK_NOFOLLOW));
  describe("a");
  SHOW(fchmod(fd, 0600));
  describe("a");
  SHOW(chown("dangling", -1, -1));
  SHOW(lchown("dangling", -1, -1));
  SHOW(fchownat(fd, "", -1, -1, AT_EMPTY_PATH));
  SHOW(utimensat(AT_FDCWD, "link", (struct timespec[]){{1, 0}, {1600000000, 123456000}}, 0));
  SHOW(utimensat(AT_FDCWD, "link", (struct timespec[]){{3, 0}, {4, 0}}, AT_SYMLINK_NOFOLLOW));
  SHOW(futimens(fd, (struct timespec[]){{5, 0}, {0, UTIME_OMIT}}));
  SHOW(futimens(fd, (struct timespec[]){{5, 0}, {0, -1}}));
  SHOW(fstatat(fd, "", &status, AT_EMPTY_PATH));
  SHOW(status.st_atime), SHOW(status.st_mtime), SHOW(status.st_mtim.tv_nsec);
  SHOW((lstat("link", &status), status.st_mtime));
  write(fd, "x", 1);
  SHOW((stat("a", &status), status.st_mtime > 1600000000));
}

CASE(devices) {
  int null = open("/dev/null", O_RDWR | O_SYNC), fd = file_with("a", "text");
  SHOW(write(null, "abc", 3));
  SHOW(read(null, buffer, 3));
  SHOW(fsync(null));
  SHOW(isatty(null));
  SHOW(read(open("/dev/zero", O_RDONLY), buffer, 5000));
  SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 100));
  SHOW(syscall(SYS_getrandom, buffer, 100, 0));
  read(fd, buffer, 2);
  READ(read(open("/proc/self/fd/4", O_RDONLY), buffer, 10));
  READ(read(fd, buffer, 10));
  memset(buffer, 0, 1000), readlink("/proc/self/exe", buffer, 1000);
  TEXT(strrchr(buffer, '/'));
  struct stat link;
  SHOW(lstat("/proc/self/exe", &link)), SHOW(S_ISLNK(link.st_mode));
  SHOW(readlink("/proc/meminfo", buffer, 1000));
}

CASE(exchange) {
  file_with("a", "1"), file_with("b", "22"), mkdir("d", 0777), file_with("d/c", "333"), link("a", "same");
#define EXCHANGE(from, to) renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE)
  SHOW(EXCHANGE("a", "x")), SHOW(EXCHANGE("x", "a")), SHOW(EXCHANGE("a", "same")), SHOW(EXCHANGE("a", "."));
  SHOW(EXCHANGE("d", "d/c")), SHOW(EXCHANGE("d/c", "d")), SHOW(EXCHANGE("a/", "d")), SHOW(EXCHANGE("d", "a/"));
  SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_EXCHANGE | RENAME_NOREPLACE));
  SHOW(EXCHANGE("a", "d/c")), describe("a"), describe("d/c");
  int directory = open("d", O_RDONLY);
  SHOW(EXCHANGE("b", "d/")), describe("d"), describe("b/c"), SHOW(faccessat(directory, "c", F_OK, 0));
}

static int name_file(int fd, const char *name) {
  sprintf(buffer, "/proc/self/fd/%d", fd);
  return linkat(AT_FDCWD, buffer, AT_FDCWD, name, AT_SYMLINK_FOLLOW);
}

CASE(unnamed_file) {
  int named = file_with("a", ""), fd = open(".", O_TMPFILE | O_RDWR, 0666);
  SHOW(open(".", O_TMPFILE | O_RDONLY, 0600)), SHOW(open(".", O_TMPFILE | O_RDWR | O_CREAT, 0600));
  SHOW(open("a", O_TMPFILE | O_RDWR, 0600)), SHOW(open("x", O_TMPFILE | O_RDWR, 0600));
  SHOW(write(fd, "abc", 3)), SHOW(fsync(fd)), SHOW((fstat(fd, &status), status.st_nlink));
  SHOW(name_file(fd, "a")), SHOW(name_file(fd, "b")), SHOW(name_file(fd, "c")), describe("b");
  READ(read(open("b", O_RDONLY), buffer, 9));
  unlink("b"), unlink("c"), unlink("a");
  SHOW(name_file(fd, "b")), SHOW(name_file(named, "b"));
  SHOW(name_file(open(".", O_TMPFILE | O_RDWR | O_EXCL, 0600), "b"));
}

CASE(reservation_and_range_sync) {
  int fd = file_with("a", "");
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 1 << 20));
  fstat(fd, &status), SHOW(status.st_size), SHOW(status.st_blocks >= 2048);
  SHOW(sync_file_range(fd, 0, 0, 7)), SHOW(sync_file_range(fd, 0, 0, 64)), SHOW(sync_file_range(fd, -1, 0, 0));
  SHOW(sync_file_range(99, 0, 0, 64));
}

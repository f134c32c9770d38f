#include "check.h"

#define PAGE 4096
#define RW (PROT_READ | PROT_WRITE)

static int pages(const char *name, int count) {
  int fd = file_with(name, "start");
  ftruncate(fd, count * PAGE);
  return fd;
}

CASE(errors) {
  int fd = pages("a", 1), reader = open("a", O_RDONLY);
  TRY(mmap(0, PAGE, RW, MAP_SHARED, reader, 0));
  TRY(mmap(0, PAGE, RW, MAP_PRIVATE, reader, 0));
  TRY(mmap(0, PAGE, PROT_READ, MAP_SHARED, open("a", O_WRONLY), 0));
  TRY(mmap(0, PAGE, PROT_READ, MAP_SHARED, open(".", O_RDONLY), 0));
  TRY(mmap(0, PAGE, PROT_READ, MAP_SHARED, 99, 0));
  TRY(mmap(0, 0, RW, MAP_SHARED, fd, 0));
  SHOW(mprotect(mmap(0, PAGE, PROT_READ, MAP_SHARED, reader, 0), PAGE, RW));
  char *map = mmap(0, 2 * PAGE, RW, MAP_SHARED, fd, 0);
  SHOW(msync(map + 1, 10, MS_SYNC)), SHOW(msync(map, PAGE, MS_SYNC | MS_ASYNC));
  IN_CHILD(map[PAGE] = 1);
  SHOW(munmap(map + 1, 10)), SHOW(munmap(map + PAGE, PAGE)), SHOW(msync(map, 2 * PAGE, MS_SYNC));
  map[0] = 'S';
  READ(read(fd, buffer, 5));
}

CASE(shared_file) {
  int fd = pages("a", 2);
  char *map = mmap(0, 2 * PAGE, RW, MAP_SHARED, fd, 0), *second = mmap(0, PAGE, 0, MAP_SHARED, fd, PAGE);
  strcpy(map + 5, " mapped"), pwrite(fd, "S", 1, 0);
  TEXT(map), READ(pread(fd, buffer, 20, 0));
  mprotect(second, PAGE, RW);
  IN_CHILD(strcpy(second, "child"));
  TEXT(map + PAGE), SHOW(msync(map, 2 * PAGE, MS_SYNC)), READ(pread(fd, buffer, 20, PAGE));
  ftruncate(fd, 3), ftruncate(fd, 4 * PAGE);
  TEXT(map), TEXT(second);
  map = mremap(map, 2 * PAGE, 4 * PAGE, MREMAP_MAYMOVE);
  strcpy(map + 3 * PAGE, "grown"), close(fd), munmap(second, PAGE), munmap(map, 4 * PAGE);
  READ(pread(open("a", O_RDONLY), buffer, 20, 3 * PAGE));
}

CASE(private_file) {
  int fd = pages("a", 1);
  char *map = mmap(0, 2 * PAGE, RW, MAP_PRIVATE, fd, 0);
  pwrite(fd, "S", 1, 0), pwrite(fd, "appended", 8, PAGE);
  TEXT(map), TEXT(map + PAGE);
  map[1] = 'T', pwrite(fd, "R", 1, 3);
  TEXT(map), SHOW(msync(map, PAGE, MS_SYNC)), READ(pread(fd, buffer, 10, 0));
}

CASE(anonymous) {
  char *shared = mmap(0, PAGE, RW, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  char *own = mmap(0, PAGE, RW, MAP_PRIVATE, open("/dev/zero", O_RDWR), 0);
  int fd = memfd_create("name", 0);
  ftruncate(fd, PAGE);
  IN_CHILD(*shared = *own = 1, strcpy(mmap(0, PAGE, RW, MAP_SHARED, fd, 0), "memfd"));
  SHOW(*shared), SHOW(*own), READ(read(fd, buffer, 10));
  *own = 1;
  SHOW(madvise(own, PAGE, MADV_DONTNEED)), SHOW(*own);
}

CASE(system_v) {
  struct shmid_ds status;
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
  int id = shmget(IPC_PRIVATE, 5000, 0600);
  char *map = shmat(id, 0, 0);
  IN_CHILD(strcpy(shmat(id, 0, 0), "child"), shmctl(id, IPC_STAT, &status), SHOW(status.shm_nattch));
  TEXT(map), SHOW(shmctl(id, IPC_RMID, 0));
  SHOW(shmctl(id, IPC_STAT, &status)), SHOW(status.shm_nattch), SHOW(status.shm_segsz);
  TEXT((char *)shmat(id, 0, SHM_RDONLY));
  SHOW(shmdt(map + 1)), SHOW(shmdt(map)), SHOW(shmdt(map));
}

#include "check.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int total, word, other_word;

static pthread_t start(void *(*body)(void *), void *argument) {
  pthread_t thread;
  pthread_create(&thread, 0, body, argument);
  return thread;
}

static long join(pthread_t thread) {
  void *result;
  pthread_join(thread, &result);
  return (long)result;
}

static long futex(int *address, int operation, int value, void *timeout, int *other, int third) {
  return syscall(SYS_futex, address, operation, value, timeout, other, third);
}

static void *add(void *result) {
  for (int i = 0; i < 20; i++) {
    pthread_mutex_lock(&mutex);
    int before = total;
    sched_yield();
    total = before + 1;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&mutex);
  }
  return result;
}

CASE(mutexes_and_conditions) {
  pthread_t threads[] = {start(add, (void *)1), start(add, (void *)2), start(add, (void *)3)};
  pthread_mutex_lock(&mutex);
  while (total < 60) pthread_cond_wait(&changed, &mutex);
  for (int i = 0; i < 3; i++) SHOW(join(threads[i]));
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  SHOW(pthread_cond_timedwait(&changed, &mutex, &now));
  SHOW(total);
}

static void *wait_on_word(void *bits) {
  return (void *)futex(&word, FUTEX_WAIT_BITSET_PRIVATE, 0, 0, 0, (long)bits);
}

CASE(requeue_and_bitsets) {
  pthread_t thread = start(wait_on_word, (void *)2);
  while (futex(&word, FUTEX_CMP_REQUEUE_PRIVATE, 0, (void *)1, &other_word, 0) == 0) usleep(100);
  SHOW(futex(&word, FUTEX_WAKE_PRIVATE, 1, 0, 0, 0));
  SHOW(futex(&other_word, FUTEX_WAKE_BITSET_PRIVATE, 1, 0, 0, 1));
  SHOW(futex(&other_word, FUTEX_WAKE_BITSET_PRIVATE, 1, 0, 0, 6));
  SHOW(join(thread));
}

CASE(futex_between_processes) {
  sem_t *semaphores = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  for (int i = 0; i < 2; i++) sem_init(semaphores + i, 1, 0);
  pid_t child = SPAWN(for (int i = 0; i < 5; i++) sem_wait(semaphores), sem_post(semaphores + 1));
  for (int i = 0; i < 5; i++) sem_post(semaphores), SHOW(sem_wait(semaphores + 1));
  show_end("child", child);
}

CASE(futex_errors) {
  SHOW(futex(&word, FUTEX_WAIT, 1, 0, 0, 0));
  SHOW(futex(&word, FUTEX_WAIT, 0, MS(1), 0, 0));
  SHOW(futex(&word, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, MS(1), 0, -1));
  SHOW(futex(&word, FUTEX_WAIT_BITSET, 0, 0, 0, 0));
  SHOW(futex((int *)(buffer + 1), FUTEX_WAKE, 1, 0, 0, 0));
  SHOW(futex(0, FUTEX_WAIT, 0, 0, 0, 0));
  SHOW(futex(&word, FUTEX_CMP_REQUEUE, 1, 0, &other_word, 1));
}

static void *lock_and_end(void *mutex) {
  return (void *)(long)pthread_mutex_lock(mutex);
}

CASE(robust_mutexes) {
  int ends[2], fd = file_with("locks", "text");
  pthread_mutexattr_t robust;
  pthread_mutex_t *shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  pthread_mutexattr_init(&robust), pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED), pipe(ends);
  for (int i = 0; i < 3; i++) pthread_mutex_init(shared + i, &robust);
  SHOW(join(start(lock_and_end, shared))), SHOW(pthread_mutex_lock(shared));
  SPAWN(lock_and_end(shared + 1), lock_and_end(shared + 2), write(ends[1], "x", 1), usleep(2000), abort());
  read(ends[0], buffer, 1);
  SHOW(pthread_mutex_lock(shared + 1)), SHOW(pthread_mutex_lock(shared + 2));
}

static void *sleep_forever(void *unused) {
  for (;;) pause();
}

static void *exit_process(void *unused) {
  exit(7);
}

static void *outlive(void *first) {
  SHOW(join((pthread_t)first));
  SHOW(gettid() != getpid());
  IN_CHILD(SHOW(gettid() == getpid()));
  return 0;
}

CASE(ends_of_threads) {
  IN_CHILD(start(sleep_forever, 0), start(exit_process, 0), pause());
  IN_CHILD(start(outlive, (void *)pthread_self()), pthread_exit((void *)5));
  IN_CHILD(start(sleep_forever, 0), execl("/bin/sh", "sh", "-c", "exit 3", NULL));
  pthread_t thread = start(sleep_forever, 0);
  SHOW(pthread_cancel(thread));
  SHOW(join(thread) == (long)PTHREAD_CANCELED);
}

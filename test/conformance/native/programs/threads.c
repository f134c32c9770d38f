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

CASE(wake_with_operation) {
  pthread_t thread = start(wait_on_word, (void *)-1);
  int add_if_zero = FUTEX_OP(FUTEX_OP_ADD, 3, FUTEX_OP_CMP_EQ, 0), keep = FUTEX_OP(FUTEX_OP_OR, 0, FUTEX_OP_CMP_EQ, 0);
  SHOW(futex(&total, FUTEX_WAKE_OP_PRIVATE, 1, (void *)1, &other_word, add_if_zero)), SHOW(other_word);
  while (futex(&total, FUTEX_WAKE_OP_PRIVATE, 1, (void *)1, &word, keep) == 0) usleep(100);
  SHOW(join(thread));
}

static void inherit_priority(pthread_mutex_t *mutex, int robustness) {
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes), pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
  pthread_mutexattr_setrobust(&attributes, robustness), pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  SHOW(pthread_mutex_init(mutex, &attributes));
}

CASE(priority_inheritance) {
  inherit_priority(&mutex, PTHREAD_MUTEX_STALLED);
  // A handler without SA_RESTART must not end the wait for a lock.
  handle(SIGALRM, count_signal, 0), setitimer(ITIMER_REAL, &(struct itimerval){{0, 200}, {0, 200}}, 0);
  pthread_t threads[] = {start(add, 0), start(add, 0), start(add, 0)};
  add(0);
  for (int i = 0; i < 3; i++) join(threads[i]);
  tick(0), SHOW(total);
}

static void await_waiter(volatile int *word) {
  while (!(*word & FUTEX_WAITERS)) usleep(100);
}

static void *contend(void *unused) {
  SHOW(futex(&word, FUTEX_UNLOCK_PI, 0, 0, 0, 0)), SHOW(futex(&word, FUTEX_TRYLOCK_PI, 0, 0, 0, 0));
  SHOW(futex(&word, FUTEX_LOCK_PI, 0, MS(1), 0, 0));
  return 0;
}

static void *take_over(void *unused) {
  futex(&word, FUTEX_LOCK_PI, 0, 0, 0, 0);
  return (void *)(long)((word & FUTEX_TID_MASK) == gettid());
}

CASE(priority_inheritance_protocol) {
  SHOW(futex(&word, FUTEX_UNLOCK_PI, 0, 0, 0, 0));
  SHOW(futex(&word, FUTEX_TRYLOCK_PI, 0, 0, 0, 0)), SHOW(word == gettid());
  SHOW(futex(&word, FUTEX_LOCK_PI, 0, 0, 0, 0)), join(start(contend, 0));
  SHOW(futex(&word, FUTEX_UNLOCK_PI, 0, 0, 0, 0)), SHOW(word);
  word = gettid();
  pthread_t thread = start(take_over, 0);
  await_waiter(&word), SHOW(futex(&word, FUTEX_UNLOCK_PI, 0, 0, 0, 0)), SHOW(join(thread));
  word = 1 << 23, SHOW(futex(&word, FUTEX_LOCK_PI, 0, 0, 0, 0));
  word = FUTEX_OWNER_DIED, SHOW(futex(&word, FUTEX_LOCK_PI, 0, 0, 0, 0)), SHOW(word - gettid());
}

CASE(robust_priority_inheritance) {
  pthread_mutex_t *shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  int ends[2];
  for (int i = 0; i < 3; i++) inherit_priority(shared + i, PTHREAD_MUTEX_ROBUST);
  SHOW(join(start(lock_and_end, shared))), SHOW(pthread_mutex_lock(shared)), pipe(ends);
  SPAWN(lock_and_end(shared + 1), lock_and_end(shared + 2), write(ends[1], "x", 1), await_waiter((int *)(shared + 1)), abort());
  read(ends[0], buffer, 1);
  for (int i = 1; i < 3; i++)
    SHOW(pthread_mutex_lock(shared + i)), SHOW(pthread_mutex_consistent(shared + i)), SHOW(pthread_mutex_unlock(shared + i));
  SHOW(pthread_mutex_trylock(shared + 1));
}

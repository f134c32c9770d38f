#include "check.h"

#define EVERY(first, interval) (&(struct itimerspec){*MS(interval), *MS(first)})

static long now_ms(int clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

CASE(clocks_and_sleep) {
  struct timespec time;
  SHOW(clock_gettime(99, &time)), SHOW(syscall(SYS_clock_getres, 99, &time));
  SHOW(nanosleep(&(struct timespec){0, 1000000000}, 0)), SHOW(nanosleep(MS(0), 0));
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    long due = now_ms(clock) + 3;
    SHOW(clock_nanosleep(clock, TIMER_ABSTIME, MS(due), 0)), SHOW(now_ms(clock) >= due);
    SHOW(clock_nanosleep(clock, TIMER_ABSTIME, MS(1), 0));
    SHOW(clock_nanosleep(clock, 0, MS(2), 0)), SHOW(now_ms(clock) >= due + 2);
    while (now_ms(clock) < due + 4);
  }
}

CASE(alarm) {
  struct itimerval left;
  SHOW(alarm(1000)), SHOW(getitimer(ITIMER_REAL, &left)), SHOW(left.it_value.tv_sec > 900);
  IN_CHILD(SHOW(alarm(0)));
  SHOW(alarm(0) > 900), SHOW(alarm(0));
  IN_CHILD(ualarm(1000, 0), pause());
  sigprocmask(SIG_BLOCK, only(SIGALRM), 0), tick(1);
  for (int i = 0; i < 2; i++) SHOW(sigwaitinfo(only(SIGALRM), &last)), SHOW(last.si_code);
  SHOW(setitimer(ITIMER_REAL, &(struct itimerval){0}, &left)), SHOW(left.it_interval.tv_usec);
}

static sem_t fired;

static void post(union sigval value) {
  handled = value.sival_int, sem_post(&fired);
}

CASE(posix_timers) {
  timer_t timer;
  struct itimerspec left;
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN, .sigev_value = {7}};
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = 99}, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
  sigprocmask(SIG_BLOCK, only(SIGRTMIN), 0), timer_settime(timer, 0, EVERY(1, 1), 0), usleep(10000);
  SHOW(sigwaitinfo(only(SIGRTMIN), &last)), SHOW(last.si_code), SHOW(last.si_int);
  SHOW(last.si_overrun >= 5), SHOW(timer_getoverrun(timer) == last.si_overrun);
  SHOW(timer_gettime(timer, &left)), SHOW(left.it_interval.tv_nsec);
  SHOW(timer_delete(timer)), SHOW(timer_gettime(timer, &left));
  event.sigev_notify = SIGEV_THREAD, event.sigev_notify_function = post;
  sem_init(&fired, 0, 0), timer_create(CLOCK_REALTIME, &event, &timer);
  timer_settime(timer, 0, EVERY(1, 0), 0), sem_wait(&fired);
  SHOW(handled);
}

CASE(timerfd) {
  long count;
  struct itimerspec left;
  int fd = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK);
  SHOW(timerfd_create(99, 0)), SHOW(timerfd_gettime(eventfd(0, 0), &left));
  SHOW(read(fd, &count, 8)), SHOW(write(fd, &count, 8)), SHOW(events(fd));
  SHOW(timerfd_settime(fd, TFD_TIMER_ABSTIME, EVERY(1000, 0), 0)), SHOW(await(fd, POLLIN));
  SHOW(read(fd, &count, 4)), SHOW(read(fd, &count, 8)), SHOW(count);
  timerfd_settime(fd, 0, EVERY(1, 1), 0), usleep(10000);
  SHOW(read(fd, &count, 8)), SHOW(count >= 5), SHOW(await(fd, POLLIN));
  SHOW(timerfd_settime(fd, 0, EVERY(1000000, 0), &left)), SHOW(left.it_interval.tv_nsec);
  SHOW(events(fd)), SHOW(timerfd_gettime(fd, &left)), SHOW(left.it_value.tv_sec > 900);
}

// Only system calls take CPU time in the simulator.
static void work_until(int count) {
  while (handled < count) getppid();
}

CASE(cpu_time_alarms) {
  struct itimerval left;
  SHOW(setitimer(3, &(struct itimerval){0}, 0));
  handle(SIGPROF, count_signal, 0), handle(SIGVTALRM, count_signal, 0);
  SHOW(setitimer(ITIMER_PROF, &(struct itimerval){{0}, {0, 30000}}, 0)), usleep(50000), SHOW(handled);
  SHOW(getitimer(ITIMER_PROF, &left)), SHOW(left.it_value.tv_usec > 0);
  IN_CHILD(getitimer(ITIMER_PROF, &left), SHOW(left.it_value.tv_usec));
  setitimer(ITIMER_PROF, &(struct itimerval){{0, 200}, {0, 200}}, 0), work_until(2);
  SHOW(setitimer(ITIMER_PROF, &(struct itimerval){0}, &left)), SHOW(left.it_interval.tv_usec);
  SHOW(last.si_signo), SHOW(last.si_code);
  handled = 0, setitimer(ITIMER_VIRTUAL, &(struct itimerval){{0}, {0, 200}}, 0), work_until(1);
  SHOW(last.si_signo), getitimer(ITIMER_VIRTUAL, &left), SHOW(left.it_value.tv_usec);
}

static void *work(void *unused) {
  return work_until(1), unused;
}

static void *sleep_forever(void *unused) {
  for (;;) pause();
}

CASE(cpu_time_timers) {
  timer_t idle, busy;
  pthread_t sleeper, worker;
  clockid_t clock;
  struct itimerspec left;
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1, .sigev_value = {1}};
  handle(SIGUSR1, count_signal, 0), pthread_create(&sleeper, 0, sleep_forever, 0), usleep(1000);
  pthread_getcpuclockid(sleeper, &clock), SHOW(timer_create(clock, &event, &idle));
  SHOW(timer_settime(idle, 0, EVERY(20, 0), 0));
  for (clock = CLOCK_PROCESS_CPUTIME_ID; clock <= CLOCK_THREAD_CPUTIME_ID; clock++) {
    event.sigev_value.sival_int = clock, SHOW(timer_create(clock, &event, &busy));
    long due = now_ms(clock) + 1;
    handled = 0, SHOW(timer_settime(busy, TIMER_ABSTIME, EVERY(due, 0), 0)), work_until(1);
    SHOW(last.si_int), SHOW(now_ms(clock) >= due), SHOW(timerfd_create(clock, 0));
  }
  SHOW(timer_gettime(idle, &left)), SHOW(left.it_value.tv_nsec > 0);
  handled = 0, pthread_create(&worker, 0, work, 0);
  SHOW(clock_nanosleep(CLOCK_PROCESS_CPUTIME_ID, 0, MS(1), 0)), handled = 1;
  SHOW(clock_getcpuclockid(1 << 23, &clock)), SHOW(clock_nanosleep(CLOCK_THREAD_CPUTIME_ID, 0, MS(1), 0));
}

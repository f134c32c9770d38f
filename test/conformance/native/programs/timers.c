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

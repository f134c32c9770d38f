#include "check.h"
#include <x86intrin.h>

static int ends[2];
static sigjmp_buf escape;

static long set_of(int (*get)(sigset_t *)) {
  sigset_t set;
  get(&set);
  return *(long *)&set;
}

static int blocked(sigset_t *set) {
  return sigprocmask(SIG_BLOCK, 0, set);
}

static void report(int signal, siginfo_t *info, void *context) {
  printf("signal %d, code %d, mask %lx\n", signal, info->si_code, set_of(blocked));
}

CASE(actions_and_masks) {
  SHOW(signal(SIGKILL, SIG_IGN)), SHOW(kill(getpid(), 65)), SHOW(kill(getpid(), 0));
  handle(SIGUSR1, report, 0), handle(SIGUSR2, report, SA_NODEFER | SA_RESETHAND);
  SHOW(kill(getpid(), SIGUSR1)), SHOW(raise(SIGUSR2));
  IN_CHILD(raise(SIGUSR2));
  sigprocmask(SIG_BLOCK, only(SIGUSR1), 0), kill(getpid(), SIGUSR1), kill(getpid(), SIGUSR1);
  SHOW(set_of(sigpending));
  IN_CHILD(SHOW(set_of(sigpending)), SHOW(set_of(blocked)));
  SHOW(sigprocmask(SIG_UNBLOCK, only(SIGUSR1), 0));
  sigprocmask(SIG_BLOCK, only(SIGUSR1), 0), raise(SIGUSR1), signal(SIGUSR1, SIG_IGN);
  SHOW(set_of(sigpending)), SHOW(raise(SIGWINCH));
  IN_CHILD(raise(SIGTERM)), IN_CHILD(abort()), IN_CHILD(raise(SIGKILL));
}

static void write_third(int signal) {
  if (++handled == 3) write(ends[1], "x", 1);
}

CASE(restart) {
  struct timespec left;
  int word = 0;
  pipe(ends), handle(SIGALRM, write_third, SA_RESTART), tick(1);
  SHOW(read(ends[0], buffer, 1));
  SHOW(poll(0, 0, -1)), SHOW(select(0, 0, 0, 0, 0)), SHOW(pause());
  SHOW(epoll_wait(epoll_create1(0), (void *)buffer, 1, -1));
  SHOW(nanosleep(MS(100000), &left)), SHOW(left.tv_sec > 50);
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, MS(100000)));
  handle(SIGALRM, count_signal, 0);
  SHOW(read(ends[0], buffer, 1)), SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, 0));
  pid_t child = SPAWN(pause());
  SHOW(waitpid(child, 0, 0));
  tick(0), kill(child, SIGTERM), show_end("child", child);
}

CASE(masks_while_waiting) {
  int epoll = epoll_create1(0);
  handle(SIGUSR1, report, 0), sigprocmask(SIG_BLOCK, only(SIGUSR1), 0);
  SHOW((raise(SIGUSR1), ppoll(0, 0, 0, only(SIGHUP))));
  SHOW((raise(SIGUSR1), ppoll(0, 0, MS(0), only(0))));
  SHOW((raise(SIGUSR1), pselect(0, 0, 0, 0, MS(9000), only(0))));
  SHOW((raise(SIGUSR1), epoll_pwait(epoll, (void *)buffer, 1, -1, only(0))));
  SHOW((raise(SIGUSR1), ppoll(&(struct pollfd){eventfd(1, 0), POLLIN}, 1, 0, only(0))));
  SHOW(ppoll(0, 0, MS(1), only(SIGUSR1))), SHOW(sigsuspend(only(0)));
  SPAWN(usleep(1000), kill(getppid(), SIGUSR1));
  SHOW(sigsuspend(only(SIGCHLD))), SHOW(set_of(blocked));
  IN_CHILD(sigprocmask(SIG_BLOCK, only(SIGTERM), 0), raise(SIGTERM), sigsuspend(only(0)));
}

static void *accept_signal(void *unused) {
  SHOW(sigwaitinfo(only(SIGUSR1), &last)), SHOW(last.si_pid == getpid());
  sigsuspend(only(SIGUSR1));
  return (void *)SHOW(handled);
}

CASE(sigwait) {
  pthread_t thread;
  for (int *each = (int[]){SIGUSR1, SIGUSR2, SIGRTMIN, 0}; *each; each++)
    sigprocmask(SIG_BLOCK, only(*each), 0);
  SHOW(sigtimedwait(only(SIGUSR1), &last, MS(1)));
  handle(SIGUSR2, count_signal, 0), pthread_create(&thread, 0, accept_signal, 0);
  usleep(1000), kill(getpid(), SIGUSR2), kill(getpid(), SIGUSR1), pthread_join(thread, 0);
  for (int i = 1; i <= 3; i++) sigqueue(getpid(), SIGRTMIN, (union sigval){i});
  SHOW(sigtimedwait(only(SIGRTMIN), &last, MS(0))), SHOW(last.si_code), SHOW(last.si_int);
  handle(SIGRTMIN, count_signal, 0), sigprocmask(SIG_UNBLOCK, only(SIGRTMIN), 0);
  SHOW(handled), SHOW(last.si_int);
}

CASE(signalfd) {
  struct signalfd_siginfo info[2];
  for (int *each = (int[]){SIGUSR1, SIGCHLD, 0}; *each; each++) sigprocmask(SIG_BLOCK, only(*each), 0);
  int fd = signalfd(-1, only(SIGUSR1), SFD_NONBLOCK);
  SHOW(read(fd, info, sizeof info)), SHOW(events(fd));
  sigqueue(getpid(), SIGUSR1, (union sigval){42});
  SHOW(events(fd)), SHOW(read(fd, info, 8)), SHOW(read(fd, info, sizeof info));
  SHOW(info->ssi_signo), SHOW(info->ssi_code), SHOW(info->ssi_pid == getpid()), SHOW(info->ssi_int);
  pid_t child = SPAWN(_exit(await(fd, POLLIN)));
  usleep(2000), kill(child, SIGUSR1), show_end("child", child);
  SHOW(signalfd(fd, only(SIGCHLD), 0)), SHOW(read(fd, info, sizeof info));
  SHOW(info->ssi_code), SHOW(info->ssi_status), SHOW(set_of(sigpending));
}

CASE(sigchld) {
  handle(SIGCHLD, count_signal, SA_RESTART);
  IN_CHILD(_exit(3));
  SHOW(handled), SHOW(last.si_code), SHOW(last.si_status);
  IN_CHILD(raise(SIGINT));
  SHOW(handled), SHOW(last.si_code), SHOW(last.si_status);
  signal(SIGCHLD, SIG_IGN), SPAWN(usleep(1000));
  SHOW(wait(0));
}

static void recover(int signal, siginfo_t *info, void *context) {
  printf("signal %d, code %d, %d\n", signal, info->si_code, info->si_addr == (void *)8);
  siglongjmp(escape, 1);
}

static void fault(void) {
  *(volatile int *)8 = 1;
}

static void fault_again(int signal) {
  puts("handler"), fault();
}

static int recurse(void) {
  volatile char frame[4000] = {0};
  return recurse() + frame[0];
}

CASE(faults) {
  volatile int zero = 0;
  setrlimit(RLIMIT_STACK, &(struct rlimit){8 << 20, 8 << 20});
  IN_CHILD(fault()), IN_CHILD(__builtin_trap()), IN_CHILD(signal(SIGSEGV, SIG_IGN), fault());
  handle(SIGSEGV, recover, SA_ONSTACK), handle(SIGFPE, recover, 0);
  if (!sigsetjmp(escape, 1)) fault();
  if (!sigsetjmp(escape, 1)) SHOW(7 / zero);
  IN_CHILD(handle(SIGSEGV, fault_again, 0), fault());
  IN_CHILD(sigprocmask(SIG_BLOCK, only(SIGSEGV), 0), fault());
  IN_CHILD(recurse());
  sigaltstack(&(stack_t){buffer, 0, sizeof buffer}, 0);
  if (!sigsetjmp(escape, 1)) recurse();
}

static void read_counter_while_blocked(void) {
  sigprocmask(SIG_BLOCK, only(SIGSEGV), 0), __rdtsc(), sigprocmask(SIG_UNBLOCK, only(SIGSEGV), 0);
}

CASE(rdtsc) {
  unsigned cpu;
  struct sigaction action;
  handle(SIGSEGV, recover, 0);
  unsigned long before = __rdtsc();
  usleep(1000);
  SHOW(__rdtscp(&cpu) > before);
  read_counter_while_blocked();
  if (!sigsetjmp(escape, 1)) fault();
  read_counter_while_blocked();
  if (!sigsetjmp(escape, 1)) raise(SIGSEGV);
  read_counter_while_blocked(), sigaction(SIGSEGV, 0, &action);
  SHOW(action.sa_sigaction == recover);
}

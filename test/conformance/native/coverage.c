// Without an argument it does what a breakpoint could disturb. With one it serves a counter.
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

void never_called(void) { puts("never"); }
void in_child(void) { puts("child"); }
void in_both(void) { puts("both"); }
void after_exec(void) { puts("exec"); }
void *in_thread(void *unused) { return unused; }
void on_trap(int signal) { puts("trap"); }
void while_all_blocked(void) {}
void while_trap_blocked(void) {}
void while_ignored(void) {}
long with_arguments(long a, long b, long c, long d, long e, long f) { return a - b + c * d - e * f; }

void show_mask(void (*function)(void), const sigset_t *blocked) {
  sigset_t before, after;
  sigprocmask(SIG_SETMASK, blocked, &before);
  function();
  sigprocmask(SIG_SETMASK, &before, &after);
  printf("blocked %d\n", sigismember(&after, SIGTRAP));
}

void exercise(char *self) {
  struct timespec before, after;
  clock_gettime(CLOCK_MONOTONIC, &before);
  long result = with_arguments(1, 2, 3, 4, 5, 6);
  clock_gettime(CLOCK_MONOTONIC, &after);
  printf("%ld in %ld ns\n", result, after.tv_nsec - before.tv_nsec);
  if (fork() == 0) in_child(), in_both(), exit(0);
  wait(0), in_both();
  pthread_t thread;
  pthread_create(&thread, 0, in_thread, 0), pthread_join(thread, 0);
  sigset_t set;
  sigfillset(&set), show_mask(while_all_blocked, &set);
  signal(SIGTRAP, on_trap);
  sigemptyset(&set), sigaddset(&set, SIGTRAP), show_mask(while_trap_blocked, &set);
  __asm__ volatile("int3");
  signal(SIGTRAP, SIG_IGN), while_ignored();
  printf("ignored %d\n", signal(SIGTRAP, SIG_DFL) == SIG_IGN);
  if (vfork() == 0) execl("/bin/sh", "sh", "-c", "echo shell", NULL);
  wait(0), execl(self, self, "exec", NULL);
}

int is_intact(void) { return *(volatile unsigned char *)never_called != 0xcc; }
void after_restart(void) { puts("restarted"); }

// The mode "start" checks its code as it starts, and "restart" only after a restart. "log" reports the check.
void serve(const char *mode) {
  int is_restart = access("count", F_OK) == 0;
  FILE *file = fopen("count", "a");
  if (is_restart) after_restart();
  if (!strcmp(mode, "log")) printf("intact %d\n", is_intact());
  if (!strcmp(mode, is_restart ? "restart" : "start") && !is_intact()) exit(1);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {AF_INET, htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  bind(listener, (struct sockaddr *)&address, sizeof address), listen(listener, 64);
  for (int client; (client = accept(listener, 0, 0)) >= 0; close(client)) {
    int key, amount;
    char line[64] = "", name[16];
    if (recv(client, line, 63, MSG_WAITALL) <= 0 || sscanf(line, "%d %d", &key, &amount) != 2) continue;
    sprintf(name, "%d", key), fclose(file), file = fopen(name, "a");
    ftruncate(fileno(file), ftell(file) + amount);
    dprintf(client, "%ld", ftell(file) + amount);
  }
}

int main(int count, char **arguments) {
  setbuf(stdout, 0);
  if (count == 1) exercise(arguments[0]);
  else if (!strcmp(arguments[1], "exec")) after_exec();
  else serve(arguments[1]);
}

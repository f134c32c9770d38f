// Programs that execute RDRAND and RDSEED. The first argument selects one.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

// Prints the register, which had all bits set, and the arithmetic flags, which had too.
#define SHOW(instruction, name)                                                                         \
  {                                                                                                     \
    register unsigned long value __asm__(name) = -1;                                                    \
    unsigned long flags;                                                                                \
    __asm__ volatile("push $0x8d4; popf; " instruction "; pushf; pop %1" : "+r"(value), "=r"(flags));   \
    printf("%016lx %lx\n", value, flags & 0x8d5);                                                       \
  }

void draw(void) {
  SHOW("rdrand %%rbx", "rbx") SHOW("rdseed %%r13", "r13") SHOW("rdrand %%esi", "rsi")
  SHOW("rdseed %%r9d", "r9") SHOW("rdrand %%cx", "rcx") SHOW("rdrand %%r15w", "r15")
}

// `operand` has the bytes within an instruction, and `table` as data within a function.
unsigned operand(void), table(void);
__asm__(".text\n"
        "operand: .cfi_startproc; mov $0xf0c70f, %eax; ret; .cfi_endproc\n"
#ifdef TABLE
        "table: .cfi_startproc; mov 1f(%rip), %eax; ret; 1: .byte 0x0f, 0xc7, 0xf0, 0x90; .cfi_endproc\n"
#else
        "table: ret\n"
#endif
);

static volatile int is_waiting, is_ready;
static void *become_ready(void *_) {
  while (!is_waiting) sched_yield();
  is_ready = 1;
}
static void on_trap(int _) { puts("handled"); }

int main(int count, char **arguments) {
#define IS(name) (strcmp(arguments[1], name) == 0)
  setbuf(stdout, 0);
  if (IS("draw")) draw();
  if (IS("fork")) fork() ? wait(0) : 0, draw();
  if (IS("library")) ((void (*)(void))dlsym(dlopen(arguments[2], RTLD_NOW), "draw"))();
  if (IS("lookalikes")) printf("%x %x\n", operand(), table());
  if (IS("signals")) {
    sigset_t set = {0};
    signal(SIGTRAP, on_trap), sigaddset(&set, SIGTRAP), sigprocmask(SIG_BLOCK, &set, 0);
    __asm__ volatile("rdrand %%eax" ::: "rax");
    raise(SIGTRAP), puts("blocked"), sigprocmask(SIG_UNBLOCK, &set, 0);
    __asm__ volatile("int3");
  }
  if (IS("backoff")) {
    pthread_create(&(pthread_t){0}, 0, become_ready, 0);
    for (is_waiting = 1; !is_ready;) __asm__ volatile("rdrand %%eax" ::: "rax");
    puts("done");
  }
  // These print or store what the test has put into a file, so they diverge when it wants.
  char text[100] = "";
  if (count > 2) read(open(arguments[2], O_RDONLY), text, sizeof text - 1);
  if (IS("generate")) mmap(0, 4096, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (IS("print") || IS("generate")) printf("%s", text);
  if (IS("store")) dprintf(creat("file", 0600), "%s", text), printf("%s", text);
}

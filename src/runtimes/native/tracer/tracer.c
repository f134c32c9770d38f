// A Node-API addon that makes system calls for TypeScript. It knows nothing of what a traced call means.
// It needs no C library and no header, so that one binary works on every Linux for x86-64.
typedef void *Env, *Value, *Arguments;
typedef Value (*Function)(Env, Arguments);
typedef void (*Handler)(int signal, void *info, void *context);

int napi_get_cb_info(Env, Arguments, unsigned long *count, Value *values, Value *self, void **data);
int napi_get_value_int64(Env, Value, long *result);
int napi_get_value_bigint_int64(Env, Value, long *result, _Bool *is_lossless);
int napi_get_buffer_info(Env, Value, void **data, unsigned long *length);
int napi_create_int64(Env, long value, Value *result);
int napi_create_external_arraybuffer(Env, void *data, unsigned long length, void *, void *, Value *result);
int napi_create_function(Env, const char *name, unsigned long length, Function, void *data, Value *result);
int napi_set_named_property(Env, Value object, const char *name, Value value);
// Null unless the C library of the process is glibc.
__attribute__((weak)) int __register_atfork(void (*before)(void), void *in_parent, void *in_child, void *);

enum { SYS_RT_SIGACTION = 13, SYS_RT_SIGPROCMASK = 14, SYS_VFORK = 58, SYS_EXECVE = 59, SYS_EXIT = 60 };
enum { SYS_WAIT4 = 61, SYS_PTRACE = 101, SYS_PROCESS_VM_READV = 310, SYS_PROCESS_VM_WRITEV = 311 };
enum { PTRACE_TRACEME = 0, PTRACE_GETREGS = 12, PTRACE_SETREGS = 13, WAIT_ALL = 0x40000000 };
enum { SIGNAL_MAX = 64, SIGSET_BYTES = 8, SIG_SETMASK = 2, SA_RESTORER = 0x04000000, WORDS_MAX = 7 };
enum { SYS_PRCTL = 157, PR_SET_TSC = 26, PR_TSC_ENABLE = 1 };
enum { SIGSEGV = 11, SI_KERNEL = 0x80, SIG_IGN = 1, SA_SIGINFO = 4, SA_ONSTACK = 0x08000000 };
// Indices of `si_code` among the integers of `siginfo_t`, and of `rip` among the words of `ucontext_t`.
enum { INFO_CODE = 2, CONTEXT_RIP = 21 };

static inline __attribute__((always_inline)) long call(long number, long a, long b, long c, long d, long e,
                                                       long f) {
  register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  __asm__ volatile("syscall"
                   : "+a"(number)
                   : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return number;
}

// An argument is a number, a bigint, or a Buffer, which stands for its address. A missing one is 0.
static void read_words(Env env, Arguments arguments, long words[WORDS_MAX]) {
  Value values[WORDS_MAX];
  unsigned long count = WORDS_MAX;
  _Bool is_lossless;
  napi_get_cb_info(env, arguments, &count, values, 0, 0);
  for (unsigned long i = 0; i < WORDS_MAX; i++) {
    words[i] = 0;
    if (i >= count || napi_get_value_int64(env, values[i], &words[i]) == 0) continue;
    if (napi_get_buffer_info(env, values[i], (void **)&words[i], 0) == 0) continue;
    napi_get_value_bigint_int64(env, values[i], &words[i], &is_lossless);
  }
}

static Value number(Env env, long value) {
  Value result;
  napi_create_int64(env, value, &result);
  return result;
}

static Value system_call(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  read_words(env, arguments, w);
  return number(env, call(w[0], w[1], w[2], w[3], w[4], w[5], w[6]));
}

static Value copy(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  read_words(env, arguments, w);
  long is_write = w[0], thread = w[1], remote[2] = {w[2], w[4]}, local[2] = {w[3], w[4]};
  long which = is_write ? SYS_PROCESS_VM_WRITEV : SYS_PROCESS_VM_READV;
  return number(env, call(which, thread, (long)local, 1, (long)remote, 1, 0));
}

static Value address_of(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  read_words(env, arguments, w);
  return number(env, w[0]);
}

static Value step(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  read_words(env, arguments, w);
  long thread = w[0], request = w[1], signal = w[2], before = w[3], after = w[4];
  int status = 0;
  if (before) call(SYS_PTRACE, PTRACE_SETREGS, thread, 0, before, 0, 0);
  long error = request ? call(SYS_PTRACE, request, thread, 0, signal, 0, 0) : 0;
  if (error == 0) error = call(SYS_WAIT4, thread, (long)&status, WAIT_ALL, 0, 0, 0);
  if (error < 0) return number(env, error);
  if (after) call(SYS_PTRACE, PTRACE_GETREGS, thread, 0, after, 0, 0);
  return number(env, status);
}

// The child borrows this stack, so it calls no function.
static __attribute__((noinline)) long start_traced(long path) {
  long pid = call(SYS_VFORK, 0, 0, 0, 0, 0, 0);
  if (pid != 0) return pid;
  long zeros[4] = {0}, argv[2] = {path, 0};
  for (long signal = 1; signal <= SIGNAL_MAX; signal++)
    call(SYS_RT_SIGACTION, signal, (long)zeros, 0, SIGSET_BYTES, 0, 0);
  call(SYS_RT_SIGPROCMASK, SIG_SETMASK, (long)zeros, 0, SIGSET_BYTES, 0, 0);
  if (call(SYS_PTRACE, PTRACE_TRACEME, 0, 0, 0, 0, 0) == 0)
    call(SYS_EXECVE, path, (long)argv, (long)zeros, 0, 0, 0);
  for (;;) call(SYS_EXIT, 127, 0, 0, 0, 0, 0);
}

static Value spawn(Env env, Arguments arguments) {
  long w[WORDS_MAX], all = -1, before;
  read_words(env, arguments, w);
  // No handler of this process may run in the child.
  call(SYS_RT_SIGPROCMASK, SIG_SETMASK, (long)&all, (long)&before, SIGSET_BYTES, 0, 0);
  long pid = start_traced(w[0]);
  call(SYS_RT_SIGPROCMASK, SIG_SETMASK, (long)&before, 0, SIGSET_BYTES, 0, 0);
  return number(env, pid);
}

static Value view(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  Value result;
  read_words(env, arguments, w);
  napi_create_external_arraybuffer(env, (void *)w[0], w[1], 0, 0, &result);
  return result;
}

static void do_nothing(void) {}
__attribute__((visibility("hidden"))) void return_from_handler(void);
__asm__(".text\nreturn_from_handler: mov $15, %eax\nsyscall");

static Value interrupt_on(Env env, Arguments arguments) {
  long w[WORDS_MAX];
  read_words(env, arguments, w);
  long action[4] = {(long)do_nothing, SA_RESTORER, (long)return_from_handler, 0};
  return number(env, call(SYS_RT_SIGACTION, w[0], (long)action, 0, SIGSET_BYTES, 0, 0));
}

static void enable_counter(void) {
  call(SYS_PRCTL, PR_SET_TSC, PR_TSC_ENABLE, 0, 0, 0, 0);
}

// The action for SIGSEGV that `on_fault` has replaced. Node handles WebAssembly's traps with it.
static long former_action[4];

static _Bool reads_counter(const unsigned char *code) {
  return code[0] == 0x0f && (code[1] == 0x31 || (code[1] == 0x01 && code[2] == 0xf9));
}

// After the return, the instruction that has faulted runs again.
static void on_fault(int signal, int *info, unsigned char **context) {
  if (info[INFO_CODE] == SI_KERNEL && reads_counter(context[CONTEXT_RIP])) enable_counter();
  else if (former_action[0] > SIG_IGN) ((Handler)former_action[0])(signal, info, context);
  else call(SYS_RT_SIGACTION, SIGSEGV, (long)former_action, 0, SIGSET_BYTES, 0, 0);
}

static Value guard_counter(Env env, Arguments arguments) {
  static _Bool is_locked, is_registered;
  if (!__register_atfork) return number(env, 0);
  // Worker threads share these variables.
  while (__atomic_test_and_set(&is_locked, __ATOMIC_ACQUIRE)) {}
  is_registered = is_registered || __register_atfork(enable_counter, 0, 0, 0) == 0;
  long action[4] = {(long)on_fault, SA_SIGINFO | SA_ONSTACK | SA_RESTORER, (long)return_from_handler, 0};
  long present[4] = {0};
  call(SYS_RT_SIGACTION, SIGSEGV, 0, (long)present, SIGSET_BYTES, 0, 0);
  long error = 0;
  if (present[0] != action[0])
    error = call(SYS_RT_SIGACTION, SIGSEGV, (long)action, (long)former_action, SIGSET_BYTES, 0, 0);
  __atomic_clear(&is_locked, __ATOMIC_RELEASE);
  return number(env, is_registered && error == 0);
}

static void export_function(Env env, Value exports, const char *name, Function function) {
  Value value;
  napi_create_function(env, name, -1, function, 0, &value);
  napi_set_named_property(env, exports, name, value);
}

Value napi_register_module_v1(Env env, Value exports) {
  export_function(env, exports, "systemCall", system_call);
  export_function(env, exports, "copy", copy);
  export_function(env, exports, "addressOf", address_of);
  export_function(env, exports, "step", step);
  export_function(env, exports, "spawn", spawn);
  export_function(env, exports, "view", view);
  export_function(env, exports, "interruptOn", interrupt_on);
  export_function(env, exports, "guardCounter", guard_counter);
  return exports;
}

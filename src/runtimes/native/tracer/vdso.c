// Replaces the kernel's vDSO in every guest, so that it reads virtual time without a stop.
// shared-area.ts maps the page and describes its fields.
struct clock_page {
  double monotonic_ns, wall_offset_ns, epoch_s, read_ns, reads_left;
};
#define PAGE ((volatile struct clock_page *)0x6f0000004000)

enum { SYS_CLOCK_GETTIME = 228, NS_PER_S = 1000000000 };
enum { REALTIME = 0, MONOTONIC = 1, MONOTONIC_RAW = 4, REALTIME_COARSE = 5, BOOTTIME = 7 };

static long read_clock(long id, long *time) {
  int is_known = id == REALTIME || id == MONOTONIC || (id >= MONOTONIC_RAW && id <= BOOTTIME);
  if (PAGE->reads_left <= 0 || !is_known) {
    long result = SYS_CLOCK_GETTIME;
    __asm__ volatile("syscall" : "+a"(result) : "D"(id), "S"(time) : "rcx", "r11", "memory");
    return result;
  }
  PAGE->reads_left--;
  long ns = PAGE->monotonic_ns += PAGE->read_ns;
  if (id == REALTIME || id == REALTIME_COARSE)
    ns += (long)PAGE->wall_offset_ns + (long)PAGE->epoch_s * NS_PER_S;
  time[0] = ns / NS_PER_S;
  time[1] = ns % NS_PER_S;
  return 0;
}

long __vdso_clock_gettime(int id, long *time) {
  return read_clock(id, time);
}

long __vdso_gettimeofday(long *time, long *zone) {
  if (zone) *zone = 0;
  if (time && read_clock(REALTIME, time) == 0) time[1] /= 1000;
  return 0;
}

long __vdso_time(long *seconds) {
  long time[2];
  read_clock(REALTIME, time);
  if (seconds) *seconds = time[0];
  return time[0];
}

long __vdso_getcpu(unsigned *cpu, unsigned *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}

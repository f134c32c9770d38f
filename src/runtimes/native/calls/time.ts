/** The system calls that read clocks, sleep and set timers. */

import { NS_PER_S, NS_PER_US } from '../../../core/time.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { CLOCK, SENT_BY, SIG, TICK_NS } from '../abi/constants.ts';
import { ints, longs, padded } from '../abi/words.ts';
import { TimerFd } from '../descriptions/events.ts';
import { type Deadline, EPOCH_S, isWallClock, timeBytes } from '../guest/clock.ts';
import type { CpuClock } from '../guest/cpu-clock.ts';
import { always, Blocked, type Handlers, type Outcome } from '../guest/outcome.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { Timer } from '../guest/timer.ts';

export const RUSAGE_BYTES = 144;
const TMS_BYTES = 32;
const TIMER_ABSTIME = 1;
const RUSAGE = { CHILDREN: -1, THREAD: 1 } as const;
/** The fields of the negative id of a CPU clock. */
const CPU_CLOCK_ID = { isOfThread: 4, ownerShift: 3 } as const;
const SIGEV = { SIGNAL: 0, NONE: 1, THREAD_ID: 4, BYTES: 20 } as const;

/** The clocks of other processes and threads have negative ids. */
function isCpuClock(id: number): boolean {
  return id < 0 || id === CLOCK.PROCESS || id === CLOCK.THREAD;
}

/** `id` is that of a CPU clock. In a negative one, 0 stands for the caller. */
function cpuClockOf(thread: Thread, id: number): CpuClock {
  const { process } = thread;
  if (id >= 0) return id === CLOCK.THREAD ? thread.cpu : process.cpu;
  const owner = ~(id >> CPU_CLOCK_ID.ownerShift);
  const found =
    (id & CPU_CLOCK_ID.isOfThread) === 0
      ? process.machine.processes.get(owner || process.pid)
      : process.threads.find((each) => each.id === (owner || thread.id));
  return found?.cpu ?? fail('EINVAL');
}

/** Returns whether a timer on this clock, which must not be a CPU clock, follows the wall clock. */
function checkTimerClock(id: number): boolean {
  return isCpuClock(id | 0) || (id | 0) > CLOCK.TAI ? fail('EINVAL') : isWallClock(id | 0);
}

function sleepOnCpuClock(
  thread: Thread,
  id: number,
  flags: number,
  time: number,
  remainder: number,
): Outcome {
  const { memory } = thread;
  const clock = cpuClockOf(thread, id);
  if (clock === thread.cpu) return new Errno(id === CLOCK.THREAD ? 'ENOTSUP' : 'EINVAL');
  const isAbsolute = (flags & TIMER_ABSTIME) !== 0;
  const deadline = clock.after(memory.timeNs(time) - (isAbsolute ? clock.nowNs() : 0));
  if (clock.remainingNs(deadline) === 0) return 0;
  const wakeup = clock.wakeAt(deadline, thread.wake);
  return new Blocked({
    attempt: () => (clock.remainingNs(deadline) === 0 ? 0 : undefined),
    onSignal: 'fail',
    onInterrupt: () =>
      void memory.writeOptional(isAbsolute ? 0 : remainder, timeBytes(clock.remainingNs(deadline))),
    onEnd: () => wakeup.cancel(),
  });
}

function sleep({ memory, process }: Thread, deadline: Deadline, remainder: number): Blocked {
  const onInterrupt = (): undefined =>
    void memory.writeOptional(remainder, timeBytes(process.machine.clock.remainingNs(deadline)));
  return new Blocked({ deadline, onSignal: 'fail', onInterrupt });
}

function sleepFor(thread: Thread, duration: number, remainder: number): Outcome {
  const ns = thread.memory.timeNs(duration);
  return ns === 0
    ? thread.afterIdleCall(0)
    : sleep(thread, thread.process.machine.clock.sleepEnd(ns), remainder);
}

function createTimer(creator: Thread, clock: number, event: number, result: number): void {
  const { process, memory } = creator;
  const { timers, signals, threads, machine } = process;
  let id = 0;
  while (timers.has(id)) id++;
  const fields =
    event === 0 ? padded(SIGEV.BYTES, longs(id), ints(SIG.ALRM)) : memory.read(event, SIGEV.BYTES);
  const [signal, kind, threadId] = [8, 12, 16].map((at) => fields.readInt32LE(at)) as [
    number,
    number,
    number,
  ];
  if (kind !== SIGEV.NONE && (signal < 1 || signal > SIG.MAX)) fail('EINVAL');
  const onTaken = (): void => {
    timer.overruns = info.overruns;
  };
  const info = { signal, code: SENT_BY.TIMER, pid: id, value: fields.subarray(0, 8), overruns: 0, onTaken };
  const cpu = isCpuClock(clock | 0) ? cpuClockOf(creator, clock | 0) : undefined;
  const timer = new Timer(cpu ?? machine.clock, cpu === undefined && checkTimerClock(clock), (count) => {
    const isPending = signals.isPending(info);
    info.overruns = isPending ? info.overruns + count : count - 1;
    if (isPending) return;
    const thread = kind === SIGEV.THREAD_ID ? threads.find((each) => each.id === threadId) : undefined;
    if (kind !== SIGEV.NONE) machine.scheduler.guarded(process, () => signals.send(info, thread));
  });
  memory.write(result, ints(id));
  timers.set(id, timer);
}

function timerOf({ process }: Thread, id: number): Timer {
  return process.timers.get(id | 0) ?? fail('EINVAL');
}

function timerFdOf({ process }: Thread, fd: number): TimerFd {
  const description = process.descriptors.get(fd);
  return description instanceof TimerFd ? description : fail('EINVAL');
}

function alarmOf({ process }: Thread, which: number): Timer {
  return process.alarms[which | 0] ?? fail('EINVAL');
}

export const TIME_CALLS: Handlers = {
  // The vDSO makes this call only for a thread that keeps reading the clock.
  clock_gettime(thread, given, result) {
    const { process, memory } = thread;
    const id = given | 0;
    if (id > CLOCK.TAI) return new Errno('EINVAL');
    if (isCpuClock(id)) return memory.write(result, timeBytes(cpuClockOf(thread, id).nowNs()));
    const isWall = isWallClock(id);
    memory.write(result, timeBytes(process.machine.clock.nowNs(isWall), 1, isWall ? EPOCH_S : 0));
    return thread.afterIdleCall(0);
  },
  clock_getres(thread, id, result) {
    if (isCpuClock(id | 0)) cpuClockOf(thread, id | 0);
    return (id | 0) > CLOCK.TAI ? new Errno('EINVAL') : thread.memory.writeOptional(result, timeBytes(1));
  },
  gettimeofday({ process, memory }, result, zone) {
    memory.writeOptional(result, timeBytes(process.machine.clock.nowNs(true), NS_PER_US, EPOCH_S));
    memory.writeOptional(zone, ints(0, 0));
  },
  time({ process, memory }, result) {
    const seconds = EPOCH_S + Math.floor(process.machine.clock.nowNs(true) / NS_PER_S);
    memory.writeOptional(result, longs(seconds));
    return seconds;
  },
  times({ process, memory }, result) {
    memory.writeOptional(result, padded(TMS_BYTES, longs(Math.floor(process.cpu.nowNs() / TICK_NS))));
    return Math.floor(process.machine.clock.monotonicNs / TICK_NS);
  },
  getrusage({ process, memory, cpu }, who, result) {
    const cpuNs =
      (who | 0) === RUSAGE.CHILDREN ? 0 : ((who | 0) === RUSAGE.THREAD ? cpu : process.cpu).nowNs();
    memory.write(result, padded(RUSAGE_BYTES, timeBytes(cpuNs, NS_PER_US)));
  },
  ...always(new Refused('EPERM'), 'clock_settime settimeofday adjtimex clock_adjtime'),

  nanosleep: sleepFor,
  clock_nanosleep(thread, clock, flags, time, remainder) {
    if (isCpuClock(clock | 0)) return sleepOnCpuClock(thread, clock | 0, flags, time, remainder);
    const isWall = checkTimerClock(clock);
    if ((flags & TIMER_ABSTIME) === 0) return sleepFor(thread, time, remainder);
    return sleep(thread, { ns: thread.memory.timeNs(time, 1, isWall ? EPOCH_S : 0), isWall }, 0);
  },
  sched_yield(thread) {
    thread.process.machine.scheduler.endTurn();
    return thread.afterIdleCall(0);
  },

  alarm({ process: { alarms, machine } }, seconds) {
    const [alarm] = alarms;
    const remainingS = alarm.remainingNs === 0 ? 0 : Math.max(1, Math.round(alarm.remainingNs / NS_PER_S));
    const ns = (seconds >>> 0) * NS_PER_S;
    alarm.set({ due: ns === 0 ? null : machine.clock.after(ns), intervalNs: 0 });
    return remainingS;
  },
  getitimer: (thread, which, result) => thread.memory.write(result, alarmOf(thread, which).bytes(NS_PER_US)),
  setitimer(thread, which, value, previous) {
    const timer = alarmOf(thread, which);
    const setting = timer.settingAt(thread.memory, value, false, NS_PER_US);
    thread.memory.writeOptional(previous, timer.bytes(NS_PER_US));
    timer.set(setting);
  },

  timer_create: createTimer,
  timer_settime(thread, id, flags, value, previous) {
    const timer = timerOf(thread, id);
    const setting = timer.settingAt(thread.memory, value, (flags & TIMER_ABSTIME) !== 0);
    thread.memory.writeOptional(previous, timer.bytes());
    timer.set(setting);
  },
  timer_gettime: (thread, id, result) => thread.memory.write(result, timerOf(thread, id).bytes()),
  timer_getoverrun: (thread, id) => timerOf(thread, id).overruns,
  timer_delete(thread, id) {
    timerOf(thread, id).stop();
    thread.process.timers.delete(id | 0);
  },

  timerfd_create: ({ process }, clock, flags) =>
    process.descriptors.install(new TimerFd(process.machine.clock, checkTimerClock(clock), flags), flags),
  timerfd_settime(thread, fd, flags, value, previous) {
    const file = timerFdOf(thread, fd);
    const setting = file.timer.settingAt(thread.memory, value, (flags & TIMER_ABSTIME) !== 0);
    if (previous !== 0) thread.memory.write(previous, file.timer.bytes());
    file.set(setting);
  },
  timerfd_gettime: (thread, fd, result) => thread.memory.write(result, timerFdOf(thread, fd).timer.bytes()),
};

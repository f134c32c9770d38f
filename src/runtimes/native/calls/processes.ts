/** The system calls that create processes and threads, end them, and wait for them. */

import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { AT, CLONE, SIG } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { ints, longs } from '../abi/words.ts';
import { exec, type Invocation } from '../guest/exec.ts';
import { Blocked, type Handlers, type Outcome, type Result, unsupported, until } from '../guest/outcome.ts';
import { GuestProcess } from '../guest/process.ts';
import { Refused } from '../guest/refusals.ts';
import { abandonMutexes, robustListOf, setRobustList } from '../guest/robust-mutexes.ts';
import { infoBytes, SIGINFO_BYTES } from '../guest/signals.ts';
import { Thread } from '../guest/thread.ts';
import { hostRefuses } from '../tracer/host.ts';
import { REGISTER } from '../tracer/registers.ts';
import { Tracee } from '../tracer/tracee.ts';
import { RUSAGE_BYTES } from './time.ts';

/** The real kernel does only this much. Ids and the wait of `vfork` are emulated. */
const REAL_FLAGS = CLONE.VM | CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.THREAD | CLONE.SETTLS;
const WAIT = {
  NOHANG: 0x1,
  EXITED: 0x4,
  ANY_CHANGE: 0xe,
  NOWAIT: 0x100_0000,
  OF_WAIT4: 0xe000_000b,
} as const;
const ID_TYPE = { ALL: 0, PID: 1, GROUP: 2, PIDFD: 3 } as const;
const ROBUST_HEAD_BYTES = 24;

interface CloneRequest {
  readonly flags: number;
  readonly stack?: number;
  readonly parentWord?: number;
  readonly childWord?: number;
  readonly tls?: number;
}

function clone(thread: Thread, request: CloneRequest): Outcome {
  const { flags, stack = 0, parentWord = 0, childWord = 0, tls = 0 } = request;
  const { process } = thread;
  const { machine } = process;
  const has = (flag: number): boolean => (flags & flag) !== 0;
  // Callers test for these, as containers refuse them too.
  if (has(CLONE.PIDFD)) return new Refused('EINVAL', 'CLONE_PIDFD');
  if (has(CLONE.NAMESPACES)) return new Refused('EPERM', 'a new namespace');
  if (!has(CLONE.THREAD) && has(CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.PARENT))
    unsupported('it creates a process that shares its descriptors, directory, handlers or parent');
  const mask = thread.tracee.signalMask;
  // Every real process is a child of this one, so that no real SIGCHLD reaches a guest.
  const realFlags = (flags & REAL_FLAGS) | (has(CLONE.THREAD) ? 0 : CLONE.PARENT | SIG.CHLD);
  const real = thread.inject('clone', realFlags, stack, 0, 0, tls)!;
  if (real < 0) throw hostRefuses('another process or thread', real);
  const tracee = new Tracee(machine.host, real);
  tracee.wait();
  tracee.signalMask = mask;
  const { registers } = tracee;
  const fsBase = registers.get(REGISTER.fsBase);
  registers.copyFrom(thread.tracee.registers);
  registers.set(REGISTER.fsBase, fsBase);
  if (stack !== 0) registers.set(REGISTER.rsp, stack);
  registers.setResult(0);

  const child = has(CLONE.THREAD) ? addThread(process, tracee) : addProcess(process, tracee, has(CLONE.VM));
  child.name = thread.name;
  if (has(CLONE.PARENT_SETTID)) thread.memory.write(parentWord, ints(child.id));
  if (has(CLONE.CHILD_SETTID)) child.memory.write(childWord, ints(child.id));
  if (has(CLONE.CHILD_CLEARTID)) child.exitFutex = childWord;
  machine.scheduler.add(child);
  if (!has(CLONE.VFORK)) return child.id;
  const { image, task, changes } = child.process;
  const attempt = () => (task.isAlive && child.process.image === image ? undefined : child.id);
  return new Blocked({ attempt, sources: [changes], onSignal: 'defer' });
}

function addThread(process: GuestProcess, tracee: Tracee): Thread {
  const { kernel, incarnation, pidNamespace } = process.machine;
  const kernelId = kernel.newId(incarnation.machine);
  const thread = new Thread(process, pidNamespace?.newId() ?? kernelId, tracee, kernelId);
  process.threads.push(thread);
  incarnation.machine.hasThreads = true;
  return thread;
}

function addProcess(parent: GuestProcess, tracee: Tracee, sharesMemory: boolean): Thread {
  parent.machine.host.addGuest();
  return new GuestProcess(parent.machine, tracee, { parent, sharesMemory }).threads[0]!;
}

/** The first thread runs the new program, whichever thread asks for it. Go's `syscall.Exec` may use any. */
function execute(caller: Thread, invocation: Invocation): Result {
  const { firstThread } = caller.process;
  if (caller === firstThread || firstThread.hasEnded) return exec(caller, invocation);
  const mask = caller.tracee.signalMask;
  const result = exec(firstThread, invocation);
  if (result !== 0) return result;
  firstThread.tracee.signalMask = mask;
  firstThread.abandonCall();
  return 0;
}

function exitThread(thread: Thread, code: number): void {
  const { process, exitFutex } = thread;
  if (process.threads.length === 1) {
    process.end({ code: code & 0xff });
    return;
  }
  abandonMutexes(thread);
  if (exitFutex !== 0) {
    thread.memory.write(exitFutex, ints(0));
    const { table, key } = process.space.futexAt(exitFutex, false);
    table.wake(key, 1);
  }
  if (thread.tracee !== process.leader) thread.inject('exit', 0);
  process.threads.splice(process.threads.indexOf(thread), 1);
  thread.end();
}

/** `pid` selects as in `waitpid`. `report` gets the child that has ended, or nothing under `WNOHANG`. */
function waitForChild(
  { process }: Thread,
  pid: number,
  options: number,
  report: (child: GuestProcess | undefined) => Result,
): Outcome {
  const isSelected = (child: GuestProcess): boolean =>
    pid > 0 ? child.pid === pid : pid === -1 || child.groupId === (-pid || process.groupId);
  const attempt = (): Result | undefined => {
    const selected = [...process.children].filter(isSelected);
    if (selected.length === 0) return new Errno('ECHILD');
    const child = selected.find(({ task }) => !task.isAlive);
    if ((options & WAIT.NOWAIT) === 0) child?.forget();
    return child === undefined && (options & WAIT.NOHANG) === 0 ? undefined : report(child);
  };
  return until({ attempt, sources: [process.changes], onSignal: 'restart' });
}

export function processOf({ process }: Thread, pid: number): GuestProcess {
  return (pid | 0) === 0 ? process : (process.machine.processes.get(pid | 0) ?? fail('ESRCH'));
}

/** The id 0 selects the caller. */
export function threadOf(caller: Thread, id: number): Thread {
  if ((id | 0) === 0) return caller;
  const threads = [...caller.process.machine.processes.values()].flatMap((each) => each.threads);
  return threads.find((each) => each.id === (id | 0)) ?? fail('ESRCH');
}

/** Outside a container, a command leads its session only because its starter is not simulated. */
function leadsSession({ sessionId, pid, parent, machine }: GuestProcess): boolean {
  return sessionId === pid && (parent !== null || machine.pidNamespace !== undefined);
}

export const PROCESS_CALLS: Handlers = {
  clone: (thread, flags, stack, parentWord, childWord, tls) =>
    clone(thread, { flags, stack, parentWord, childWord, tls }),
  fork: (thread) => clone(thread, { flags: 0 }),
  vfork: (thread) => clone(thread, { flags: CLONE.VM | CLONE.VFORK }),
  execve(thread, file, argv, environment) {
    const { memory } = thread;
    const invocation = { argv: memory.strings(argv), environment: memory.strings(environment) };
    return execute(thread, { file: memory.string(file), ...invocation });
  },
  execveat(thread, directory, name, argv, environment, flags) {
    const { memory, process } = thread;
    const given = memory.string(name);
    const isOfDescriptor = given === '' && (flags & AT.EMPTY_PATH) !== 0;
    const file = isOfDescriptor ? `/dev/fd/${directory | 0}` : process.files.absolute(given, directory);
    return execute(thread, { file, argv: memory.strings(argv), environment: memory.strings(environment) });
  },
  exit: exitThread,
  exit_group: ({ process }, code) => process.end({ code: code & 0xff }),

  wait4: (thread, pid, status, options, usage) =>
    waitForChild(thread, pid | 0, checkFlags(options, WAIT.OF_WAIT4), (child) => {
      if (child === undefined) return 0;
      const ending = child.ending!;
      thread.memory.writeOptional(status, ints('code' in ending ? ending.code << 8 : ending.signal));
      thread.memory.writeOptional(usage, Buffer.alloc(RUSAGE_BYTES));
      return child.pid;
    }),
  waitid(thread, type, id, info, options, usage) {
    const pid = { [ID_TYPE.ALL]: -1, [ID_TYPE.PID]: id | 0, [ID_TYPE.GROUP]: -(id | 0) }[type | 0];
    if ((type | 0) === ID_TYPE.PIDFD) return new Refused('EINVAL', 'P_PIDFD');
    if (pid === undefined || (options & WAIT.ANY_CHANGE) === 0) return new Errno('EINVAL');
    if ((options & WAIT.EXITED) === 0) return new Refused('EINVAL', 'only WSTOPPED or WCONTINUED');
    return waitForChild(thread, pid, options, (child) => {
      thread.memory.writeOptional(info, child ? infoBytes(child.endInfo) : Buffer.alloc(SIGINFO_BYTES));
      thread.memory.writeOptional(usage, Buffer.alloc(RUSAGE_BYTES));
      return 0;
    });
  },

  getpid: ({ process }) => process.pid,
  gettid: ({ id }) => id,
  getppid: ({ process }) => process.parentId,
  getpgrp: ({ process }) => process.groupId,
  getpgid: (thread, pid) => processOf(thread, pid).groupId,
  getsid: (thread, pid) => processOf(thread, pid).sessionId,
  setpgid(thread, pid, group) {
    const process = processOf(thread, pid);
    const groupId = group | 0 || process.pid;
    if (process !== thread.process && process.parent !== thread.process) fail('ESRCH');
    const isMember = (each: GuestProcess) => each.groupId === groupId && each.sessionId === process.sessionId;
    const exists = groupId === process.pid || [...process.machine.processes.values()].some(isMember);
    if (!exists || leadsSession(process)) fail('EPERM');
    process.groupId = groupId;
  },
  setsid({ process }) {
    if (process.groupId === process.pid && (process.sessionId !== process.pid || leadsSession(process)))
      return new Errno('EPERM');
    process.groupId = process.pid;
    process.sessionId = process.pid;
    return process.pid;
  },
  set_tid_address(thread, word) {
    thread.exitFutex = word;
    return thread.id;
  },
  set_robust_list: setRobustList,
  get_robust_list(thread, id, head, length) {
    thread.memory.write(head, longs(robustListOf(threadOf(thread, id))));
    thread.memory.write(length, longs(ROBUST_HEAD_BYTES));
  },
};

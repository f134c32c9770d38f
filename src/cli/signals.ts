/**
 * Handles termination signals. JavaScript handlers cannot run while the event loop is blocked, by a user's
 * code or by a long check, so for that time the signals get their default action back and end the process.
 */
import { createHook } from 'node:async_hooks';
import { constants } from 'node:os';
import { STALL_PROBE_MS, StallMonitor } from '../env/real/stall-monitor.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/**
 * A signal that arrives during a shorter stall waits for its handler. CPU time, so that a busy machine does
 * not count.
 */
const BLOCKED_CPU_MS = 2000;
/** For code that blocks without computing. */
const BLOCKED_WALL_MS = 15_000;
/** Nobody presses Ctrl-C twice within this time. */
const ECHO_MS = 50;

/** Node's handle for one signal. Stopping it, unlike removing the listener, keeps a pending signal. */
interface SignalHandle {
  start(signal: number): void;
  stop(): void;
}

export function onTermination(handler: () => void): void {
  const handles = SIGNALS.map((signal) => ({ signal, handle: listen(signal, withoutEchoes(handler)) }));
  // Captured now: the simulator traps the global while it runs.
  const afterStall = setImmediate;
  let stall: { readonly cpu: NodeJS.CpuUsage; wallMs: number; isReleased: boolean } | null = null;
  const rearm = () => {
    if (stall?.isReleased) for (const { signal, handle } of handles) handle?.start(constants.signals[signal]);
    stall = null;
  };
  StallMonitor.shared().onStall((cause) => {
    if (cause !== 'stall') return;
    if (stall === null) afterStall(rearm);
    stall ??= { cpu: process.cpuUsage(), wallMs: 0, isReleased: false };
    stall.wallMs += STALL_PROBE_MS;
    const { user, system } = process.cpuUsage(stall.cpu);
    if (stall.isReleased || ((user + system) / 1000 < BLOCKED_CPU_MS && stall.wallMs < BLOCKED_WALL_MS))
      return;
    stall.isReleased = true;
    for (const { handle } of handles) handle?.stop();
  });
}

/** `timeout` signals both its child and the child's group, and the second signal must not force an exit. */
export function withoutEchoes(handler: () => void): () => void {
  let handledMs = -Infinity;
  return () => {
    if (performance.now() - handledMs < ECHO_MS) return;
    handler();
    handledMs = performance.now();
  };
}

function listen(signal: NodeJS.Signals, handler: () => void): SignalHandle | undefined {
  let handle: SignalHandle | undefined;
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'SIGNALWRAP') handle = resource as SignalHandle;
    },
  }).enable();
  process.on(signal, handler);
  hook.disable();
  return handle;
}

/**
 * Signals a server together with its descendants. Some servers start a process per connection in a new
 * session, so a process group is not enough, and descendants are found by parent pid.
 */
import { readdirSync } from 'node:fs';
import { isStopped, parentOf, stateOf } from './proc.ts';
import { hasProc, listedProcesses } from './ps.ts';

/** The roots and their descendants, parents first. */
export function treeOf(roots: readonly number[]): number[] {
  if (!hasProc()) return listedTreeOf(roots);
  const children = new Map<number, number[]>();
  for (const name of readdirSync('/proc')) {
    const parent = /^\d+$/.test(name) ? parentOf(Number(name)) : null;
    if (parent === null) continue;
    const known = children.get(parent);
    if (known === undefined) children.set(parent, [Number(name)]);
    else known.push(Number(name));
  }
  const tree = [...roots];
  for (const pid of tree) tree.push(...(children.get(pid) ?? []));
  return tree;
}

/**
 * `ps` may not show the environment, and so the marker, of an orphan. Its process group still identifies it.
 */
function listedTreeOf(roots: readonly number[]): number[] {
  const all = listedProcesses();
  const tree = new Set(roots);
  for (const member of tree)
    for (const { pid, parent, group } of all) if (parent === member || group === member) tree.add(pid);
  return [...tree];
}

/** Stops parents first and rescans until no new process appears. A stopped process cannot fork. */
function stopTree(roots: readonly number[]): Set<number> {
  const stopped = new Set<number>();
  for (;;) {
    const fresh = treeOf(roots).filter((pid) => !stopped.has(pid));
    if (fresh.length === 0) return stopped;
    for (const pid of fresh) {
      send(pid, 'SIGSTOP');
      stopped.add(pid);
    }
  }
}

export function signalTree(roots: readonly number[], signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
  if (signal === 'SIGCONT') for (const pid of treeOf(roots).reverse()) send(pid, signal);
  else for (const pid of stopTree(roots)) if (signal === 'SIGKILL') send(pid, signal);
}

/** Kills the process group that `leader` has started, also after the leader has exited. */
export function killGroup(leader: number): void {
  send(-leader, 'SIGKILL');
}

/** Whether every live process is stopped, and the roots are alive. */
export function isTreeStopped(roots: readonly number[]): boolean {
  return treeOf(roots).every((pid, i) => isStopped(pid) || (i >= roots.length && isGone(pid)));
}

export function isTreeRunning(roots: readonly number[]): boolean {
  return treeOf(roots).every((pid) => stateOf(pid) !== 'T');
}

function isGone(pid: number): boolean {
  const state = stateOf(pid);
  return state === null || state === 'Z';
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has already exited.
  }
}

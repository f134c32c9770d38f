/**
 * The watchdog on the control machine: a separate process that tracks everything a run starts and creates.
 * The kernel closes its standard input however the control process dies. It then kills the remaining
 * processes, stopped ones included, and removes the resources. It has its own session, so Ctrl-C misses it.
 */
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import { killIfAlive, killOrphansOf } from '../proc.ts';
import { type Resource, removeResources } from './resources.ts';

/** Start times by pid. */
const watched = new Map<number, string>();

/** In order of creation. */
let resources: Resource[] = [];

/**
 * `+ PID START` watches a process, `- PID` stops watching; `! JSON` adds a resource, `!` forgets them all.
 */
function onLine(line: string): void {
  if (line.startsWith('!')) {
    resources = line === '!' ? [] : [...resources, JSON.parse(line.slice(1)) as Resource];
    return;
  }
  const [command, pid, startTicks] = line.split(' ');
  if (command === '+' && startTicks !== undefined) watched.set(Number(pid), startTicks);
  else watched.delete(Number(pid));
}

function onEnd(): void {
  for (const [pid, startTicks] of watched) if (!killIfAlive({ pid, startTicks })) killOrphansOf(pid);
  removeResources(resources);
  process.exit(0);
}

const lines = new LineSplitter(onLine);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.stdin.setEncoding('utf8');
process.stdin.on('data', (text: string) => lines.push(text));
process.stdin.on('end', onEnd).on('error', onEnd);

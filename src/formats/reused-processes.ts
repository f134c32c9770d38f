/** An operation that ends in `info` may still take effect, so the client continues as a new process. */
import { History } from '../core/history/history.ts';
import type { ProcessId } from '../core/history/op.ts';
import { LineError } from '../store/line-error.ts';
import { PROCESS_MAX } from '../store/op-parser.ts';

export function highestProcess(history: History): number {
  let highest = -1;
  for (const { process } of history) if (typeof process === 'number') highest = Math.max(highest, process);
  return highest;
}

/** Throws `LineError`. */
export function withFreshProcesses(history: History): History {
  let highest = highestProcess(history);
  const crashed = new Set<ProcessId>();
  const numbers = new Map<ProcessId, number>();
  const renumbered = new History();
  for (const op of history) {
    if (crashed.delete(op.process)) numbers.set(op.process, ++highest);
    if (highest > PROCESS_MAX) throw new LineError(`process numbers exceed ${PROCESS_MAX}`);
    renumbered.append({ ...op, process: numbers.get(op.process) ?? op.process });
    if (op.type === 'info' && op.process !== 'nemesis') crashed.add(op.process);
  }
  return renumbered;
}

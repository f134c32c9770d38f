/** Detects queue histories: clients only enqueue, dequeue and optionally drain. */
import type { History } from '../../../src/index.ts';
import { clientFs } from '../client-ops.ts';

const FS: readonly string[] = ['enqueue', 'dequeue', 'drain'];

export function isOfQueues(history: History): boolean {
  const fs = clientFs(history);
  return fs.has('enqueue') && (fs.has('dequeue') || fs.has('drain')) && [...fs].every((f) => FS.includes(f));
}

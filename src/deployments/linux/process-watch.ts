/**
 * Reports when the processes of real nodes end and start. Faults, supervisors and restart policies all
 * change them, so the watch samples the state that each node keeps in memory.
 */
import type { NodeEvent } from '../../core/node-event.ts';
import type { ManagedNode } from './backend.ts';

/** The resolution of the times. A real process usually takes much longer to start. */
const INTERVAL_MS = 5;

type WatchedNode = Pick<ManagedNode, 'id' | 'view' | 'hasDied'>;

/** Starts to watch nodes that are running. Returns the function that ends the watch. */
export function watchProcesses(
  nodes: readonly WatchedNode[],
  time: { nowNs(): number },
  onEvent: (event: NodeEvent) => void,
): () => void {
  const down = new Set<WatchedNode>();
  const sample = (): void => {
    for (const node of nodes) {
      const isDown = node.view.state === 'down' || node.hasDied === true;
      if (isDown === down.has(node)) continue;
      if (isDown) down.add(node);
      else down.delete(node);
      onEvent({ kind: isDown ? 'exited' : 'started', node: node.id, timeNs: time.nowNs() });
    }
  };
  const timer = setInterval(sample, INTERVAL_MS).unref();
  return () => {
    clearInterval(timer);
    sample();
  };
}

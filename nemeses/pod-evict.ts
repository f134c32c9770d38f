/** Evicts pods as `kubectl drain` does: a graceful deletion, unless a PodDisruptionBudget refuses it. */
import { type Nemesis, podRemoval } from '../src/index.ts';

const podEvict: Nemesis = {
  name: 'pod-evict',
  summary: 'evicts pods as a node drain does, as far as their PodDisruptionBudgets allow',
  needs: ['pod.evict'],
  ...podRemoval('evict', { begin: 'evict-pod', end: 'replace-evicted-pod', kind: 'pod-evict' }),
};

export default podEvict;

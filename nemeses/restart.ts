/**
 * Graceful restarts, as in a deploy: SIGTERM, SIGKILL if the node outlasts the grace period, and a start.
 * They run a server's shutdown code, which no other fault does.
 */
import {
  type FaultValue,
  gracefulStops,
  invokeStop,
  type Nemesis,
  ROLLOUT_PARAMETERS,
} from '../src/index.ts';

const PAIR = { begin: 'terminate', end: 'restart', kind: 'restart' } as const;

const restart: Nemesis = {
  name: 'restart',
  summary: 'restarts nodes gracefully, together or one by one: SIGTERM, a grace period, SIGKILL, a start',
  needs: ['process.stop'],
  parameters: ROLLOUT_PARAMETERS,
  ...gracefulStops(PAIR),
  invoke(op, cluster) {
    if (op.f === PAIR.begin) return invokeStop(op, cluster);
    return cluster.faults.process!.start((op.value as FaultValue).nodes, { skipsExited: true });
  },
};

export default restart;

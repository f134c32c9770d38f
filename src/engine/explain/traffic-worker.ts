/** A worker process that decodes the traffic of a failing real run. */
import type { RecordedTraffic } from '../../core/traffic.ts';
import type { WitnessCalls } from '../../views/steps.ts';
import type { JobHandler } from '../pool/worker.ts';
import { decodeReplay } from '../shrink/replay-transfer.ts';
import { type CheckedRun, type TrafficJob, unmaskedCalls } from './traffic-cause.ts';

export function createHandler(): JobHandler<TrafficJob, WitnessCalls[]> {
  return async ({ encoded }) => {
    const { traffic, ...run } = decodeReplay<CheckedRun & { traffic: RecordedTraffic }>(encoded);
    return unmaskedCalls(run, traffic);
  };
}

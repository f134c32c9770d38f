/** Wraps the operator's API client with the `api` and `watch` failpoints. */
import type { Env } from '../../../src/index.ts';
import { type Api, type ApiResponse, type OnResponse, rejection } from '../api/requests.ts';
import { KIND } from '../databases.ts';
import type { Failpoints } from './failpoints.ts';

const STALE_MS = 2000;
const TIMEOUT_MS = 300;
const CONFLICT_RATIO = 0.7;
const LOSS_RATIO = 0.5;

type FaultyEnv = Pick<Env<never>, 'after' | 'random'>;

export function faultyApi(api: Api, failpoints: Failpoints, env: FaultyEnv): Api {
  const timeOut = (done: OnResponse) =>
    env.after(TIMEOUT_MS, () => done(rejection('Lost', 'no API server responded')));
  return {
    query(query, done) {
      if (failpoints.fires('api', 'unreachable')) timeOut(done);
      else if (query.kind !== 'watch') api.query(query, done);
      // Delays the watch so that there are several events to reorder.
      else if (failpoints.fires('watch', 'reordered'))
        env.after(env.random.int(STALE_MS / 2), () => api.query(query, (result) => done(reversed(result))));
      else
        api.query(query, (result) => {
          if (failpoints.fires('watch', 'stale')) env.after(env.random.int(STALE_MS), () => done(result));
          else done(withDrops(result, () => failpoints.fires('watch', 'dropped', LOSS_RATIO)));
        });
    },
    change(change, done, fence) {
      // Lease updates fail less often; otherwise there would be no leader whose actions could be tested.
      const share = change.kind === 'replace' && change.object.kind === KIND.lease ? 0.5 : 1;
      if (failpoints.fires('api', 'unreachable')) timeOut(done);
      else if (change.kind !== 'create' && failpoints.fires('api', 'conflicts', share * CONFLICT_RATIO))
        env.after(1, () => done(rejection('Conflict', 'it has changed meanwhile: read it again')));
      else if (failpoints.fires('api', 'lost-replies', share * LOSS_RATIO))
        api.change(change, () => timeOut(done), fence);
      else api.change(change, done, fence);
    },
  };
}

function reversed(result: ApiResponse): ApiResponse {
  return result.kind === 'events' ? { ...result, events: result.events.toReversed() } : result;
}

function withDrops(result: ApiResponse, isDropped: () => boolean): ApiResponse {
  return result.kind === 'events' ? { ...result, events: result.events.filter(() => !isDropped()) } : result;
}

/**
 * Rate limiter permits: in no interval may more be granted than the limit allows.
 *
 * An exact limiter denies a request only if no permits are left, but a distributed one may reserve some for
 * busy nodes. Denials are therefore checked only at the end: after an idle period, a request for the full
 * capacity must be granted, or permits have leaked.
 */
import { rateBound } from '../checkers/rate-bound/index.ts';
import { concat, firstKeys, onThreads, sleep, type Workload } from '../src/index.ts';
import { idleBefore } from './shared/idle-period.ts';
import { PermitLoad } from './shared/permit-load.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

/** Long enough for a limiter to elect its leaders, reclaim leased or lost permits, and refill completely. */
const IDLE_NS = 6e9;

const permits: Workload = {
  name: 'permits',
  summary: 'a rate limiter grants no tenant more permits than its limit allows, and leaks none',
  operations: [
    {
      f: 'take',
      access: 'write',
      takes:
        "{permits, ratePerS, burst} or {permits, limit, windowMs}: the number requested, and the key's " +
        'limit',
      gives: 'the number granted: all or 0',
      doc:
        'Takes permits under the limit of the key. A token bucket holds up to `burst`, starts full and ' +
        'refills at `ratePerS` per second. A sliding window admits `limit` in any interval shorter than ' +
        '`windowMs`. A denial is `ok` with 0. `exact: true` tells the checker that there is no other ' +
        'load.',
    },
  ],
  generator: (options) => new PermitLoad(options).request,
  finalGenerator: (options) =>
    onThreads(
      (thread) => thread === 0,
      concat(sleep(IDLE_NS), new PermitLoad(options).fullCapacityRequests()),
    ),
  finalReadsS: () => IDLE_NS / 1e9,
  isFair: idleBefore('exact', IDLE_NS),
  simplifiers: [firstKeys],
  checkers: (options) => [rateBound(), ...standardCheckers(options)],
};

export default permits;

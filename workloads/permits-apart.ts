/**
 * Permits of rate limiters that put answers first: each node goes on deciding when it is cut off from all
 * others. What they can let through together is bounded all the same: no more than twice the limit, whoever
 * is cut off from whom and for how long. Limits are large enough for each node to have a part.
 */
import { rateBound } from '../checkers/rate-bound/index.ts';
import { unbroken } from '../checkers/unbroken.ts';
import { firstKeys, type Workload } from '../src/index.ts';
import { PermitLoad } from './shared/permit-load.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const SCALE = 4;
/** Part of the limit that may be let through beyond it. */
const BEYOND_RATIO = 1;

const permitsApart: Workload = {
  name: 'permits-apart',
  summary:
    'a rate limiter goes on deciding while its nodes are cut off, and never lets through twice its limit',
  operations: [
    {
      f: 'take',
      takes: '{permits, ratePerS, burst} or {permits, limit, windowMs}, as in `permits`',
      gives: 'how many were granted: all of them, or 0',
      doc:
        'Takes permits under the limit of the key, or as much again where nodes cannot reach each other. While ' +
        'partitions and clocks are the only faults, each request must be answered.',
    },
  ],
  generator: (options) => new PermitLoad(options, SCALE).request,
  simplifiers: [firstKeys],
  checkers: (options) => [
    rateBound({ toleranceRatio: BEYOND_RATIO }),
    unbroken({ faults: ['partition', 'clock'] }),
    ...usualCheckers(options),
  ],
};

export default permitsApart;

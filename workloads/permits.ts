/**
 * Permits of rate limiters: of no span of time may more be granted than the limit allows.
 *
 * A limiter that is exact denies only where nothing is left; a distributed one may keep some back for nodes
 * that are asked all the time. So denials are judged only in the end: when nobody has asked for a while, one
 * request for all that a limit holds must get it, or budget was lost on the way.
 */
import { rateBound } from '../checkers/rate-bound/index.ts';
import { concat, firstKeys, onThreads, sleep, type Workload } from '../src/index.ts';
import { PermitLoad } from './shared/permit-load.ts';
import { restsBefore } from './shared/rest.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

/** In this time a limiter elects whom it needs, and gets back what it has lent or lost; then all is full. */
const REST_NS = 6e9;

const permits: Workload = {
  name: 'permits',
  summary: 'a rate limiter grants each tenant no more permits than its limit allows, and loses none',
  operations: [
    {
      f: 'take',
      takes:
        '{permits, ratePerS, burst} or {permits, limit, windowMs}: how many are asked for, and the limit of the key',
      gives: 'how many were granted: all of them, or 0',
      doc:
        'Takes permits under the limit of the key. A token bucket holds up to `burst`, is full at first and is ' +
        'filled with `ratePerS` a second; a sliding window lets through `limit` in any span shorter than ' +
        '`windowMs`. A denial is `ok` with 0. With `exact: true`, which is for the checker, nobody else asks.',
    },
  ],
  generator: (options) => new PermitLoad(options).request,
  finalGenerator: (options) =>
    onThreads((thread) => thread === 0, concat(sleep(REST_NS), new PermitLoad(options).wholes())),
  isFair: restsBefore('exact', REST_NS),
  simplifiers: [firstKeys],
  checkers: (options) => [rateBound(), ...usualCheckers(options)],
};

export default permits;

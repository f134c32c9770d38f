/**
 * Rate limiters with limits above limits: each request stands under the quota of its tenant, a token bucket
 * of its user and a sliding window of its route, and takes its cost from all of them or from none. Quotas are
 * for a month, so that nothing comes back in a run: what is taken twice, or by a request that another limit
 * refused, is missing in the end. The first tenant uses up its quota.
 */
import { rateBound } from '../checkers/rate-bound/index.ts';
import { type Context, concat, type Invocation, onThreads, sleep, type Workload } from '../src/index.ts';
import { restsBefore } from './shared/rest.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const MONTH_MS = 30 * 24 * 3600 * 1000;
const QUOTAS = [200, 1000, 100_000] as const;
const USERS = 3;
const ROUTES = 4;
const COSTS = [1, 1, 1, 2, 5] as const;
const REST_NS = 6e9;
/** What is asked for in the end, where a quota may still have it. */
const LAST_COSTS = [500, 100, 50, 20, 10, 5, 2, 1, 1] as const;

function quotaOf(tenant: number) {
  return { name: `tenant-${tenant}`, limit: QUOTAS[tenant]!, windowMs: MONTH_MS };
}

function request({ random }: Context): Invocation {
  const tenant = random.int(QUOTAS.length);
  const user = `tenant-${tenant}/user-${random.int(USERS)}`;
  const limits = [
    quotaOf(tenant),
    // Some users have a bucket that takes long to fill.
    tenant === 0 ? { name: user, ratePerS: 10, burst: 10 } : { name: user, ratePerS: 2, burst: 30 },
    { name: `route-${random.int(ROUTES)}`, limit: 20, windowMs: 500 },
  ];
  return { f: 'take', value: { permits: COSTS[random.int(COSTS.length)]!, limits } };
}

/** Nobody else asks, and no other limit is in the way. */
function remains(): readonly Invocation[] {
  return QUOTAS.flatMap((quota, tenant) =>
    LAST_COSTS.filter((permits) => permits <= quota).map((permits) => ({
      f: 'take',
      value: { permits, limits: [quotaOf(tenant)], exact: true },
    })),
  );
}

const quota: Workload = {
  name: 'quota',
  summary: 'a request takes its cost from the limits of tenant, user and route or from none, and quotas last',
  operations: [
    {
      f: 'take',
      takes: '{permits, limits: [{name, ratePerS, burst} or {name, limit, windowMs}, …]}',
      gives: 'how many were granted: all of them, or 0',
      doc:
        'Takes permits from each of these limits, or from none. A denial is `ok` with 0. Who does not know whether a ' +
        'quota was charged says `info`, and does not ask again. With `exact: true` nobody else asks.',
    },
  ],
  generator: () => request,
  finalGenerator: () => onThreads((thread) => thread === 0, concat(sleep(REST_NS), remains())),
  isFair: restsBefore('exact', REST_NS),
  checkers: (options) => [rateBound(), ...usualCheckers(options)],
};

export default quota;

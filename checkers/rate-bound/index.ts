/**
 * Checks rate limiters: no time interval may grant more than the bound allows. Each key (tenant, resource) is
 * checked separately. The only operation, `take`, requests permits: a number (null for one), or {permits,
 * ratePerS, burst} or {permits, limit, windowMs} if the request carries its own bound. Otherwise the bound
 * comes from the options. It returns the number granted (true for all; false, null or a failure for none).
 *
 * Only definite violations count: a grant may have happened at any time between invocation and completion,
 * and an indeterminate one may not have happened. With `exact`, denials are checked too, since a limiter that
 * grants nothing satisfies every bound. A request may also set {…, exact: true} to declare that it has no
 * concurrent requests, so that its own denial is checked. Sources: Turner, "New directions in communications"
 * (1986), for the bucket; the sliding log algorithm for the window.
 */

import {
  type AnomalyTable,
  BadInputError,
  type CheckContext,
  type Checker,
  type CheckerOptions,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { Findings, nothingExamined, unknownResult, validResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, POSITIVE, parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { type Bound, boundOf, type Limiter } from './bound.ts';
import { explainDenial, explainExcessGrant, explainOverGrant } from './explain.ts';
import { overGrants } from './over-grants.ts';
import { plotOf } from './plot.ts';
import { isMalformed, type Requests, requestsOf } from './requests.ts';
import { wrongDenials } from './wrong-denials.ts';

const NAME = 'rate-bound';

const ANOMALY_TRAITS: AnomalyTable = {
  'over-granted': TRAITS.inconsistent,
  'wrongly-denied': TRAITS.inconsistent,
  'more-than-asked': TRAITS.inconsistent,
};

export type { Bound };

/** Options of `rateBound`. */
export interface RateBoundOptions {
  /** If omitted, the requests must carry the bound. */
  readonly bound?: Bound;
  /** Also check that denials are justified. */
  readonly exact?: boolean;
  /** Fraction by which the bound may be exceeded or, with `exact`, undershot. */
  readonly toleranceRatio?: number;
}

export function rateBound(options: RateBoundOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(rateBound, options),
    check: skippingMalformed(isMalformed, (history, context) => check(history, context, options)),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'a rate limiter grants no more permits in any interval than its bound allows',
  anomalies: {
    'over-granted': 'More permits were granted in an interval than the bound allows.',
    'wrongly-denied':
      'A request was denied although permits were certainly left (where denials must be exact).',
    'more-than-asked': 'A request was granted more permits than it asked for.',
  },
  measuresDurations: () => true,
  create(options) {
    const { ratePerS, burst, limit, windowMs, ...rest } = parseOptions(NAME, options, {
      ratePerS: optional(POSITIVE),
      burst: optional(POSITIVE),
      limit: optional(POSITIVE),
      windowMs: optional(POSITIVE),
      exact: optional(FLAG, false),
      toleranceRatio: optional(POSITIVE),
    });
    const bound = boundOption({ ratePerS, burst, limit, windowMs });
    return rateBound({ ...(bound === undefined ? {} : { bound }), ...rest });
  },
  suggest(history) {
    const fs = clientFs(history);
    return fs.size === 1 && fs.has('take') ? {} : undefined;
  },
};
export default plugin;

function boundOption(options: CheckerOptions): Bound | undefined {
  const bound = boundOf(options);
  if (typeof bound === 'string') throw new BadInputError('bad-argument', `checker ${NAME}: ${bound}`);
  return bound;
}

function check(history: History, { realtime = true }: CheckContext, options: RateBoundOptions): CheckResult {
  if (!realtime) return unknownResult(NAME, 'the history has no real-time order, so rates are undefined');
  const all = requestsOf(history);
  if (typeof all === 'string') return unknownResult(NAME, all);
  const requests = all.filter((each) =>
    each.granted.some((_, i) => history.outcomeOf(each.invoke[i]!) === 'ok'),
  );
  if (requests.length === 0)
    return nothingExamined(NAME, 'requests', 'no take succeeded, so there is nothing to check');
  const findings = new Findings();
  const limiters: Limiter[] = [];
  for (const each of requests) {
    const bound = each.bound ?? options.bound;
    if (bound === undefined) return unknownResult(NAME, noBound(each));
    limiters.push({ requests: each, bound, toleranceRatio: options.toleranceRatio ?? 0 });
  }
  for (const limiter of limiters) checkLimiter(history, limiter, options, findings);
  return { ...conclusion(requests, findings, options), plots: [plotOf(history, limiters)] };
}

function noBound({ key }: Requests): string {
  const where = key === undefined ? '' : ` of key ${key}`;
  return `the requests${where} do not state a bound; set the options ratePerS and burst, or limit and windowMs`;
}

function checkLimiter(
  history: History,
  limiter: Limiter,
  { exact }: RateBoundOptions,
  findings: Findings,
): void {
  const { asked, granted } = limiter.requests;
  for (let i = 0; i < asked.length; i++) {
    if (granted[i]! > asked[i]!)
      findings.add('more-than-asked', () => explainExcessGrant(history, limiter, i));
  }
  for (const found of overGrants(history, limiter)) {
    findings.add('over-granted', () => explainOverGrant(limiter, found));
  }
  for (const found of wrongDenials(history, limiter, exact === true)) {
    findings.add('wrongly-denied', () => explainDenial(history, limiter, found));
  }
}

function conclusion(all: readonly Requests[], findings: Findings, { exact }: RateBoundOptions): CheckResult {
  const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);
  const stats = {
    limiters: all.length,
    requests: sum(all.map(({ asked }) => asked.length)),
    asked: sum(all.map(({ asked }) => sum(asked))),
    granted: sum(all.map(({ granted }) => sum(granted))),
  };
  const scope = `${counted(stats.requests, 'request')} to ${counted(all.length, 'limiter')}`;
  const examined: Examined = { count: stats.requests, unit: 'requests' };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const denials = exact ? ', and every denial was justified' : '';
  const summary = `${scope}: never more granted than the bound allows${denials}`;
  return validResult({ checker: NAME, summary, stats, examined });
}

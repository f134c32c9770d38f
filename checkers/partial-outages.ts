/**
 * Outages of a part of a system: one node, or one function, that worked before and fails until the end of the
 * run, while the rest responds. `availability` is satisfied by any node, and by a first response.
 */
import {
  type Anomaly,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type History,
} from '../src/index.ts';
import { unknownResult } from './lib/findings.ts';
import { onlyOptions, positiveOption } from './lib/options.ts';
import {
  DEFAULT_BOUND_MS,
  FAILING_NS_MAX,
  REQUESTS_MIN,
  seconds,
  spansBound,
  witnessOf,
} from './lib/outage-evidence.ts';
import { NS_PER_MS, type QuietPeriod, quietPeriods, type Request, requestsOf } from './lib/requests.ts';
import { slowStartNs } from './lib/slow-start.ts';
import { counted, msOf, unhealed } from './lib/wording.ts';

const NAME = 'partial-outages';
/** The system answered on purpose. */
const ANSWERS: readonly (string | undefined)[] = ['empty', 'not-leader', 'not-supported'];

/** Options of `partialOutages`. */
export interface PartialOutagesOptions {
  /** How long a node or a function may fail while no fault is active. Default: 10,000. */
  readonly boundMs?: number;
}

export function partialOutages(options: PartialOutagesOptions = {}): Checker {
  const { boundMs = DEFAULT_BOUND_MS } = options;
  return {
    name: NAME,
    curableByWaiting: ['partial-outage'],
    ...configurable(partialOutages, options),
    check(history, { faults, isCutShort, mayBeOverloaded }) {
      const requests = requestsOf(history).filter(({ error }) => error !== 'run-ended');
      if (!requests.some(({ outcome }) => outcome === 'ok'))
        return unknownResult(NAME, 'no operation succeeded');
      if (faults.some(({ untilMs }) => untilMs === null))
        return unknownResult(NAME, `a fault ${unhealed(isCutShort)}`);
      const periods = quietPeriods(history, requests, faults);
      const boundNs = boundMs * NS_PER_MS;
      const warmUpNs = mayBeOverloaded ? slowStartNs(periods, boundNs) : 0;
      const outages = outagesIn({ history, requests, periods, boundNs, warmUpNs });
      return resultOf(isCutShort ? outages.map((each) => ({ ...each, isProven: false })) : outages);
    },
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'no node or function that worked before fails until the end, while the rest responds',
  anomalies: {
    'partial-outage': 'A node or a function failed for the whole bound and until the end, without any fault.',
  },
  measuresDurations: () => true,
  create(options) {
    onlyOptions(NAME, options, ['boundMs']);
    return partialOutages({
      boundMs: positiveOption({ checker: NAME, name: 'boundMs', options, fallback: DEFAULT_BOUND_MS }),
    });
  },
};
export default plugin;

interface Input {
  readonly history: History;
  readonly requests: readonly Request[];
  readonly periods: readonly QuietPeriod[];
  readonly boundNs: number;
  /** Extends the bound for an outage that is there from the last heal on; see `slowStartNs`. */
  readonly warmUpNs: number;
}

/** A node or a function. */
interface Part {
  readonly name: string;
  has(request: Request): boolean;
  /** It may turn requests away by design, as a backup does. */
  readonly mayRefuse: boolean;
}

interface Outage {
  readonly anomaly: Anomaly;
  /** It has lasted for the whole bound. */
  readonly isProven: boolean;
  /** The outage would be proven, if the system had not been slow at its first start. */
  readonly isSlowStart: boolean;
}

function outagesIn(input: Input): Outage[] {
  const { history, requests, periods } = input;
  const served = requests.filter(({ isServed }) => isServed);
  const peers = nodesServingSideBySide(history, periods);
  const nodes = [...new Set(served.flatMap(({ index }) => history.nodeOf(index) ?? []))].map(
    (node): Part => ({
      name: `node ${node}`,
      has: ({ index }) => history.nodeOf(index) === node,
      mayRefuse: !peers.has(node),
    }),
  );
  const functions = [...new Set(served.map(({ f }) => f))].map(
    (name): Part => ({ name, has: ({ f }) => f === name, mayRefuse: false }),
  );
  return [...nodes, ...functions].flatMap((part) => outageOf(part, input) ?? []);
}

/** Those that served before and after another did, with no fault between: they are not leaders in turn. */
function nodesServingSideBySide(history: History, periods: readonly QuietPeriod[]): Set<string> {
  const peers = new Set<string>();
  for (const { requests, endNs } of periods) {
    const seen = new Set<string>();
    let previous: string | undefined;
    for (const { index, isServed, completedNs } of requests) {
      const node = history.nodeOf(index);
      if (!isServed || completedNs > endNs || node === undefined || node === previous) continue;
      if (seen.has(node)) peers.add(node).add(previous!);
      seen.add(node);
      previous = node;
    }
  }
  return peers;
}

function outageOf(part: Part, { history, periods, boundNs, warmUpNs }: Input): Outage | undefined {
  const { beginNs, endNs, requests } = periods.at(-1)!;
  const isAnswered = ({ isServed, error }: Request): boolean =>
    isServed || ANSWERS.includes(error) || (part.mayRefuse && error === 'unavailable');
  const own = requests.filter(part.has);
  const failed = own.slice(own.findLastIndex(isAnswered) + 1);
  if (failed.length < REQUESTS_MIN) return undefined;
  const [first, last] = [failed[0]!, failed.at(-1)!];
  const sinceNs = failed.length === own.length ? beginNs : first.invokedNs;
  // If nothing else responds either, the whole system is down.
  if (!requests.some(({ isServed, invokedNs }) => isServed && invokedNs > first.invokedNs)) return undefined;
  const untilNs = Math.min(last.completedNs, endNs);
  const isOverdue =
    spansBound(failed, sinceNs, boundNs) && (sinceNs === beginNs || untilNs - sinceNs >= boundNs);
  const isSlowStart = isOverdue && sinceNs === beginNs && !spansBound(failed, sinceNs, boundNs + warmUpNs);
  if (!isOverdue && last.invokedNs - first.invokedNs < FAILING_NS_MAX) return undefined;
  const error = history.messageAt(history.pairOf(last.index)) ?? last.error ?? 'no response';
  const message =
    `${part.name} worked before, but failed from ${seconds(sinceNs)} to the end, with no fault active ` +
    `(${counted(failed.length, 'operation')}); the last error: ${error}`;
  const detail = { part: part.name, sinceMs: msOf(sinceNs), boundMs: msOf(boundNs), asked: failed.length };
  const anomaly = { type: 'partial-outage', message, ops: witnessOf(failed), detail };
  return { isProven: isOverdue && !isSlowStart, isSlowStart, anomaly };
}

function resultOf(outages: readonly Outage[]): CheckResult {
  const anomalies = outages.filter(({ isProven }) => isProven).map(({ anomaly }) => anomaly);
  const result = { checker: NAME, anomalies, stats: { outages: outages.length } };
  if (anomalies.length > 0) return { ...result, valid: false, summary: anomalies[0]!.message };
  if (outages.length === 0)
    return { ...result, valid: true, summary: 'no part of the system fails at the end' };
  const summary = `${outages[0]!.anomaly.message}; the run ended too soon to prove an outage`;
  const stats = { ...result.stats, ...(outages.some((each) => each.isSlowStart) && { isSlowStart: true }) };
  return { ...result, valid: 'unknown', summary, stats };
}

/**
 * Checks goodput under overload: most of the work that a system does must be for clients that are still
 * waiting (see the collapsing throughput curve in Mogul and Ramakrishnan, "Eliminating receive livelock in an
 * interrupt-driven kernel", 1997). The operation `query` takes {priority, …} and returns {life, served}: the
 * number of requests served in this incarnation of the server, including this one. Work whose response
 * reached no client in time is wasted. Load shedding must reject low-priority requests first (0 is the
 * highest priority).
 *
 * A request or response held up by a paused node or a partition is late regardless of load, and its arrival
 * time is unknown, so clients that gave up during such a fault do not count against the system. Nor do
 * those that were caught by the onset of a slow disk: until a request has timed out, nothing reveals it.
 */

import {
  type Anomaly,
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type FaultKind,
  type History,
  isFaultOfKind,
  NONE,
  NS_PER_MS,
  type Plot,
  TRAITS,
  withExamined,
} from '../src/index.ts';
import { clientFs, eachClientOp } from './lib/client-ops.ts';
import { describeOp } from './lib/describe-op.ts';
import { meetsOnset, overlapsFault, type Span, spanOf } from './lib/fault-overlap.ts';
import {
  formatValue,
  malformed,
  nothingExamined,
  unknownResult,
  withSkippedResponses,
} from './lib/findings.ts';
import { inWords, outOfRange } from './lib/mismatch.ts';
import { optional, POSITIVE, parseOptions } from './lib/options.ts';
import { PerSecond } from './lib/per-second.ts';
import { countStalled } from './lib/stalled-queries.ts';
import { counted } from './lib/wording.ts';

const NAME = 'goodput';

const ANOMALY_TRAITS: AnomalyTable = {
  'work-in-vain': TRAITS.inconsistent,
  'turned-away-without-need': TRAITS.inconsistent,
  'urgent-turned-away': TRAITS.inconsistent,
};

const QUERY = 'query';
const WASTED_RATIO = 0.1;
/** Fewer wasted requests than this prove nothing. */
const WASTED_MIN = 100;
const SHED_MIN = 100;
/** Faults that delay or drop messages. */
const HOLDING_UP: readonly FaultKind[] = ['pause', 'partition', 'packet'];
const OPS_SHOWN_MAX = 8;
/** Margin by which the highest priority's rejection rate may exceed the lowest priority's by chance. */
const CHANCE_RATIO = 0.1;

/** Options of `goodput`. */
export interface GoodputOptions {
  /** Fraction of work that may be wasted. */
  readonly vainRatio?: number;
}

export function goodput(options: GoodputOptions = {}): Checker {
  const { vainRatio = WASTED_RATIO } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['work-in-vain', 'turned-away-without-need', 'urgent-turned-away'],
    measuresSpeed: true,
    ...configurable(goodput, options),
    check: (history, context) => check(history, context, vainRatio),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'under overload, the system avoids work for timed-out clients and sheds the lowest priority first',
  anomalies: {
    'work-in-vain': 'The system did too much work for clients that had timed out.',
    'turned-away-without-need': 'A request was shed although there was no other load.',
    'urgent-turned-away': 'High-priority requests were shed more often than others.',
  },
  create(options) {
    return goodput(parseOptions(NAME, options, { vainRatio: optional(POSITIVE, WASTED_RATIO) }));
  },
  suggest: (history) => {
    const fs = clientFs(history);
    return fs.size === 1 && fs.has(QUERY) ? {} : undefined;
  },
};
export default plugin;

/** Outcomes of the requests of one priority. */
interface Class {
  asked: number;
  shed: number;
}

class Tally {
  /** By server incarnation: a lower bound on the requests served. */
  readonly served = new Map<number, number>();
  readonly classes = new Map<number, Class>();
  /** Requests rejected although there was no other load. */
  readonly needless: number[] = [];
  answered = 0;
  heldUp = 0;
  /** The timed-out requests that no fault explains. */
  readonly timeouts: Span[] = [];
  malformedResponse: string | undefined;
  /** The two responses between which the most work was wasted. */
  widest = { gap: 0, ops: [] as number[] };
  #last = NONE;
  /** Time of the last response. */
  #seenNs = 0;
  readonly #history: History;
  readonly #rates: Readonly<Record<'asked' | 'done' | 'answered', PerSecond>>;

  constructor(history: History) {
    this.#history = history;
    this.#rates = {
      asked: new PerSecond(history),
      done: new PerSecond(history),
      answered: new PerSecond(history),
    };
  }

  /** Returns an error message if the operation cannot be checked. */
  add(index: number, completion: number, outcome: 'ok' | 'fail' | 'info'): string | undefined {
    const history = this.#history;
    const of = { index, f: history.fAt(index) };
    if (of.f !== QUERY) return malformed(of, `is not a ${QUERY}`);
    const { priority } = fieldsOf(history.valueAt(index));
    if (priority === undefined)
      return malformed(of, `has no priority: ${formatValue(history.valueAt(index))}`);
    const known = this.classes.get(priority) ?? { asked: 0, shed: 0 };
    this.classes.set(priority, known);
    known.asked++;
    this.#rates.asked.add(history.timeNsAt(index), 1);
    if (outcome === 'fail') known.shed++;
    if (outcome === 'fail' && isAlone(history.valueAt(index))) this.needless.push(index);
    if (outcome === 'ok') this.#addResponse(of, completion);
    return undefined;
  }

  #addResponse(of: { index: number; f: string }, completion: number): void {
    // Even a malformed response shows that its client was still waiting.
    this.answered++;
    const value = this.#history.valueAt(completion);
    const { life, served } = fieldsOf(value);
    if (life === undefined || served === undefined) {
      this.malformedResponse ??= malformed(of, `returned ${formatValue(value)}, not {life, served}`);
      return;
    }
    const before = this.served.get(life) ?? 0;
    const timeNs = this.#history.timeNsAt(completion);
    this.served.set(life, Math.max(before, served));
    if (served - before > this.widest.gap)
      this.widest = { gap: served - before, ops: [this.#last, of.index].filter((index) => index !== NONE) };
    this.#last = of.index;
    this.#rates.answered.add(timeNs, 1);
    // When the other requests were served was not observed, so spread them over the interval.
    this.#rates.done.spread({ fromNs: this.#seenNs, toNs: timeNs }, Math.max(0, served - before));
    this.#seenNs = timeNs;
  }

  get done(): number {
    return [...this.served.values()].reduce((sum, served) => sum + served, 0);
  }

  get wasted(): number {
    return this.done - this.answered - this.heldUp;
  }

  /** The timeouts after the last response. Only a later response could show whether they were served. */
  get unobserved(): number {
    return this.timeouts.filter(({ fromMs }) => fromMs * NS_PER_MS > this.#seenNs).length;
  }

  plot(): Plot {
    const { asked, done, answered } = this.#rates;
    return {
      title: 'Goodput, throughput and offered load per second',
      unit: '/s',
      lines: [answered.line('goodput'), done.line('throughput'), asked.line('offered load')],
    };
  }
}

function isAlone(value: unknown): boolean {
  return typeof value === 'object' && value !== null && (value as { alone?: unknown }).alone === true;
}

function fieldsOf(value: unknown): Readonly<Record<'priority' | 'life' | 'served', number | undefined>> {
  const fields = (typeof value === 'object' && value !== null ? value : {}) as Record<string, unknown>;
  const numberOf = (name: string) =>
    typeof fields[name] === 'number' && Number.isFinite(fields[name]) ? fields[name] : undefined;
  return { priority: numberOf('priority'), life: numberOf('life'), served: numberOf('served') };
}

function check(history: History, { faults, mayBeOverloaded }: CheckContext, vainRatio: number): CheckResult {
  const tally = new Tally(history);
  let inputError: string | undefined;
  const holding = faults.filter((fault) => isFaultOfKind(fault, ...HOLDING_UP));
  const slowing = faults.filter((fault) => isFaultOfKind(fault, 'disk-slow'));
  eachClientOp(history, (op) => {
    inputError ??= tally.add(op.index, op.completion, op.outcome);
    if (op.outcome !== 'info') return;
    const span = spanOf(history, op);
    if (
      holding.some((fault) => overlapsFault(fault, span, 0)) ||
      slowing.some((fault) => meetsOnset(fault, span))
    )
      tally.heldUp++;
    else tally.timeouts.push(span);
  });
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  if (tally.answered === 0)
    return nothingExamined(NAME, 'queries', 'no query succeeded, so there is nothing to check');
  const stalled = mayBeOverloaded ? countStalled(history, tally.timeouts) : 0;
  const anomalies = [
    ...(wastesTooMuch(tally, vainRatio, stalled) ? [wastedWork(tally, vainRatio)] : []),
    ...turnedAway(history, tally),
    ...urgentTurnedAway(tally),
  ];
  const result = withExamined(resultOf(tally, anomalies), { count: tally.answered, unit: 'queries' });
  const doubt = anomalies.length === 0 ? doubtOf(tally, vainRatio, stalled) : undefined;
  return withSkippedResponses(
    doubt === undefined ? result : { ...result, valid: 'unknown', summary: doubt },
    tally.malformedResponse,
  );
}

function resultOf(tally: Tally, anomalies: Anomaly[]): CheckResult {
  const { done, answered } = tally;
  const shed = [...tally.classes.values()].reduce((sum, each) => sum + each.shed, 0);
  const stats = {
    done,
    answered,
    shed,
    heldUp: tally.heldUp,
    vainRatio: Math.round((1000 * Math.max(0, done - answered)) / Math.max(1, done)) / 1000,
  };
  const summary =
    anomalies[0]?.message ??
    `${answered} of the ${done} executed queries had a waiting client; ${counted(shed, 'other')} shed`;
  return {
    checker: NAME,
    valid: anomalies.length === 0,
    summary,
    anomalies,
    stats,
    plots: [tally.plot()],
  };
}

/** `excused` is the number of wasted requests that do not count against the system. */
function wastesTooMuch(
  { done, wasted }: Pick<Tally, 'done' | 'wasted'>,
  vainRatio: number,
  excused: number,
): boolean {
  return wasted - excused >= WASTED_MIN && wasted - excused > vainRatio * done;
}

/** Why the absence of an anomaly does not prove that the system wasted little work. */
function doubtOf(tally: Tally, vainRatio: number, stalled: number): string | undefined {
  if (wastesTooMuch(tally, vainRatio, 0)) return stallText(tally, vainRatio, stalled);
  const { done, wasted, unobserved } = tally;
  if (!wastesTooMuch({ done: done + unobserved, wasted: wasted + unobserved }, vainRatio, 0))
    return undefined;
  return (
    `${counted(unobserved, 'client')} timed out after the last successful query, so the wasted work ` +
    'could not be counted; the system may have queued these queries instead of rejecting them'
  );
}

function stallText(tally: Tally, vainRatio: number, stalled: number): string {
  return (
    `${wastedWork(tally, vainRatio).message}; but ${counted(stalled, 'client')} timed out while even ` +
    "rejections or the clients' own timers were late; if the machine is busy, lower --rate and --concurrency"
  );
}

function wastedWork({ done, answered, wasted, widest }: Tally, vainRatio: number): Anomaly {
  const message =
    `the system executed ${done} queries, ${wasted} of them after the client had timed out: ` +
    `${Math.round((100 * wasted) / done)} % of its work was wasted`;
  const mismatch = outOfRange(
    `the queries executed after their client had timed out, of ${done} in all`,
    { max: Math.max(WASTED_MIN - 1, Math.floor(vainRatio * done)) },
    wasted,
  );
  return { type: 'work-in-vain', message, mismatch, ops: widest.ops, detail: { done, answered } };
}

function turnedAway(history: History, { needless }: Tally): Anomaly[] {
  if (needless.length === 0) return [];
  const message =
    `${describeOp(history, needless[0]!)} was shed although there was no other load` +
    `${needless.length === 1 ? '' : `, and ${counted(needless.length - 1, 'other')} like it`}`;
  const mismatch = inWords(
    `the result of ${describeOp(history, needless[0]!)}`,
    'served, as there was no other load',
    'shed',
  );
  return [{ type: 'turned-away-without-need', message, mismatch, ops: needless.slice(0, OPS_SHOWN_MAX) }];
}

function urgentTurnedAway({ classes }: Tally): Anomaly[] {
  const order = [...classes.keys()].sort((a, b) => a - b);
  const [first, last] = [classes.get(order[0]!)!, classes.get(order.at(-1)!)!];
  const ratioOf = ({ shed, asked }: Class) => shed / asked;
  if (order.length < 2 || first.shed < SHED_MIN || ratioOf(first) <= ratioOf(last) + CHANCE_RATIO) return [];
  const percent = (of: Class) => `${Math.round(100 * ratioOf(of))} %`;
  const message = `${percent(first)} of the highest-priority queries were shed, and ${percent(last)} of the lowest-priority ones`;
  const mismatch = inWords(
    'the share of the highest-priority queries that were shed',
    `no more than the ${percent(last)} of the lowest priority`,
    percent(first),
  );
  return [{ type: 'urgent-turned-away', message, mismatch, ops: [], detail: Object.fromEntries(classes) }];
}

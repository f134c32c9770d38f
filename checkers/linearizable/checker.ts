/** The checker without its plug-in. Real nodes of `lab` run it, and cannot load the parser of options. */
import {
  type Anomaly,
  BadInputError,
  type CheckContext,
  type Checker,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  withExamined,
} from '../../src/index.ts';
import { modelByName } from '../lib/models/by-name.ts';
import type { Model } from '../lib/models/model.ts';
import { counted } from '../lib/wording.ts';
import type { Call } from './calls.ts';
import { checkAll, failingParts, type PartState, SEARCH, statesOf } from './check-parts.ts';
import { explain } from './explain.ts';
import { mismatchOf } from './mismatch.ts';
import { callsByKey, type KeyCalls, type PartitionOptions } from './parts.ts';
import { excerptWitness } from './ranges/witness.ts';
import { registerVariant } from './register-variants.ts';
import { Semantics } from './semantics.ts';
import { bySimplicity, hasShape, withoutFailures } from './simplest.ts';
import { witnessOf } from './witness.ts';

export const NAME = 'linearizable';
/** Further failing keys are counted but not explained. */
const EXPLAINED_MAX = 8;

export interface LinearizableOptions {
  /** A model, or the name of one. */
  readonly model: Model | string;
  /** Treat informative failures, such as a cas that found another value, as observations. */
  readonly failObserves?: boolean;
  /** Whether a null read observed the initial state (`initial`, the default) or carries no information. */
  readonly nilReads?: NilReads;
  /** The initial state; defaults to the model's. */
  readonly init?: unknown;
  /** For registers: each may start with any value, as in a store that was not emptied before the test. */
  readonly anyInit?: boolean;
  /** For registers: a number equals its text, as in a store that returns "5" for 5. */
  readonly numbersAsText?: boolean;
  /** If false, always use the search, even where a polynomial procedure applies. */
  readonly fast?: boolean;
}

type NilReads = 'initial' | 'unknown';

/** Throws `BadInputError` for an unknown model or an invalid initial state. */
export function linearizable(options: LinearizableOptions): Checker {
  const named = typeof options.model === 'string' ? modelByName(options.model) : options.model;
  const model = registerVariant(
    options.init === undefined ? named : startingAt(named, options.init),
    options,
  );
  const partition = {
    failObserves: options.failObserves ?? false,
    nilIsUnknown: options.nilReads === 'unknown',
  };
  const { fast = true } = options;
  return {
    name: NAME,
    anomalyTraits: { nonlinearizable: { symptom: 'nonlinearizable', severity: 'inconsistency' } },
    curableByWaiting: [],
    ...configurable(linearizable, options),
    check: (history, context) => check({ history, context, model, partition, fast }),
  };
}

function startingAt(model: Model, init: unknown): Model {
  const other = model.startingAt ? model.startingAt(init) : model.part ? undefined : { ...model, init };
  if (other !== undefined) return other;
  const sentence = `the model ${model.name} cannot start with the state ${JSON.stringify(init)}`;
  throw new BadInputError('bad-argument', `option "init" of checker ${NAME}: ${sentence}`);
}

interface CheckInput {
  readonly history: History;
  readonly context: CheckContext;
  readonly model: Model;
  readonly partition: PartitionOptions;
  readonly fast: boolean;
}

function check({ history, context, model, partition, fast }: CheckInput): CheckResult {
  if (context.realtime === false) {
    return unknown('the history has no real-time order across processes, so every interleaving is allowed');
  }
  const keys = callsByKey(history, new Semantics(model), partition);
  if ('unknownAt' in keys) return unknown(unknownOperation(history, model, keys.unknownAt));
  const parts = keys.flatMap((whole) => statesOf(whole, fast));
  const steps = checkAll(parts, { stepsMax: context.stepsMax, fast });
  const failing = failingParts(parts);
  failing.sort((a, b) => a.last!.ret - b.last!.ret);
  let stepsLeft = context.stepsMax;
  const anomalies = failing.slice(0, EXPLAINED_MAX).map((state, i): Anomaly => {
    const { part, procedure, culprits, last, excerpt } = state;
    if (excerpt !== undefined) {
      const found = excerptWitness(state.projection!, excerpt, stepsLeft);
      stepsLeft -= found.witness.steps;
      state.blamedKeys = found.part.names!.size;
      const mismatch = mismatchOf(history, found.part, found.witness.last.call);
      return { ...explain({ history, model, part: found.part, witness: found.witness }), mismatch };
    }
    const { semantics } = part;
    // Later parts get less, but a hard part must leave some for them.
    const workMax = context.stepsMax / (i + 1);
    const options = { semantics, calls: culprits, last: last!, stepsMax: stepsLeft, workMax };
    const witness = witnessOf({ ...options, fast: procedure !== SEARCH });
    stepsLeft -= witness.steps;
    const anomaly = explain({ history, model, part, witness });
    // A simpler witness leaves out the failed operations, but they too limit what was possible.
    const withMismatch = (chosen: Anomaly, { call }: Call): Anomaly => ({
      ...chosen,
      mismatch: mismatchOf(history, part, call),
    });
    if (hasShape(anomaly)) return withMismatch(anomaly, witness.last);
    const other = withoutFailures(history, part, stepsLeft);
    stepsLeft -= other.steps;
    const simpler = other.found && explain({ history, model, ...other.found });
    return simpler !== undefined && bySimplicity(simpler, anomaly) < 0
      ? withMismatch(simpler, other.found!.witness.last)
      : withMismatch(anomaly, witness.last);
  });
  const result: CheckResult = {
    ...verdictOf({ keys, parts, steps }),
    anomalies: anomalies.sort(bySimplicity),
  };
  return withExamined(result, examinedObservations(keys));
}

function examinedObservations(keys: readonly KeyCalls[]): Examined {
  const working = keys.filter(({ oks }) => oks > 0);
  const why = working.length === 0 ? 'no operation succeeded' : 'no operation observed the state';
  return {
    count: working.reduce((sum, { observations }) => sum + observations, 0),
    unit: 'observations',
    ifNone: `${why}, so there is nothing to check`,
  };
}

function unknown(summary: string): CheckResult {
  return { checker: NAME, valid: 'unknown', summary, anomalies: [] };
}

function unknownOperation(history: History, model: Model, index: number): string {
  const value = JSON.stringify(history.valueAt(index)) ?? 'nothing';
  const f = history.fAt(index);
  const known = model.operations?.find((each) => each.f === f);
  const form =
    known === undefined ? '' : ` (expected argument: ${known.takes}; expected result: ${known.gives})`;
  return `the model ${model.name} does not support operation ${index}: ${f} of ${value}${form}`;
}

interface Checked {
  readonly keys: readonly KeyCalls[];
  readonly parts: readonly PartState[];
  readonly steps: number;
}

function verdictOf({ keys, parts, steps }: Checked): Omit<CheckResult, 'anomalies'> {
  // A key whose operations all failed may have no part.
  const total = keyCount(parts) + keys.length - new Set(parts.map(({ whole }) => whole)).size;
  const violations = failingParts(parts);
  const operations = keys.reduce((sum, key) => sum + key.operations, 0);
  const failing = keyCount(violations, ({ blamedKeys }) => blamedKeys);
  const open = keyCount(parts.filter(({ outcome }) => outcome === 'unknown'));
  const stats = {
    keys: total,
    parts: parts.length,
    operations,
    failingKeys: failing,
    ...(violations.length < failing && { anomalyCounts: { nonlinearizable: violations.length } }),
    unknownKeys: open,
    procedures: proceduresOf(parts),
    steps,
  };
  const all = `${counted(total, 'key')} with ${counted(operations, 'operation')}`;
  if (failing > 0) {
    const summary = `${failing} of ${all} ${failing === 1 ? 'is' : 'are'} not linearizable`;
    return { checker: NAME, valid: false, summary, stats };
  }
  if (open === 0) {
    const summary = `${all} ${total === 1 ? 'is' : 'are'} linearizable`;
    return { checker: NAME, valid: true, summary, stats };
  }
  const summary = `no violation found, but the search ran out of ${openText(parts)} of ${all}`;
  return { checker: NAME, valid: 'unknown', summary, stats };
}

/** The number of keys in these parts: the model's own keys if it has any, otherwise those of the history. */
function keyCount(parts: readonly PartState[], narrowed?: (state: PartState) => number | undefined): number {
  const counts = new Map<KeyCalls, number>();
  for (const state of parts) {
    const { whole, part } = state;
    const own = whole.semantics.model.partsAreKeys ? (narrowed?.(state) ?? part.names?.size ?? 0) : 0;
    counts.set(whole, (counts.get(whole) ?? 0) + own);
  }
  return [...counts.values()].reduce((sum, count) => sum + Math.max(1, count), 0);
}

/** Number of parts decided by each procedure. */
function proceduresOf(parts: readonly PartState[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { procedure } of parts) counts[procedure] = (counts[procedure] ?? 0) + 1;
  return counts;
}

/** `steps on 2 parts, of which it explained 84 % at least (key 7),` */
function openText(parts: readonly PartState[]): string {
  const open = parts.filter(({ outcome }) => outcome === 'unknown');
  const worst = open.reduce((least, part) => (part.reachedRatio < least.reachedRatio ? part : least));
  const spent = new Set(open.map((part) => part.spent ?? 'steps'));
  const key = worst.whole.key === undefined ? '' : ` (key ${worst.whole.key})`;
  const explained = `${Math.floor(100 * worst.reachedRatio)} %`;
  return `${[...spent].join(' and ')} on ${counted(open.length, 'part')}, of which it explained ${explained} at least${key},`;
}

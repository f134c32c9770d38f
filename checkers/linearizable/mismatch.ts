/**
 * The states that an impossible call could have found. Each candidate is tried in the place of the state that
 * the call needs, in the history up to its response. The state after the witness's order would not do,
 * because other orders may allow other states.
 */
import type { History, Mismatch, MismatchSide } from '../../src/index.ts';
import { sameValue } from '../lib/canonical.ts';
import { describeOp } from '../lib/describe-op.ts';
import { forKey, resultSubject, textSide, valueSide } from '../lib/mismatch.ts';
import { formatValue } from '../lib/models/model.ts';
import type { Call } from './calls.ts';
import { search } from './engine.ts';
import { checkFast } from './fast/index.ts';
import type { Part } from './parts.ts';
import { problemOf } from './problem.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';
import { prefixOf } from './witness.ts';

/** The budget of all trials for one anomaly. The verdict does not depend on them. */
const STEPS_MAX = 200_000;
const STATES_MAX = 32;
/** The picture has room for this many updates beside the witness. */
const SOURCES_MAX = 3;

/** `op` is the invocation of the call that cannot be linearized. */
export function mismatchOf(history: History, part: Part, op: number): Mismatch {
  const { semantics } = part;
  const last = part.calls.find(({ call }) => call === op)!;
  const [needs, denies] = [semantics.needsOf(last.cls), semantics.deniesOf(last.cls)];
  const operation = semantics.opOf(last.cls);
  const subject = resultSubject(history, op);
  // The operations of other parts may rule out a state that this part allows.
  if (part.names !== undefined || (needs === ILLEGAL && denies === ILLEGAL)) {
    const isEcho = operation.outcome !== 'ok' || sameValue(operation.output ?? null, operation.value ?? null);
    return {
      subject,
      expected: textSide('a result that some order of the operations allows'),
      observed: isEcho ? textSide(semantics.model.describe(operation).did) : valueSide(operation.output),
    };
  }
  const isRead =
    needs !== ILLEGAL && semantics.isPure(last.cls) && sameValue(semantics.valueOf(needs), operation.output);
  const prefix = prefixOf({ semantics, calls: part.calls, last });
  const allowed = allowedStates(semantics, prefix, last);
  const weaker = textSide(
    needs === ILLEGAL
      ? 'a state that some order of the operations allows'
      : `not ${semantics.stateText(needs)}`,
  );
  return {
    subject: isRead ? subject : `the state that ${describeOp(history, op)} found${forKey(part.key)}`,
    expected: allowed === undefined ? weaker : statesSide(semantics, allowed),
    observed:
      needs === ILLEGAL ? textSide(`not ${semantics.stateText(denies)}`) : statesSide(semantics, [needs]),
    ...(allowed && sourcesOf(semantics, lastUpdates(semantics, prefix, last), allowed)),
  };
}

/** The witness omits the updates that its proof does not need, so it may lack those that set these states. */
function sourcesOf(
  semantics: Semantics,
  updates: readonly Call[],
  states: readonly number[],
): Pick<Mismatch, 'reason' | 'ops'> {
  const sources = states.flatMap(
    (state) => updates.findLast(({ cls }) => semantics.setsOf(cls) === state) ?? [],
  );
  if (sources.length === 0) return {};
  const named = sources.slice(0, SOURCES_MAX);
  const clauses = [
    ...(sources.length < states.length
      ? [`${semantics.stateText(semantics.init)} is the initial state`]
      : []),
    ...named.map(({ cls, call }) => `op ${call} sets ${semantics.stateText(semantics.setsOf(cls))}`),
    ...(sources.length > named.length ? ['further updates set the others'] : []),
  ];
  const order = states.length > 1 ? '; any of these may be the latest' : '';
  return { reason: clauses.join(', ') + order, ops: named.map(({ call }) => call) };
}

/** Some models describe their states in words, such as `held by process 3`. */
function statesSide(semantics: Semantics, states: readonly number[]): MismatchSide {
  const values = states.map((state) => semantics.valueOf(state));
  const texts = states.map((state) => semantics.stateText(state));
  if (texts.some((text, i) => text !== formatValue(values[i]))) return textSide(texts.join(' or '));
  if (values.length === 1) return valueSide(values[0]);
  const isSmall = values.every((value) => valueSide(value).kind === 'value');
  return isSmall ? { kind: 'one-of', values } : textSide(`one of ${values.length} other values`);
}

/** Undefined if the states are unknown, or if an earlier response is impossible too, so that none helps. */
function allowedStates(semantics: Semantics, prefix: readonly Call[], last: Call): number[] | undefined {
  // The fast procedures of collections take the meaning of a call from its operation, which a trial keeps.
  if (semantics.model.collection !== undefined || !prefix.every(({ cls }) => semantics.hasEffect(cls)))
    return undefined;
  const candidates = candidateStates(semantics, prefix, last);
  let stepsLeft = STEPS_MAX - candidates.length * prefix.length;
  const allowed: number[] = [];
  for (const state of candidates) {
    if (stepsLeft <= 0) return undefined;
    const cls = semantics.classNeeding(last.cls, state);
    const trial = prefix.map((call) => (call === last ? { ...last, cls } : call));
    let isLegal = checkFast(semantics, trial)?.legal;
    if (isLegal === undefined) {
      const { outcome, steps } = search(problemOf(semantics, trial), { stepsMax: stepsLeft });
      if (outcome === 'unknown') return undefined;
      stepsLeft -= steps;
      isLegal = outcome === 'legal';
    }
    if (isLegal) allowed.push(state);
  }
  const isExplained = allowed.some((state) => semantics.step(state, last.cls) !== ILLEGAL);
  return allowed.length === 0 || allowed.length > STATES_MAX || isExplained ? undefined : allowed;
}

function candidateStates(semantics: Semantics, prefix: readonly Call[], last: Call): number[] {
  const updates = lastUpdates(semantics, prefix, last);
  const initial = updates.some(({ ret }) => ret < last.call) ? [] : [semantics.init];
  return [...new Set([...initial, ...updates.map(({ cls }) => semantics.setsOf(cls))])];
}

/** The updates that no other update must have overwritten before the last call began. */
function lastUpdates(semantics: Semantics, prefix: readonly Call[], last: Call): Call[] {
  const updates = prefix.filter((call) => call !== last && semantics.setsOf(call.cls) !== ILLEGAL);
  const latest = updates.findLast(({ ret }) => ret < last.call);
  return updates.filter(({ ret }) => ret > (latest?.call ?? -1));
}

/**
 * Runs a nemesis generator against cluster views that the test chooses, with the real context and generator
 * rules but no cluster.
 */
import type { NodeView } from '../../src/core/context.ts';
import { afterEvent, nextOp } from '../../src/core/generators/ask.ts';
import { RunState, ThreadView } from '../../src/core/interpreter/thread-view.ts';
import {
  type Context,
  type GeneratorEvent,
  type GeneratorLike,
  History,
  type Invocation,
  NEMESIS_THREAD,
  type NewOp,
  type PlannedOp,
} from '../../src/index.ts';

export interface DrawOptions {
  readonly seed: number;
  readonly count: number;
  /** The state of the nodes at the nth operation. */
  readonly view: (n: number) => readonly NodeView[];
}

export interface Draws {
  /** In order; fewer than `count` if the generator was exhausted. */
  readonly ops: readonly Invocation[];
  /** The generator that follows the last operation. */
  readonly rest: GeneratorLike;
}

/** The number of consecutive empty polls after which the generator counts as stuck. */
const ASKINGS_MAX = 1000;
const STEP_NS = 1e9;

/** Up to `count` operations of a nemesis generator, each completed before the next is requested. */
export function draw(generator: GeneratorLike, { seed, count, view }: DrawOptions): Draws {
  const ops: Invocation[] = [];
  const cluster = {
    get view() {
      return { nodes: view(ops.length) };
    },
  };
  const state = new RunState({ concurrency: 1, seed, cluster });
  const context = new ThreadView(state).only((thread) => thread === NEMESIS_THREAD);
  let rest = generator;
  while (ops.length < count) {
    const answer = pollGenerator(rest, state, context);
    if (answer === null) return { ops, rest: null };
    const [op, next] = answer;
    state.opCount++;
    rest = next;
    if (op.type === 'sleep') continue;
    ops.push(op);
    for (const type of ['invoke', 'info'] as const) rest = afterEvent(rest, context, eventOf(op, type));
  }
  return { ops, rest };
}

/** Polls as the interpreter does: a future operation is requested again at its time. */
function pollGenerator(generator: GeneratorLike, state: RunState, context: Context) {
  for (let i = 0; i < ASKINGS_MAX; i++) {
    state.begin(state.timeNs);
    const answer = nextOp(generator, context);
    if (answer === null) return null;
    if (typeof answer === 'object' && answer[0].timeNs <= state.timeNs) return answer;
    if (answer === 'pending') state.timeNs += STEP_NS;
    else state.timeNs = typeof answer === 'number' ? answer : answer[0].timeNs;
  }
  throw new Error(`no operation in ${ASKINGS_MAX} askings`);
}

function eventOf({ f, value, timeNs }: PlannedOp, type: 'invoke' | 'info'): GeneratorEvent {
  return { op: { index: 0, type, process: 'nemesis', f, value, timeNs }, thread: NEMESIS_THREAD };
}

/** A history of these nemesis operations, each with evidence that it took effect. */
export function historyOf(ops: readonly Invocation[]): History {
  const events = ops.flatMap(({ f, value }, i): NewOp[] => {
    const op = { process: 'nemesis' as const, f, timeNs: i };
    const done = { ...(value as object), effect: { count: 1, evidence: {} } };
    return [
      { ...op, type: 'invoke', value },
      { ...op, type: 'info', value: done },
    ];
  });
  return History.of(events);
}

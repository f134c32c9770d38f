/**
 * The generator behind deploys: it stops some nodes, starts them again, and waits until they are ready before
 * it stops the next. Each step is a fault of its own, so other faults fall between the steps, and shrinking
 * can remove any of them.
 */
import type { Cluster, StopOptions } from '../cluster.ts';
import type { Context } from '../context.ts';
import type { Asked, Generator, GeneratorEvent, GeneratorLike } from '../generator.ts';
import { nextOp } from '../generators/ask.ts';
import type { Invocation } from '../history/op.ts';
import { NS_PER_MS } from '../time.ts';
import type { FaultValue, Nemesis, NemesisOptions } from './nemesis.ts';
import type { FaultParameter, FaultParameters } from './parameters.ts';

const READY_POLL_NS = 50 * NS_PER_MS;
const HOUR_MS = 3_600_000;

/** The parameters of every nemesis that stops nodes gracefully. */
export const ROLLOUT_PARAMETERS: Readonly<Record<string, FaultParameter>> = {
  graceMs: {
    doc: 'the time from the signal to SIGKILL; by default 10 s, or stop_grace_period on Compose',
    unit: 'ms',
    alias: 'grace',
    min: 0,
    max: HOUR_MS,
  },
  signal: {
    doc: 'the signal that asks a node to stop; by default SIGTERM, or stop_signal on Compose',
    unit: 'text',
    choices: ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR2'],
  },
  holdMs: {
    doc: 'the time from one node being ready to the stop of the next; by default random',
    unit: 'ms',
    alias: 'hold',
    min: 0,
    max: HOUR_MS,
  },
};

export interface Rollout extends NemesisOptions {
  /** The operation that starts the nodes of a step again. */
  readonly end: string;
  /** The operations that stop nodes, one per step of the next rollout. None ends the generator. */
  plan(context: Context): readonly Invocation[];
}

interface Progress {
  readonly dueNs: number;
  /** The remaining steps of the current rollout. */
  readonly steps: readonly Invocation[];
  /** The nodes of the latest step. */
  readonly nodes: readonly string[];
  readonly phase: 'stopped' | 'starting' | 'started';
}

class RolloutGenerator implements Generator {
  readonly #config: Rollout;
  readonly #progress: Progress;

  constructor(config: Rollout, progress: Progress) {
    this.#config = config;
    this.#progress = progress;
  }

  op(context: Context): Asked {
    const { dueNs, nodes, phase } = this.#progress;
    if (phase === 'stopped')
      return this.#step({ f: this.#config.end, value: { nodes } }, { phase: 'starting' }, context);
    if (context.timeNs < dueNs) return dueNs;
    // As in Kubernetes, a node that never gets ready stalls the rollout.
    if (context.cluster.nodes.some(({ id, isStarting }) => isStarting && nodes.includes(id)))
      return (Math.floor(context.timeNs / READY_POLL_NS) + 1) * READY_POLL_NS;
    const [first, ...rest] = this.#nextSteps(context);
    if (first === undefined) return null;
    const stopped = (first.value as FaultValue).nodes;
    return this.#step(first, { steps: rest, nodes: stopped, phase: 'stopped' }, context);
  }

  /** A stop and a start may take long, so the time until the next step counts from their end. */
  update({ random, timeNs }: Context, { op }: GeneratorEvent): Generator {
    const { end, intervalMs, parameters } = this.#config;
    const { phase, steps } = this.#progress;
    if (phase !== 'starting' || op.process !== 'nemesis' || op.f !== end || op.type === 'invoke') return this;
    const holdMs = parameters?.holdMs as number | undefined;
    const waitMs =
      steps.length > 0
        ? (holdMs ?? (random.unit() * intervalMs) / 4)
        : Math.max(holdMs ?? 0, 2 * random.unit() * intervalMs);
    return this.#with({ phase: 'started', dueNs: timeNs + Math.round(waitMs * NS_PER_MS) });
  }

  /** Passes over nodes that another fault has stopped: starting them would heal that fault. */
  #nextSteps(context: Context): readonly Invocation[] {
    const up = context.cluster.nodes.filter(({ state }) => state === 'up').map(({ id }) => id);
    const fromFirstUp = (steps: readonly Invocation[]): readonly Invocation[] | undefined => {
      const index = steps.findIndex(({ value }) => (value as FaultValue).nodes.some((id) => up.includes(id)));
      return index === -1 ? undefined : steps.slice(index);
    };
    const remaining = fromFirstUp(this.#progress.steps);
    if (remaining !== undefined) return remaining;
    const planned = this.#config.plan(context);
    return fromFirstUp(planned) ?? planned.slice(0, 1);
  }

  #step(op: Invocation, changes: Partial<Progress>, context: Context): Asked {
    const step = nextOp(op, context);
    return typeof step !== 'object' || step === null ? step : [step[0], this.#with(changes)];
  }

  #with(changes: Partial<Progress>): Generator {
    return new RolloutGenerator(this.#config, { ...this.#progress, ...changes });
  }
}

/** One rollout after another, about `intervalMs` apart. */
export function rollouts(config: Rollout): GeneratorLike {
  const dueNs = Math.round(config.intervalMs * NS_PER_MS);
  return new RolloutGenerator(config, { dueNs, steps: [], nodes: [], phase: 'started' });
}

/** An operation that stops these nodes, with the user's signal and grace period. */
export function stopOp(f: string, nodes: readonly string[], parameters: FaultParameters = {}): Invocation {
  const { graceMs, signal } = parameters;
  return { f, value: { nodes, ...(graceMs !== undefined && { graceMs }), ...(signal && { signal }) } };
}

/** Performs an operation of `stopOp`. */
export function invokeStop(
  op: Invocation,
  { faults }: Cluster,
  versionStep?: StopOptions['versionStep'],
): ReturnType<Nemesis['invoke']> {
  const { nodes, graceMs, signal } = op.value as FaultValue & StopOptions;
  return faults.deploys!.stop(nodes, { graceMs, signal, versionStep });
}

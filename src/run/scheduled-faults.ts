/**
 * Executes a schedule of faults. The nemesis itself picks the targets when a fault is due: its generator is
 * polled until it yields a fault of the requested kind. A schedule therefore specifies only what matters.
 */
import type { ClusterView, Context } from '../core/context.ts';
import type { ScheduledFault } from '../core/faults/fault-schedule.ts';
import { aimedLinks } from '../core/faults/links.ts';
import type { FaultValue, Nemesis, NemesisOptions } from '../core/faults/nemesis.ts';
import { eligibleNodes, VICTIMS } from '../core/faults/victims.ts';
import type { Asked, Generator, GeneratorEvent, GeneratorLike, PlannedOp } from '../core/generator.ts';
import { nextOp } from '../core/generators/ask.ts';
import { sleep } from '../core/generators/sleep.ts';
import type { Invocation } from '../core/history/op.ts';
import type { NodeId } from '../core/node.ts';
import { NS_PER_S } from '../core/time.ts';
import type { GivenParameters } from './resolve/fault-parameters.ts';

/** A nemesis that has not yielded the requested fault after this many operations never will. */
const POLLS_MAX = 1000;

interface Entry extends ScheduledFault {
  /** The entry's position in the schedule. */
  readonly index: number;
}

/** A fault to inject, or the operation that heals one. */
interface Due {
  readonly timeNs: number;
  readonly next: Entry | Invocation;
  /** The operation injects or heals one step of a rolling fault. */
  readonly isStep?: true;
  /** Of a heal whose fault is still being injected: how long that fault must then last. */
  readonly lastsNs?: number;
  /** Of a heal whose fault was late. It retains its position, so that later faults wait for it. */
  readonly postponedNs?: number;
}

/** The options of a nemesis in this run, with the parameters of one scheduled fault if they are given. */
export type OptionsOf = (nemesis: Nemesis, given?: GivenParameters) => NemesisOptions;

interface Injectors {
  readonly nemeses: readonly Nemesis[];
  readonly optionsOf: OptionsOf;
}

class ScheduledFaults implements Generator {
  readonly #injectors: Injectors;
  readonly #due: readonly Due[];

  constructor(injectors: Injectors, due: readonly Due[]) {
    this.#injectors = injectors;
    this.#due = due.toSorted((a, b) => a.timeNs - b.timeNs || rankOf(a) - rankOf(b));
  }

  op(context: Context): Asked {
    const [first, ...rest] = this.#due;
    if (first === undefined) return null;
    const dueNs = first.postponedNs ?? first.timeNs;
    if (dueNs > context.timeNs) return dueNs;
    const { next } = first;
    if ('f' in next) return this.#with(nextOp(next, context), rest);
    const nemesis = nemesisFor(next, this.#injectors.nemeses);
    const options = this.#injectors.optionsOf(nemesis, { ...next.settings, ...next.texts });
    const steps = stepsOf(next, nemesis, options, context);
    if (steps?.length === 0) return this.#skip(context);
    if (steps !== undefined) {
      const stepNs = (next.forS * NS_PER_S) / steps.length;
      const due = steps.flatMap((step, i) => {
        const timeNs = first.timeNs + Math.round(i * stepNs);
        const ops = [step, healOf(step, nemesis)];
        return ops.map((op): Due => ({ timeNs, next: tagged(op, next), isStep: true }));
      });
      return new ScheduledFaults(this.#injectors, [...due, ...rest]).op(context);
    }
    const begin = beginFault(next, nemesis, options, context);
    if (begin === null) return this.#skip(context);
    if (typeof begin !== 'object') return begin;
    const heal = tagged(healOf(begin[0], nemesis), next);
    const lastsNs = Math.round(next.forS * NS_PER_S);
    const due = { timeNs: first.timeNs + lastsNs, next: heal, lastsNs };
    const pending = nemesis.endsTogether ? withSharedHeal(rest, due) : [...rest, due];
    return this.#with([tagged(begin[0], next), null], pending);
  }

  /** A fault's duration counts from the end of its injection, which may be late and slow. */
  update(_: Context, { op }: GeneratorEvent): Generator {
    if (op.process !== 'nemesis' || op.type === 'invoke') return this;
    const due = this.#due.map(({ lastsNs, ...each }) =>
      lastsNs === undefined ? each : { ...each, postponedNs: op.timeNs + lastsNs },
    );
    return new ScheduledFaults(this.#injectors, due);
  }

  /** A generator advances only with an operation, so an empty sleep replaces the skipped first entry. */
  #skip(context: Context): Asked {
    return this.#with(nextOp(sleep(0), context), this.#due.slice(1));
  }

  #with(step: Asked, due: readonly Due[]): Asked {
    if (typeof step !== 'object' || step === null) return step;
    return [step[0], new ScheduledFaults(this.#injectors, due)];
  }
}

/**
 * A heal precedes a fault that is due at the same time, because it would otherwise end that fault too. The
 * heal of a rolling step stays behind its own injection.
 */
function rankOf({ next, isStep }: Due): number {
  return 'f' in next && !isStep ? 0 : 1;
}

/** One heal reports the effects of all faults that end with it, so it must name the nodes of them all. */
function withSharedHeal(pending: readonly Due[], heal: Due & { readonly next: Invocation }): Due[] {
  const { f, value } = heal.next;
  const same = pending.filter(({ timeNs, next }) => timeNs === heal.timeNs && 'f' in next && next.f === f);
  if (same.length === 0) return [...pending, heal];
  const nodes = [...same, heal].flatMap(({ next }) => ((next as Invocation).value as FaultValue).nodes);
  const next = { f, value: { ...(value as FaultValue), nodes: [...new Set(nodes)] } };
  return [...pending.filter((each) => !same.includes(each)), { ...heal, next }];
}

type FaultRequest = Pick<ScheduledFault, 'fault' | 'on' | 'settings'>;

/** The history records which entry an operation belongs to, so that a warning can name the entry's line. */
function tagged<T extends Invocation>(op: T, { index }: Entry): T {
  return { ...op, value: { ...(op.value as FaultValue), scheduleIndex: index } };
}

function healOf({ f, value }: Invocation, { faults }: Nemesis): Invocation {
  const { end, healSettings = [] } = faults.find(({ begin }) => begin === f)!;
  const passed = Object.entries(value as FaultValue).filter(([name]) => healSettings.includes(name));
  return { f: end, value: { nodes: (value as FaultValue).nodes, ...Object.fromEntries(passed) } };
}

function stepsOf(
  { fault, on }: FaultRequest,
  nemesis: Nemesis,
  { parameters }: NemesisOptions,
  { cluster }: Context,
): readonly Invocation[] | undefined {
  const named = on.flatMap((name) => cluster.nodes.filter(({ id }) => id === name));
  return nemesis.steps?.({ fault, on, parameters, nodes: named.length > 0 ? named : eligibleNodes(cluster) });
}

function beginFault(
  request: FaultRequest,
  nemesis: Nemesis,
  options: NemesisOptions,
  context: Context,
): Asked {
  const nodes = fixedVictims(request, nemesis, context.cluster);
  const wanted = nemesis.faults
    .map(({ begin }) => begin)
    .filter((f) => request.fault === nemesis.name || request.fault === f);
  const targets = request.fault === nemesis.name ? request.on : [...request.on, request.fault];
  const step = firstOf(
    wanted,
    nemesis.generator({ ...options, intervalMs: 0, targets, isScheduled: true }),
    context,
  );
  if (typeof step !== 'object' || step === null) return step;
  const [op] = step;
  const settings = Object.entries(request.settings).filter(([name]) => name in (nemesis.settings ?? {}));
  const generated = { ...(op.value as FaultValue), ...Object.fromEntries(settings) };
  const isAimed = aimedLinks(options.parameters ?? {}, context.cluster) !== undefined;
  if (nodes.length === 0 || isAimed) return [{ ...op, value: generated }, null];
  const { target: _, ...value } = generated as FaultValue & { target?: string };
  const aimed: PlannedOp = {
    ...op,
    value: { ...value, nodes, ...nemesis.aimedAt?.(nodes, context.cluster, { ...options, targets }) },
  };
  return [aimed, null];
}

/**
 * The nodes that the schedule itself selects; none if the nemesis chooses. A nemesis passes over paused
 * nodes, but `all` must include them: a node that survives a power failure of all nodes hides lost writes.
 */
function fixedVictims({ on }: FaultRequest, { needs }: Nemesis, cluster: ClusterView): NodeId[] {
  const named = cluster.nodes.map(({ id }) => id).filter((id) => on.includes(id));
  const isAll = on.includes('all') && on.filter((word) => word in VICTIMS).length === 1;
  // A second pause of a paused node would only end the first pause early.
  if (named.length > 0 || !isAll || needs.includes('process.pause')) return named;
  const alive = eligibleNodes(cluster).filter(({ state }) => state !== 'down');
  return alive.some(({ state }) => state === 'paused') ? alive.map(({ id }) => id) : [];
}

/** The generator's first operation that has one of these names; the ones before it are discarded. */
function firstOf(
  names: readonly string[],
  generator: GeneratorLike,
  context: Context,
  sequel?: (rest: GeneratorLike) => GeneratorLike,
): Asked {
  let rest = generator;
  for (let i = 0; i < POLLS_MAX; i++) {
    const step = nextOp(rest, context);
    if (typeof step !== 'object' || step === null) return step;
    const [op, next] = step;
    if (names.includes(op.f)) return [op, sequel?.(next) ?? null];
    rest = next;
  }
  return null;
}

/** The generator's next operation, if it is a preparatory fault. */
function preparation(nemesis: Nemesis, rest: GeneratorLike): GeneratorLike {
  if (nemesis.isPreparatory === undefined) return null;
  const generator: Generator = {
    op(context) {
      const step = nextOp(rest, context);
      if (typeof step !== 'object' || step === null) return step;
      return nemesis.isPreparatory!(Object(step[0].value)) ? [step[0], null] : null;
    },
    update: () => generator,
  };
  return generator;
}

/** Injects the nemesis's first fault without delay, and the fault that prepares for it. Heals neither. */
export function firstFault(nemesis: Nemesis, options: NemesisOptions): Generator {
  const begins = nemesis.faults.map(({ begin }) => begin);
  const generator: Generator = {
    op: (context) =>
      firstOf(begins, nemesis.generator({ ...options, intervalMs: 0 }), context, (rest) =>
        preparation(nemesis, rest),
      ),
    update: () => generator,
  };
  return generator;
}

export function canInject(
  { name, faults }: Pick<Nemesis, 'name' | 'faults'>,
  { fault }: ScheduledFault,
): boolean {
  return name === fault || faults.some(({ begin }) => begin === fault);
}

/** The nemesis that injects this fault. */
export function nemesisFor<N extends Pick<Nemesis, 'name' | 'faults'>>(
  fault: ScheduledFault,
  nemeses: readonly N[],
): N {
  return nemeses.find((nemesis) => canInject(nemesis, fault))!;
}

/** The faults of the schedule, each followed by its heal. Ends after the last heal. */
export function scheduledFaults(
  faults: readonly ScheduledFault[],
  injectors: Injectors,
  startNs: number,
): GeneratorLike {
  const due = faults
    .map((fault, index) => ({ ...fault, index }))
    // A shrunk scenario keeps its whole schedule, but only the nemeses that its failure needs.
    .filter((entry) => injectors.nemeses.some((nemesis) => canInject(nemesis, entry)))
    .map((entry) => ({ timeNs: startNs + Math.round(entry.atS * NS_PER_S), next: entry }));
  return new ScheduledFaults(injectors, due);
}

/**
 * The generator behind most node faults: it injects the fault into some nodes, later into others, and from
 * time to time heals some or all of them. Injections can accumulate, so a cluster can lose its majority one
 * node at a time. A nemesis heals only the nodes that it affected, so several nemeses can run side by side.
 */
import type { Context } from '../context.ts';
import type { Asked, Generator, GeneratorLike } from '../generator.ts';
import { nextOp } from '../generators/ask.ts';
import { once } from '../generators/once.ts';
import { spaced } from '../generators/spaced.ts';
import type { Invocation } from '../history/op.ts';
import type { NodeId } from '../node.ts';
import type { Random } from '../random.ts';
import type { FaultPair, NemesisOptions } from './nemesis.ts';
import { eligibleNodes, selectorsFrom, VICTIMS, victims } from './victims.ts';

const HEAL_RATIO = 0.6;
const SOME_RATIO = 0.3;
const BRIEF_RATIO = 0.3;

/** The operations of a node fault, and how to choose them. */
export interface InjectAndHeal extends FaultPair, NemesisOptions {
  /** Three in ten faults last at most this long, as when a supervisor restarts a crashed process. */
  readonly briefMs: number;
  /** Additional fields for the value of the operation that injects the fault. */
  readonly how?: (random: Random) => Readonly<Record<string, unknown>>;
}

class InjectAndHealGenerator implements Generator {
  readonly #config: InjectAndHeal;
  readonly #affected: readonly NodeId[];

  constructor(config: InjectAndHeal, affected: readonly NodeId[]) {
    this.#config = config;
    this.#affected = affected;
  }

  op(context: Context): Asked {
    const step = nextOp(this.#next(context), context);
    if (typeof step !== 'object' || step === null) return step;
    const [op] = step;
    const { nodes } = op.value as { nodes: readonly NodeId[] };
    const others = this.#affected.filter((node) => !nodes.includes(node));
    const affected = op.f === this.#config.begin ? [...others, ...nodes] : others;
    return [op, new InjectAndHealGenerator(this.#config, affected)];
  }

  update(): Generator {
    return this;
  }

  #next({ cluster, random }: Context): Invocation {
    const { begin, end, targets, how, isScheduled } = this.#config;
    const noneUp = eligibleNodes(cluster).every((node) => node.state !== 'up');
    // A schedule has its own heals, and its fault is due whatever state the nodes are in.
    if ((noneUp && !isScheduled) || (this.#affected.length > 0 && random.chance(HEAL_RATIO)))
      return { f: end, value: { nodes: this.#someAffected(random) } };
    const target = random.pick(selectorsFrom(targets, VICTIMS));
    const nodes = victims(target, cluster, random);
    return { f: begin, value: { nodes, target, ...how?.(random) } };
  }

  #someAffected(random: Random): readonly NodeId[] {
    if (!random.chance(SOME_RATIO)) return this.#affected;
    return random.shuffle(this.#affected).slice(0, 1 + random.int(this.#affected.length));
  }
}

/** Endlessly injects the fault into nodes chosen by the selectors of `VICTIMS`, and heals them. */
export function injectAndHeal(config: InjectAndHeal): GeneratorLike {
  const meanNs = Math.round(config.intervalMs * 1e6);
  const gapNs = (random: Random, op: Invocation): number =>
    random.int(op.f === config.begin && random.chance(BRIEF_RATIO) ? config.briefMs * 1e6 : 2 * meanNs);
  return spaced({ firstNs: meanNs, gapNs }, new InjectAndHealGenerator(config, []));
}

/** Heals every node, whether or not it was affected. */
export function healAll(end: string): GeneratorLike {
  return once(({ cluster }: Context) => ({ f: end, value: { nodes: cluster.nodes.map((node) => node.id) } }));
}

/** @deprecated Use `InjectAndHeal`. */
export type HitAndHeal = InjectAndHeal;

/** @deprecated Use `injectAndHeal`. */
export const hitAndHeal: typeof injectAndHeal = injectAndHeal;

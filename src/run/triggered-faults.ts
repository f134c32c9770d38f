/**
 * Injects a fault whenever a trigger fires, right after the turn that fired it, and heals it later. They are
 * ordinary nemesis operations, so a plan replays and shrinks them without knowing of triggers.
 */
import type { Link } from '../core/cluster.ts';
import type { Context } from '../core/context.ts';
import type { Asked, Generator, GeneratorLike } from '../core/generator.ts';
import { nextOp } from '../core/generators/ask.ts';
import type { History } from '../core/history.ts';
import type { FaultValue, Nemesis } from '../core/nemesis.ts';
import type { NodeId } from '../core/node.ts';
import type { Invocation } from '../core/op.ts';
import type { Random } from '../core/random.ts';
import { ANY_TRIGGER, matchesTrigger, type Trigger, type TriggerSource } from '../core/trigger.ts';
import { eligibleNodes } from '../core/victims.ts';

/** From a restart that nobody notices to an outage that outlasts common timeouts. */
const DURATIONS_MS = [2, 20, 150, 400, 900, 2000] as const;

/**
 * An operation may cause the event, as a restart does. A replay starts all operations of an instant before
 * the events that they cause, so the fault must come at a later instant.
 */
const DELAY_NS = 1;

interface Heal {
  readonly timeNs: number;
  readonly op: Invocation;
}

interface State {
  readonly source: TriggerSource;
  readonly nemeses: readonly Nemesis[];
  /** In time order. */
  readonly heals: readonly Heal[];
  readonly handled: Trigger | null;
}

class TriggeredFaults implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { source, heals, handled } = this.#state;
    const { latest } = source;
    if (latest !== null && latest !== handled) {
      const dueNs = latest.timeNs + DELAY_NS;
      if (dueNs > context.timeNs) return dueNs;
      // Otherwise it fired while the nemesis was busy, and has missed its moment.
      if (dueNs === context.timeNs) return this.#inject(latest, context);
    }
    const [first] = heals;
    if (first === undefined) return 'pending';
    if (first.timeNs > context.timeNs) return first.timeNs;
    return this.#then(first.op, context, { heals: heals.slice(1) });
  }

  update(): Generator {
    return this;
  }

  #inject(trigger: Trigger, context: Context): Asked {
    const { random, cluster, timeNs } = context;
    const eligible = eligibleNodes(cluster).map(({ id }) => id);
    const nemesis = random.pick(this.#state.nemeses);
    const nodes = victimsOf(trigger, eligible, random);
    const all = cluster.nodes.map(({ id }) => id);
    const fields = nemesis.triggered!(
      { nodes, node: trigger.node, links: linksOf(trigger, all, random) },
      random,
    );
    const value: FaultValue = { nodes, ...fields, trigger: trigger.event };
    const { begin, end } = nemesis.faults[0]!;
    const heal = {
      timeNs: timeNs + Math.round(random.pick(DURATIONS_MS) * (0.5 + random.unit()) * 1e6),
      // Faults of links all end together.
      op: { f: end, value: { nodes: 'links' in fields ? [] : value.nodes } },
    };
    const heals = [...this.#state.heals, heal].sort((a, b) => a.timeNs - b.timeNs);
    return this.#then({ f: begin, value }, context, { heals, handled: trigger });
  }

  #then(op: Invocation, context: Context, changes: Partial<State>): Asked {
    const step = nextOp(op, context);
    if (typeof step !== 'object' || step === null) return step;
    return [step[0], new TriggeredFaults({ ...this.#state, ...changes })];
  }
}

/** Mostly the node itself; sometimes the receiver of its message, or every node. */
function victimsOf({ node, peer }: Trigger, eligible: readonly NodeId[], random: Random): readonly NodeId[] {
  const draw = random.unit();
  if (draw < 0.15) return eligible;
  return draw < 0.3 && peer !== null && eligible.includes(peer) ? [peer] : [node];
}

/** All links of the node, those of one direction, or a single one. */
function linksOf({ node, peer }: Trigger, all: readonly NodeId[], random: Random): Link[] {
  const others = all.filter((id) => id !== node);
  const outgoing = others.map((to) => ({ from: node, to }));
  const incoming = others.map((from) => ({ from, to: node }));
  const other = peer ?? random.pick(others);
  const both = [...outgoing, ...incoming];
  const single = [outgoing.filter(({ to }) => to === other), incoming.filter(({ from }) => from === other)];
  return random.pick([both, both, both, outgoing, incoming, ...single]);
}

/** Endless. Faults that are active when it is abandoned are left to the nemeses' final generators. */
export function triggeredFaults(source: TriggerSource, nemeses: readonly Nemesis[]): GeneratorLike {
  source.start();
  const able = nemeses.filter(({ triggered }) => triggered !== undefined);
  return able.length === 0 ? null : new TriggeredFaults({ source, nemeses: able, heals: [], handled: null });
}

/** The triggers that the user named, and that injected no fault. A misspelled event name is among them. */
export function idleTriggers(patterns: readonly string[], history: History): string[] {
  const idle = new Set(patterns.filter((pattern) => pattern !== ANY_TRIGGER));
  for (let i = 0; i < history.length && idle.size > 0; i++) {
    const { trigger } = history.isClient(i) ? {} : ((history.valueAt(i) ?? {}) as { trigger?: unknown });
    if (typeof trigger !== 'string') continue;
    for (const pattern of idle) if (matchesTrigger(pattern, trigger)) idle.delete(pattern);
  }
  return [...idle];
}

/**
 * Explains a violated session guarantee. The witness is a read, the earlier operations of its session or of
 * the sessions it read from, and the edges that show the version read to be older than one it had to see.
 */
import type { Anomaly, AnomalyEdge, History, Mismatch } from '../../src/index.ts';
import { describeOp, inOrder } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { misordered, resultSubject, wrongValue } from '../lib/mismatch.ts';
import { IN_ORDER } from '../lib/weak-isolation/models.ts';
import { INITIAL } from '../lib/weak-isolation/observations.ts';
import type { Recorded } from '../lib/weak-isolation/recorded.ts';
import { cycleMessage } from '../lib/wording.ts';
import { Describer } from './describer.ts';
import type { ExplicitVersions } from './explicit-versions.ts';
import { type Guarantee, type Guarantees, modelsPromising } from './guarantees.ts';
import { type Link, linksTo, type Root } from './links.ts';
import type { OrderEdge, Reason } from './version-order.ts';

const GUARANTEE_OF: Readonly<Partial<Record<Reason | Root['type'], Guarantee>>> = {
  MW: 'monotonic-writes',
  WFR: 'writes-follow-reads',
  RYW: 'read-your-writes',
  MR: 'monotonic-reads',
};

/** The explanation of one edge. */
interface EdgeExplanation {
  readonly edge: OrderEdge;
  readonly clause: string;
  /** Its premises, one sentence each. */
  readonly grounds: readonly string[];
  /** Transaction numbers. */
  readonly ops: readonly number[];
  /** Additional operations, by invocation index. */
  readonly witnesses?: readonly number[];
  readonly guarantees: readonly Guarantee[];
  /** The guarantee that the read violates; omitted if the edge only establishes an order. */
  readonly breaks?: Guarantee;
}

export interface EvidenceInput {
  readonly history: History;
  readonly recorded: Recorded;
  readonly guarantees: Guarantees;
  readonly explicit: ExplicitVersions;
}

export class Evidence {
  readonly #input: EvidenceInput;
  readonly #describer: Describer;

  constructor(input: EvidenceInput) {
    this.#input = input;
    this.#describer = new Describer(input.history, input.recorded);
  }

  /** Takes the edges of a cycle, or a single edge that leads to the initial state. */
  anomaly(edges: readonly OrderEdge[]): Anomaly {
    const { txns } = this.#input.recorded;
    const described = rotated(edges.map((edge) => this.#explain(edge)));
    const last = described.at(-1)!;
    const guarantees = new Set(described.flatMap((each) => each.guarantees));
    const key = this.#describer.key(last.edge.from);
    return {
      type: `${last.breaks ?? this.#orderBroken(described)}-violation`,
      message: cycleMessage(described.map(({ clause }) => clause)),
      mismatch: this.#mismatch(described),
      steps: [
        ...described.flatMap(({ edge, clause, grounds }) => [
          ...grounds,
          `${sentence(clause)} ${this.#conclusion(edge)}.`,
        ]),
        ...(described.length > 1 ? ['So each version precedes itself: a contradiction.'] : []),
      ],
      ops: inOrder(
        described.flatMap(({ ops, witnesses = [] }) => [...ops.map((op) => txns.op[op]!), ...witnesses]),
      ),
      key,
      edges: last.edge.to === INITIAL ? [] : described.map((each) => this.#edge(each)),
      rulesOut: this.#hasSeveralViews(edges) ? IN_ORDER : modelsPromising(guarantees),
      detail: { guarantees: [...guarantees] },
    };
  }

  /**
   * Reads by different sessions conflict only if sessions must agree on the version order, which PRAM and
   * causal memory do not require.
   */
  #hasSeveralViews(edges: readonly OrderEdge[]): boolean {
    const { session } = this.#input.recorded.sessions;
    const views = edges.filter(({ reason }) => reason === 'RYW' || reason === 'MR' || reason === 'seen');
    return views.some(({ by }) => session[by] !== session[views[0]!.by]);
  }

  /** A read that is older than a version that it had to see, or else two writes in the wrong order. */
  #mismatch(described: readonly EdgeExplanation[]): Mismatch {
    const { history, recorded } = this.#input;
    const { op, versions } = recorded.txns;
    const describer = this.#describer;
    const writtenBy = (write: number): unknown =>
      write === INITIAL ? null : versions.valueOf(describer.versionNumber(write));
    const read = described.findLast(({ breaks }) => breaks !== undefined);
    const { from, to, by } = (read ?? described.find(({ edge }) => edge.reason !== 'version')!).edge;
    if (read === undefined) {
      const subject = `the order of ${describeOp(history, op[from]!)} and ${describeOp(history, op[to]!)}`;
      return misordered(subject, describer.version(from), describer.version(to));
    }
    const subject = resultSubject(history, op[by]!, describer.key(from));
    return wrongValue(subject, `${formatValue(writtenBy(from))} or a later value`, writtenBy(to));
  }

  #edge({ edge, clause }: EdgeExplanation): AnomalyEdge {
    const { op } = this.#input.recorded.txns;
    const key = this.#describer.key(edge.from);
    return { from: op[edge.from]!, to: op[edge.to]!, type: 'ww', why: sentence(clause), key };
  }

  /** If no read is at fault, the store's version order contradicts the order of the writes. */
  #orderBroken(described: readonly EdgeExplanation[]): Guarantee {
    return described.find(({ edge }) => edge.reason !== 'version')!.guarantees[0]!;
  }

  #explain(edge: OrderEdge): EdgeExplanation {
    const { from, to, reason, by } = edge;
    const ops = to === INITIAL ? [from, by] : [from, to, by];
    if (reason === 'version') return this.#explainVersions(edge);
    const guarantee = GUARANTEE_OF[reason];
    if (guarantee === undefined) return this.#explainSeen(edge, ops);
    const { clause, op } = this.#own(edge);
    const isRead = reason === 'RYW' || reason === 'MR';
    return {
      edge,
      clause,
      grounds: [],
      ops: [...ops, op],
      guarantees: [guarantee],
      ...(isRead ? { breaks: guarantee } : {}),
    };
  }

  #explainVersions(edge: OrderEdge): EdgeExplanation {
    const { explicit } = this.#input;
    const witnesses: number[] = [];
    const [early, late] = [edge.from, edge.to].map((write) => {
      const version = this.#describer.versionNumber(write);
      witnesses.push(explicit.reportedBy(version));
      return `${this.#describer.version(write)} version ${explicit.numberOf(version)} (operation ${witnesses.at(-1)})`;
    });
    return {
      edge,
      clause: `the store gave ${early} and ${late}`,
      grounds: [],
      ops: [edge.from, edge.to],
      witnesses,
      guarantees: [],
    };
  }

  /** The earlier action of the edge's session, and its operation. */
  #own(edge: OrderEdge): { clause: string; op: number } {
    const { from, reason, by } = edge;
    const describer = this.#describer;
    const f = reason === 'MW' || reason === 'RYW' ? 'wrote' : 'read';
    const then = reason === 'MW' || reason === 'WFR' ? 'wrote' : 'read';
    const op = f === 'wrote' ? from : this.#readBefore(by, from);
    const first = describer.did({ op, f, write: from });
    return { clause: `${first} before it ${then} ${describer.later(edge)} (${describer.at(by)})`, op };
  }

  #explainSeen(edge: OrderEdge, ops: readonly number[]): EdgeExplanation {
    const { recorded, guarantees } = this.#input;
    const describer = this.#describer;
    const { root, links } = linksTo(recorded, guarantees, edge);
    const chain = [...(root.type === 'itself' ? [] : [root]), ...links];
    const involved = new Set(chain.map(({ type }) => GUARANTEE_OF[type]!));
    const read = `${describer.who(edge.by)} read ${describer.later(edge)} (${describer.at(edge.by)})`;
    return {
      edge,
      clause: `${read} where it had to see ${describer.version(edge.from)} (${describer.at(edge.from)})`,
      grounds: chain.map((each) => ('write' in each ? this.#rootGround(each, edge) : this.#linkGround(each))),
      ops: [...ops, ...chain.flatMap((each) => ('write' in each ? [each.write, each.op] : opsOf(each)))],
      guarantees: [...involved],
      breaks: brokenBy(chain),
    };
  }

  /** Why the read must see what its session wrote or read. */
  #rootGround({ type, write, op }: Root, { by }: OrderEdge): string {
    const describer = this.#describer;
    const did = describer.did({ op, f: type === 'RYW' ? 'wrote' : 'read', write });
    const must = `So that read must see ${describer.version(write)}: ${GUARANTEE_OF[type]}.`;
    return `${sentence(`${did} before its read (${describer.at(by)})`)} ${must}`;
  }

  /** Why seeing one write implies seeing another. */
  #linkGround({ type, from, to, op }: Link): string {
    const describer = this.#describer;
    const did = describer.did({ op, f: type === 'MW' ? 'wrote' : 'read', write: from });
    const wrote = `before it wrote ${describer.version(to)} (${describer.at(to)})`;
    return `${sentence(`${did} ${wrote}`)} A reader of the later write must see the earlier one: ${GUARANTEE_OF[type]}.`;
  }

  #conclusion(edge: OrderEdge): string {
    if (edge.to === INITIAL) return `But nothing comes before ${this.#describer.later(edge)}`;
    return `So ${this.#describer.version(edge.from)} comes before ${this.#describer.later(edge)}`;
  }

  /** The session's read before `by` that returned the write. */
  #readBefore(by: number, write: number): number {
    const { sessions, seen } = this.#input.recorded;
    for (let op = sessions.before[by]!; op >= 0; op = sessions.before[op]!) {
      for (let read = seen.readsAt[op]!; read < seen.readsAt[op + 1]!; read++)
        if (seen.from[read] === write) return op;
    }
    return by;
  }
}

/** The guarantee violated through what the session observed, beyond its own operations. */
function brokenBy(chain: readonly (Root | Link)[]): Guarantee {
  const types = ['WFR', 'MW', 'MR', 'RYW'] as const;
  return GUARANTEE_OF[types.find((type) => chain.some((each) => each.type === type))!]!;
}

function opsOf({ from, to, op }: Link): number[] {
  return [from, to, op];
}

/** Rotates the cycle to end with the latest read, which is the one that violates a guarantee. */
function rotated(described: readonly EdgeExplanation[]): readonly EdgeExplanation[] {
  const last = described.reduce((best, { breaks, edge }, i) => {
    if (breaks === undefined) return best;
    return best < 0 || described[best]!.edge.by < edge.by ? i : best;
  }, -1);
  const start = (last + 1) % described.length;
  return [...described.slice(start), ...described.slice(0, start)];
}

function sentence(text: string): string {
  return `${text.slice(0, 1).toUpperCase()}${text.slice(1)}.`;
}

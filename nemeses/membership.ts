/**
 * Membership changes: removes nodes from the cluster and adds them back, always keeping a majority of all
 * nodes as members. A removed node may have its disk wiped before it rejoins, like a replaced machine.
 * Other faults continue meanwhile. The wait for a change is random and short, so that a pending change can
 * coincide with an election, a partition or a leader crash.
 */
import {
  type Asked,
  aboutEvery,
  type Cluster,
  type Context,
  type Effect,
  type Generator,
  type GeneratorEvent,
  type Invocation,
  type MaybePromise,
  majorityOf,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  nextOp,
  once,
  selectorsFrom,
  victims,
  whenDone,
} from '../src/index.ts';

const LEAVE = 'remove-member';
const WIPE = 'wipe-member';
const JOIN = 'add-member';

const REJOIN_MODES: Readonly<Record<string, string>> = {
  kept: 'a removed node rejoins with its old disk',
  wiped: 'a removed node may rejoin with an empty disk',
};

const SELECTORS: Readonly<Record<string, string>> = {
  one: 'one random node',
  leader: 'the leader, or a random node if there is none',
  minority: 'a random minority of the nodes',
};

/** Short, because all other faults that fall due during the wait are injected at once after it. */
const WAITS_MS = [0, 20, 100] as const;
/** Once the other faults are healed, changes are quick. The rest of the recovery period is for clients. */
const LAST_WAIT_MS = 5000;

const JOIN_RATIO = 0.4;
const WIPE_RATIO = 0.5;

type Choices = Pick<NemesisOptions, 'targets' | 'declared'>;

interface ChangeValue {
  readonly nodes: readonly NodeId[];
  readonly waitMs?: number;
  readonly progress?: number;
}

/** `away`: the nodes whose removal was requested and that have not rejoined. */
class MembershipChanges implements Generator {
  readonly #choices: Choices;
  readonly #removed: readonly NodeId[];
  readonly #wiped: readonly NodeId[];

  constructor(choices: Choices, away: readonly NodeId[] = [], wiped: readonly NodeId[] = []) {
    this.#choices = choices;
    this.#removed = away;
    this.#wiped = wiped;
  }

  op(context: Context): Asked {
    const op = this.#next(context);
    const step = nextOp(op, context);
    if (typeof step !== 'object' || step === null) return step;
    return [step[0], this.#after(op)];
  }

  update(_: Context, { op }: GeneratorEvent): Generator {
    const hasRejoined = op.f === JOIN && op.type === 'info' && op.error === undefined;
    return hasRejoined ? new MembershipChanges(this.#choices) : this;
  }

  #next({ cluster, random }: Context): Invocation {
    const leaving = this.#leaving({ cluster, random });
    const unwiped = this.#removed.filter((node) => !this.#wiped.includes(node));
    if (leaving.length > 0 && (this.#removed.length === 0 || !random.chance(JOIN_RATIO)))
      return { f: LEAVE, value: { nodes: leaving, waitMs: random.pick(WAITS_MS) } };
    if (unwiped.length > 0 && this.#mayWipe && random.chance(WIPE_RATIO))
      return { f: WIPE, value: { nodes: [random.pick(unwiped)] } };
    return { f: JOIN, value: { nodes: this.#removed, waitMs: random.pick(WAITS_MS) } };
  }

  get #mayWipe(): boolean {
    const { targets, declared } = this.#choices;
    return !declared?.keepsDisks && selectorsFrom(targets, REJOIN_MODES).includes('wiped');
  }

  /** The members that can be removed now. */
  #leaving({ cluster, random }: Pick<Context, 'cluster' | 'random'>): readonly NodeId[] {
    const { targets, declared } = this.#choices;
    const nodes = cluster.nodes.filter(({ id }) => declared?.members.includes(id) ?? true);
    const removable = nodes.length - majorityOf(nodes.length) - this.#removed.length;
    const members = nodes.filter((node) => !this.#removed.includes(node.id));
    const selector = random.pick(selectorsFrom(targets, SELECTORS));
    return victims(selector, { nodes: members }, random).slice(0, removable);
  }

  #after({ f, value }: Invocation): Generator {
    const { nodes } = value as { nodes: readonly NodeId[] };
    if (f === JOIN) return this;
    if (f === WIPE) return new MembershipChanges(this.#choices, this.#removed, [...this.#wiped, ...nodes]);
    return new MembershipChanges(this.#choices, [...this.#removed, ...nodes], this.#wiped);
  }
}

/** Wipes only nodes whose removal is confirmed: a correct system need not survive the wipe of a member. */
function wipe(nodes: readonly NodeId[], { faults, view }: Cluster): MaybePromise<Effect> {
  const { process, members } = faults;
  if (members!.wipe !== undefined) return members!.wipe(nodes);
  const gone = nodes.filter((node) => members!.away.includes(node));
  const up = view.nodes.filter(({ id, state }) => gone.includes(id) && state !== 'down').map(({ id }) => id);
  return whenDone(process!.kill(up), () =>
    whenDone(process!.wipe(gone), (effect) => whenDone(process!.start(up), () => effect)),
  );
}

const membership: Nemesis = {
  name: 'membership',
  summary: 'removes nodes from the cluster and adds them back, with their old disk or an empty one',
  needs: ['membership', 'process.kill'],
  faults: [
    { begin: LEAVE, end: JOIN, kind: 'membership', variant: 'leave', healSettings: ['progress'] },
    { begin: WIPE, end: JOIN, kind: 'membership', variant: 'wipe' },
  ],
  endsLast: true,
  // Only a minority is removed.
  nodesMin: 3,
  targets: { ...SELECTORS, ...REJOIN_MODES },
  settings: {
    waitMs: 'how long other faults wait for the change to complete, in milliseconds',
    progress:
      'for a declared cluster, in place of `waitMs`: that wait as a share of the rehearsed removal and return',
  },
  generator: (options) => aboutEvery(options.intervalMs, new MembershipChanges(options)),
  finalGenerator: () =>
    once(({ cluster }: Context) => ({
      f: JOIN,
      value: { nodes: cluster.nodes.map((node) => node.id), waitMs: LAST_WAIT_MS },
    })),
  invoke(op, cluster) {
    const { nodes, waitMs = LAST_WAIT_MS, progress } = op.value as ChangeValue;
    const members = cluster.faults.members!;
    if (op.f === WIPE) return wipe(nodes, cluster);
    const wish = op.f === LEAVE ? 'leave' : 'join';
    const rehearsedMs = members.rehearsedMs?.[wish];
    const isAimed = progress !== undefined && rehearsedMs !== undefined;
    return members[wish](nodes, isAimed ? Math.round(progress * rehearsedMs) : waitMs);
  },
};

export default membership;

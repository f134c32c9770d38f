/**
 * Disk corruption: kills a node, corrupts one of its files, and restarts it. The node may refuse to start or
 * recover the data from its peers, but it must not serve corrupt data. Once the file is repaired, a node that
 * refused to start must come back.
 *
 * The fault stays within what a correct system can survive. All nodes corrupted in one run belong to the same
 * minority, so a majority keeps intact replicas, and the corruption is distinguishable from a torn write
 * (see `DiskFaults.corrupt`).
 */
import {
  type Asked,
  aboutEvery,
  type Cluster,
  type Context,
  type DiskDamage,
  type Effect,
  type Generator,
  healAll,
  type MaybePromise,
  minorityOf,
  type Nemesis,
  type NodeId,
  nextOpThen,
  restartExited,
  selectorsFrom,
  victims,
  whenDone,
} from '../src/index.ts';

const BEGIN = 'corrupt-disk';
const END = 'repair-disk';
const REPAIR_RATIO = 0.6;

const DEFAULT_KINDS = {
  flip: 'flips bits in a few bytes of a file',
  truncate: 'truncates a file',
} satisfies Partial<Record<DiskDamage, string>>;

/** Checksums alone do not detect these, so many correct systems make no promise about them. */
const OPT_IN_KINDS = {
  'misdirected-write': 'overwrites a sector with another sector of the same file (only if named)',
  'lost-write': 'reverts a sector to its earlier content (only if named)',
} satisfies Partial<Record<DiskDamage, string>>;

const KINDS: Readonly<Record<DiskDamage, string>> = { ...DEFAULT_KINDS, ...OPT_IN_KINDS };

const SELECTORS: Readonly<Record<string, string>> = {
  one: 'one random node',
  leader: 'the leader, or a random node if there is none',
  follower: 'one node that is not the leader',
};

/** Corrupts one node after another, and repairs them all at once. */
class Corruptions implements Generator {
  readonly #targets: readonly string[];
  /** Every node that was corrupted in this run. */
  readonly #faulty: readonly NodeId[];
  readonly #unrepaired: readonly NodeId[];

  constructor(
    targets: readonly string[],
    faulty: readonly NodeId[] = [],
    unrepaired: readonly NodeId[] = [],
  ) {
    this.#targets = targets;
    this.#faulty = faulty;
    this.#unrepaired = unrepaired;
  }

  op(context: Context): Asked {
    const { random } = context;
    const [targets, faulty, unrepaired] = [this.#targets, this.#faulty, this.#unrepaired];
    const node = unrepaired.length > 0 && random.chance(REPAIR_RATIO) ? undefined : this.#pickNode(context);
    if (node === undefined)
      return nextOpThen({ f: END, value: { nodes: unrepaired } }, context, new Corruptions(targets, faulty));
    const named = targets.filter((target) => target in KINDS);
    const damage = random.pick(named.length > 0 ? named : Object.keys(DEFAULT_KINDS));
    const next = new Corruptions(
      targets,
      [...new Set([...faulty, node])],
      [...new Set([...unrepaired, node])],
    );
    return nextOpThen({ f: BEGIN, value: { nodes: [node], damage } }, context, next);
  }

  update(): Generator {
    return this;
  }

  /** Any node until the faulty ones form the largest possible minority, then only one of them. */
  #pickNode({ cluster, random }: Context): NodeId | undefined {
    const { nodes } = cluster;
    const isFull = this.#faulty.length >= Math.max(1, minorityOf(cluster));
    const candidates = isFull ? nodes.filter((node) => this.#faulty.includes(node.id)) : nodes;
    return victims(random.pick(selectorsFrom(this.#targets, SELECTORS)), { nodes: candidates }, random)[0];
  }
}

function corrupt(nodes: readonly NodeId[], damage: DiskDamage, { faults }: Cluster): MaybePromise<Effect> {
  const { process, disk } = faults;
  return whenDone(process!.kill(nodes), () =>
    whenDone(disk!.corrupt!(nodes, damage), (effect) => whenDone(process!.start(nodes), () => effect)),
  );
}

/** A node that is still running may have read the corrupt data and fail on it later, so it is restarted. */
function repair(nodes: readonly NodeId[], cluster: Cluster): MaybePromise<Effect> {
  const process = cluster.faults.process!;
  return whenDone(cluster.faults.disk!.repair!(nodes), ({ nodes: repaired, ...effect }) => {
    const down = cluster.view.nodes.filter((node) => node.state === 'down').map((node) => node.id);
    const running = repaired.filter((node) => !down.includes(node));
    return whenDone(restartExited(nodes, cluster, effect), (healed) =>
      whenDone(process.kill(running), () => whenDone(process.start(running), () => healed)),
    );
  });
}

const diskCorrupt: Nemesis = {
  name: 'disk-corrupt',
  summary: 'corrupts files of a minority of the nodes across a restart, and repairs them',
  needs: ['disk.corrupt'],
  faults: [{ begin: BEGIN, end: END, kind: 'disk-corrupt' }],
  nodesMayExit: true,
  targets: { ...KINDS, ...SELECTORS },
  optInTargets: Object.keys(OPT_IN_KINDS),
  generator: ({ intervalMs, targets }) => aboutEvery(intervalMs, new Corruptions(targets)),
  finalGenerator: () => healAll(END),
  invoke(op, cluster) {
    const { nodes, damage } = op.value as { nodes: readonly NodeId[]; damage: DiskDamage };
    return op.f === BEGIN ? corrupt(nodes, damage, cluster) : repair(nodes, cluster);
  },
};

export default diskCorrupt;

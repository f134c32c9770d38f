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
  type GeneratorEvent,
  healAll,
  type MaybePromise,
  minorityOf,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  nextOpThen,
  problemWithFilePattern,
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
  'lost-write': 'reverts a sector to its earlier content, which leaves a stale block (only if named)',
} satisfies Partial<Record<DiskDamage, string>>;

const KINDS: Readonly<Record<DiskDamage, string>> = { ...DEFAULT_KINDS, ...OPT_IN_KINDS };

const SELECTORS: Readonly<Record<string, string>> = {
  one: 'one random node',
  leader: 'the leader, or a random node if there is none',
  follower: 'one node that is not the leader',
};

/** Corrupts one node after another, and repairs them all at once. */
class Corruptions implements Generator {
  readonly #options: NemesisOptions;
  /** Every node that was corrupted in this run. */
  readonly #faulty: readonly NodeId[];
  readonly #unrepaired: readonly NodeId[];

  constructor(
    options: NemesisOptions,
    faulty: readonly NodeId[] = [...(options.faultyNodes ?? [])],
    unrepaired: readonly NodeId[] = [],
  ) {
    this.#options = options;
    this.#faulty = faulty;
    this.#unrepaired = unrepaired;
  }

  op(context: Context): Asked {
    const { random } = context;
    const [options, faulty, unrepaired] = [this.#options, this.#faulty, this.#unrepaired];
    const node = unrepaired.length > 0 && random.chance(REPAIR_RATIO) ? undefined : this.#pickNode(context);
    if (node === undefined)
      return nextOpThen({ f: END, value: { nodes: unrepaired } }, context, new Corruptions(options, faulty));
    const named = options.targets.filter((target) => target in KINDS);
    const damage = random.pick(named.length > 0 ? named : Object.keys(DEFAULT_KINDS));
    const next = new Corruptions(
      options,
      [...new Set([...faulty, node])],
      [...new Set([...unrepaired, node])],
    );
    const file = options.parameters?.file;
    const value = { nodes: [node], damage, ...(file !== undefined && { file }) };
    return nextOpThen({ f: BEGIN, value }, context, next);
  }

  update(_: Context, { op }: GeneratorEvent): Generator {
    if (op.process === 'nemesis' && op.f === BEGIN)
      for (const node of (op.value as CorruptionValue).nodes) this.#options.faultyNodes?.add(node);
    return this;
  }

  /** Any node until the faulty ones form the largest possible minority, then only one of them. */
  #pickNode({ cluster, random }: Context): NodeId | undefined {
    const { nodes } = cluster;
    const isFull = this.#faulty.length >= Math.max(1, minorityOf(cluster));
    const candidates = isFull ? nodes.filter((node) => this.#faulty.includes(node.id)) : nodes;
    const selector = random.pick(selectorsFrom(this.#options.targets, SELECTORS));
    return victims(selector, { nodes: candidates }, random)[0];
  }
}

interface CorruptionValue {
  readonly nodes: readonly NodeId[];
  readonly damage: DiskDamage;
  readonly file?: string;
}

function corrupt({ nodes, damage, file }: CorruptionValue, { faults }: Cluster): MaybePromise<Effect> {
  const { process, disk } = faults;
  return whenDone(process!.kill(nodes), () =>
    whenDone(disk!.corrupt!(nodes, damage, file), ({ count, evidence }) => {
      const isAimMissed = file !== undefined && count === 0;
      return whenDone(process!.start(nodes), () => ({
        count,
        evidence: isAimMissed ? { ...evidence, isAimMissed } : evidence,
      }));
    }),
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
  parameters: {
    file: {
      unit: 'text',
      doc: 'glob of the files to corrupt, relative to the data directory; without a slash, at any depth',
    },
  },
  problemWith: ({ file }) => (file === undefined ? undefined : problemWithFilePattern(String(file))),
  generator: (options) => aboutEvery(options.intervalMs, new Corruptions(options)),
  finalGenerator: () => healAll(END),
  invoke(op, cluster) {
    const value = op.value as CorruptionValue;
    return op.f === BEGIN ? corrupt(value, cluster) : repair(value.nodes, cluster);
  },
};

export default diskCorrupt;

/**
 * Disk loss: nodes restart with empty disks, like machines that are replaced under the same name. Such a
 * node has forgotten what it acknowledged and how it voted.
 *
 * Only one fixed minority ever loses its disks. A system need not survive more, and there is no way to tell
 * from outside when a replica has been fully rebuilt. For the same reason this nemesis cannot be combined
 * with `membership`.
 */
import {
  type Asked,
  aboutEvery,
  type Context,
  eligibleNodes,
  type Generator,
  healAll,
  minorityOf,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  nextOp,
  selectorsFrom,
  whenDone,
} from '../src/index.ts';

const LOSE = 'lose-disk';
const REPLACE = 'replace-disk';

const SELECTORS: Readonly<Record<string, string>> = {
  'one-disk': 'one node of the faulty minority',
  'bad-disks': 'the whole faulty minority',
};

/** `faulty`: the nodes that may lose their disks, null until chosen. `lost`: those without a disk now. */
class DiskLosses implements Generator {
  readonly #options: NemesisOptions;
  readonly #faulty: readonly NodeId[] | null;
  readonly #lost: readonly NodeId[];

  constructor(
    options: NemesisOptions,
    faulty: readonly NodeId[] | null = options.faultyNodes?.size ? [...options.faultyNodes] : null,
    lost: readonly NodeId[] = [],
  ) {
    this.#options = options;
    this.#faulty = faulty;
    this.#lost = lost;
  }

  op(context: Context): Asked {
    const { cluster, random } = context;
    const minority = minorityOf(cluster);
    const faulty =
      this.#faulty ?? random.shuffle(eligibleNodes(cluster).map(({ id }) => id)).slice(0, minority);
    const isOne = random.pick(selectorsFrom(this.#options.targets, SELECTORS)) === 'one-disk';
    const next = isOne && faulty.length > 0 ? [random.pick(faulty)] : faulty;
    const isReplacing = this.#lost.length > 0;
    const op = { f: isReplacing ? REPLACE : LOSE, value: { nodes: isReplacing ? this.#lost : next } };
    const step = nextOp(op, context);
    if (typeof step !== 'object' || step === null) return step;
    return [step[0], new DiskLosses(this.#options, faulty, isReplacing ? [] : next)];
  }

  update(): Generator {
    for (const node of this.#faulty ?? []) this.#options.faultyNodes?.add(node);
    return this;
  }
}

const lostDisk: Nemesis = {
  name: 'lost-disk',
  summary: 'wipes the disks of a fixed minority of the nodes, and restarts them empty',
  needs: ['disk.loss', 'process.kill'],
  faults: [{ begin: LOSE, end: REPLACE, kind: 'lost-disk' }],
  // A smaller cluster has no minority.
  nodesMin: 3,
  conflictsWith: ['membership'],
  targets: SELECTORS,
  generator: (options) => aboutEvery(options.intervalMs, new DiskLosses(options)),
  finalGenerator: () => healAll(REPLACE),
  invoke(op, { faults }) {
    const { nodes } = op.value as { nodes: readonly NodeId[] };
    const process = faults.process!;
    if (op.f === REPLACE) return process.start(nodes, { skipsExited: true });
    return whenDone(process.kill(nodes), () => process.wipe(nodes));
  },
};

export default lostDisk;

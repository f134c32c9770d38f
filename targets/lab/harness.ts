/**
 * Runs one experiment in virtual time, with faultline's own interpreter, generators and checker. Each step
 * that a harness can get wrong is a method, which a planted bug overrides.
 */
import { linearizable } from '../../checkers/linearizable/checker.ts';
import { CUT, type Experiment, type Report } from '../../checkers/testimony/report.ts';
import {
  type Cluster,
  type Context,
  clients,
  type Effect,
  type GeneratorLike,
  History,
  Interpreter,
  type Invocation,
  KeyedRandom,
  limit,
  type Nemesis,
  type NewOp,
  type NodeId,
  onThreads,
  PlayTime,
  phases,
  type Random,
  sleep,
  stagger,
  type Verdict,
} from '../../src/index.ts';
import { InnerSystem, LAST_KEY, SERVERS } from './inner-system.ts';

const MS = 1_000_000;
const OPS = 12;
const GAP_NS = 2 * MS;
const KEYS = 2;
const VALUES = 5;
const THREADS = 3;
const TIMEOUT_MS = 8;
const PARTITION_AFTER_NS = 8 * MS;
const PARTITION_FOR_NS = 10 * MS;
/** The checker's step limit, far above what so few operations need. */
const STEPS_MAX = 1_000_000;

export class Harness {
  protected readonly time = new PlayTime();
  protected readonly system: InnerSystem;
  readonly #experiment: Experiment;
  readonly #history: NewOp[] = [];

  constructor(experiment: Experiment) {
    this.#experiment = experiment;
    this.system = new InnerSystem({
      time: this.time,
      random: this.randomFor('latency'),
      lies: experiment.lies,
    });
  }

  run(): Omit<Report, 'node' | 'number'> {
    const interpreter = new Interpreter({
      generator: this.#schedule(),
      concurrency: THREADS,
      cluster: this.#cluster(),
      nemeses: [this.#nemesis()],
      seed: this.#experiment.seed,
      opTimeoutMs: TIMEOUT_MS,
      record: (op) => this.#history.push(this.onRecord(op)) - 1,
    });
    interpreter.start();
    while (!interpreter.finished) this.time.step();
    const history = this.finalHistory(this.#history);
    const { requests, faults } = this.system;
    return { history, verdict: this.check(history, STEPS_MAX), requests, faults };
  }

  /** A load phase with one fault, then three sequential operations with known results. */
  #schedule(): GeneratorLike {
    const node = SERVERS[this.randomFor('victim').int(SERVERS.length)]!;
    const value = { nodes: [node] };
    const fault = [
      sleep(PARTITION_AFTER_NS),
      { f: CUT.begin, value },
      sleep(PARTITION_FOR_NS),
      { f: CUT.end, value },
    ];
    const last = (f: string, written: number | null): Invocation => ({ f, key: LAST_KEY, value: written });
    const end = [last('write', 1), last('write', 2), last('read', null)];
    return phases(
      clients(limit(OPS, stagger(GAP_NS, operation)), fault),
      clients(onThreads((thread) => thread === 0, end)),
    );
  }

  #cluster(): Cluster {
    return {
      nodes: SERVERS,
      time: this.time,
      view: { nodes: SERVERS.map((id) => ({ id, state: 'up', role: 'server' })) },
      faults: {},
      exits: [],
      client: (process, node) => this.system.client(process, node),
      ready() {},
      heal() {},
      close() {},
    };
  }

  #nemesis(): Nemesis {
    return {
      name: 'cut',
      summary: 'partitions one server',
      needs: [],
      faults: [CUT],
      targets: {},
      generator: () => null,
      finalGenerator: () => null,
      invoke: ({ f, value }): Effect => {
        const [node] = (value as { readonly nodes: readonly [NodeId] }).nodes;
        if (f === CUT.begin) this.partition(node);
        return { count: f === CUT.end ? this.heal(node) : 0, evidence: {} };
      },
    };
  }

  // ---- steps that planted bugs override ---------------------------------------------------------

  /** A random stream that depends only on the seed and the purpose. */
  protected randomFor(purpose: string): Random {
    return new KeyedRandom(this.#experiment.seed, purpose).at(0);
  }

  /** Returns the event as it is appended to the history. */
  protected onRecord(op: NewOp): NewOp {
    return op;
  }

  /** Returns the history as it is checked and reported. */
  protected finalHistory(history: readonly NewOp[]): readonly NewOp[] {
    return history;
  }

  protected partition(node: NodeId): void {
    this.system.partition(node);
  }

  /** Returns the number of messages that the partition dropped. */
  protected heal(node: NodeId): number {
    return this.system.heal(node);
  }

  protected check(history: readonly NewOp[], stepsMax: number): Verdict {
    const checker = linearizable({ model: 'cas-register' });
    return checker.check(History.of(history), { faults: [], stepsMax }).valid;
  }
}

function operation({ random }: Context): Invocation {
  const key = random.int(KEYS);
  const value = random.int(VALUES);
  return random.pick<Invocation>([
    { f: 'read', key, value: null },
    { f: 'write', key, value },
    { f: 'cas', key, value: [random.int(VALUES), value] },
  ]);
}

/**
 * For a harness as a system: it makes small experiments, and is asked later for what it reported. There are
 * few different ones, so that each is made again and again, on other nodes and after faults, and must go the
 * same way.
 */
import { answered } from '../checkers/answered.ts';
import { type Experiment, type Report, testimony } from '../checkers/testimony/index.ts';
import type { Asked, Context, Generator, GeneratorEvent, Workload } from '../src/index.ts';
import { askedThen, delay } from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

/** An experiment is a dozen operations in itself: so many of them are as much as the load of others. */
const GAP_NS = 25_000_000;
const SEEDS = 40;
const LIE_RATIO = 0.3;
const RECALL_RATIO = 0.25;
/** Reports that may be asked for again. */
const KNOWN_MAX = 50;

type Place = Pick<Report, 'node' | 'number'>;

/** Asked for as long as no other is known; it may not be there. */
const FIRST: Place = { node: 'n1', number: 1 };

/** Remembers where reports are. */
class Experiments implements Generator {
  readonly #known: readonly Place[];

  constructor(known: readonly Place[] = []) {
    this.#known = known;
  }

  op(context: Context): Asked {
    const { random } = context;
    if (random.chance(RECALL_RATIO)) {
      const value = this.#known.length > 0 ? random.pick(this.#known) : FIRST;
      return askedThen({ f: 'recall', value }, context, this);
    }
    const value: Experiment = { seed: random.int(SEEDS), lies: random.chance(LIE_RATIO) };
    return askedThen({ f: 'experiment', value }, context, this);
  }

  update(_: Context, { op }: GeneratorEvent): Generator {
    const { node, number } = (op.value ?? {}) as Partial<Place>;
    if (op.type !== 'ok' || op.f !== 'experiment' || node === undefined || number === undefined) return this;
    return new Experiments([{ node, number }, ...this.#known].slice(0, KNOWN_MAX));
  }
}

const experiments: Workload = {
  name: 'experiments',
  summary: 'a harness records what happened, concludes what is right, and comes to the same each time',
  operations: [
    {
      f: 'experiment',
      takes: '{ seed, lies }: what is drawn from, and whether the system under test lies',
      gives: '{ node, number, history, verdict, requests, faults }: both accounts',
      doc: 'Makes an experiment on a small system, and keeps the report.',
    },
    {
      f: 'recall',
      takes: '{ node, number }',
      gives: 'the report; null where there is none',
      doc: 'Gives a report that was made before. Refuses (`fail`) where it can be seen to be damaged.',
    },
  ],
  generator: () => delay(GAP_NS, new Experiments()),
  checkers: (options) => [testimony(), answered(), ...usualCheckers(options)],
};

export default experiments;

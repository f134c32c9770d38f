/** The workload contract, applied to every workload in the catalog. */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { type Ending, play } from '../../src/core/generators/play.ts';
import {
  clients,
  type GeneratorLike,
  type History,
  type Invocation,
  KeyedRandom,
  limit,
  nodeIds,
  type Workload,
  type WorkloadOptions,
} from '../../src/index.ts';
import { sample, scaled } from '../tiers.ts';

const catalog = new Catalog();
const workloads = await catalog.all('workload');
const checkerNames = new Set(catalog.names('checker'));

const OPS = scaled(150, 600);
/** Enough for a workload's rarest operation to appear. */
const COVERING_OPS = 600;
const FINAL_OPS_MAX = 100_000;

/** Few and many threads, one node and several, short and long keys, a fixed number of keys. */
const OPTIONS: readonly WorkloadOptions[] = [
  { concurrency: 1, nodeCount: 1, opsPerKey: 10, keyCount: 0 },
  { concurrency: 10, nodeCount: 5, opsPerKey: 150, keyCount: 0 },
  { concurrency: 15, nodeCount: 5, opsPerKey: 20, keyCount: 3 },
  { concurrency: 7, nodeCount: 3, opsPerKey: 1, keyCount: 1 },
];

type Answers = Readonly<Record<string, unknown>>;

/** By workload and `f`: the responses that some later operations depend on. */
const ANSWERS: Readonly<Record<string, Answers>> = {
  sequence: { read: { value: [1, 2, 3] } },
  'test-commands': { setup: { commands: [{ service: 'n1', command: 'parallel_driver_a' }] } },
};

/** A seeded run of the generator against clients that sometimes fail or time out. */
function played(
  generator: GeneratorLike,
  options: WorkloadOptions,
  seed: number,
  answers: Answers = {},
): History {
  return play(clients(generator), {
    concurrency: options.concurrency,
    nodes: nodeIds(options.nodeCount),
    seed,
    end: ({ f }, { process, timeNs }) =>
      endingOf(new KeyedRandom(seed, `end ${process}`).at(timeNs), answers[f]),
  });
}

function endingOf(random: KeyedRandom, value: unknown): Ending {
  const latencyNs = 1000 + random.int(1_000_000);
  if (random.chance(0.05)) return null;
  if (random.chance(0.1)) return { type: 'info', error: 'timeout', latencyNs };
  if (random.chance(0.1)) return { type: 'fail', error: 'unavailable', latencyNs };
  return { type: 'ok', latencyNs, ...(value === undefined ? {} : { value }) };
}

function invocations(history: History): Invocation[] {
  return [...history].filter((op) => op.type === 'invoke');
}

it('the catalog has workloads', () => expect(workloads.length).toBeGreaterThan(0));

const table = workloads.map((workload) => [workload.name, workload] as const);

describe.each(table)('workload %s', (_, workload) => {
  const sampled = sample(OPTIONS, 1, workloads.indexOf(workload));

  it('has a description and documents its operations', () => {
    expect(workload.summary).toMatch(/\w+ \w+/);
    expect(workload.operations.length).toBeGreaterThan(0);
    for (const { f, takes, gives, doc } of workload.operations) {
      expect(f).toMatch(/^[a-z]+(-[a-z]+)*$/);
      for (const text of [takes, gives]) expect(text, f).not.toBe('');
      expect(doc, f).toMatch(/\w+ \w+/);
    }
    const names = workload.operations.map(({ f }) => f);
    expect(new Set(names).size).toBe(names.length);
  });

  it.each(sampled)('asks for its own operations, as many as are wanted: %j', (options) => {
    const history = played(limit(OPS, workload.generator(options)), options, 1);
    const asked = invocations(history);
    expect(asked).toHaveLength(OPS);
    checkDocumented(workload, asked);
  });

  it('uses every operation that it documents', () => {
    const used = new Set(OPTIONS.flatMap((options) => everything(workload, options).map(({ f }) => f)));
    expect([...used].sort()).toEqual(workload.operations.map(({ f }) => f).sort());
  });

  it.each(sampled)('ends its final operations: %j', (options) => {
    const final = workload.finalGenerator?.(options) ?? null;
    const asked = invocations(played(limit(FINAL_OPS_MAX, final), options, 1));
    expect(asked.length).toBeLessThan(FINAL_OPS_MAX);
    checkDocumented(workload, asked);
  });

  it.each(sampled)(
    'draws the same again from the same seed, and something else from another: %j',
    (options) => {
      const draws = (seed: number) => [...played(limit(OPS, workload.generator(options)), options, seed)];
      const first = draws(1);
      expect(draws(1)).toEqual(first);
      expect(draws(2)).not.toEqual(first);
    },
  );

  it.each(sampled)('names checkers that exist and that answer for any history: %j', (options) => {
    const checkers = workload.checkers(options);
    expect(checkers.length).toBeGreaterThan(0);
    for (const checker of checkers) expect(checkerNames).toContain(checker.name);
    const histories = [played(null, options, 1), played(limit(50, workload.generator(options)), options, 1)];
    for (const checker of checkers) {
      for (const history of histories) {
        const result = checker.check(history, { faults: [], stepsMax: 100_000 });
        expect([true, false, 'unknown']).toContain(result.valid);
      }
    }
  });
});

/** A run with its final operations. */
function everything(workload: Workload, options: WorkloadOptions): Invocation[] {
  const phases = [
    limit(COVERING_OPS, workload.generator(options)),
    workload.finalGenerator?.(options) ?? null,
  ];
  const isBare = workload.name === 'test-commands' && options.nodeCount === 1;
  const answers = isBare ? { setup: { commands: [], services: ['n1'] } } : ANSWERS[workload.name];
  return phases.flatMap((generator) => invocations(played(generator, options, 1, answers)));
}

function checkDocumented(workload: Workload, asked: readonly Invocation[]): void {
  const documented = workload.operations.map(({ f }) => f);
  expect(asked.filter(({ f }) => !documented.includes(f))).toEqual([]);
  const values = asked.map(({ value }) => value ?? null);
  expect(JSON.parse(JSON.stringify(values))).toEqual(values);
}

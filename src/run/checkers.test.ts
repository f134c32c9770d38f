import { describe, expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import { History } from '../core/history/history.ts';
import type { Scenario } from '../core/scenario.ts';
import { checkersOf } from './checkers.ts';

const catalog = new Catalog();

function configured(workload: string, checkerOptions: Record<string, string>) {
  const scenario = { workload, checkerOptions, nemeses: [], consistencyModels: [], nodes: 1, recoveryS: 1 };
  return checkersOf(scenario as unknown as Scenario, catalog);
}

const DELIVERED_TWICE = History.of(
  ['enqueue', 'dequeue', 'dequeue'].flatMap((f, i) => [
    { type: 'invoke' as const, process: 0, f, value: f === 'enqueue' ? 7 : null, timeNs: 2 * i },
    { type: 'ok' as const, process: 0, f, value: 7, timeNs: 2 * i + 1 },
  ]),
);

describe('--also-check', () => {
  const namesWith = async (extraCheckers: string[]) => {
    const scenario = {
      workload: 'register',
      extraCheckers,
      nemeses: [],
      consistencyModels: [],
      nodes: 1,
      recoveryS: 1,
    };
    return (await checkersOf(scenario as unknown as Scenario, catalog)).map(({ name }) => name);
  };

  it('adds the checkers that the workload lacks, once each', async () => {
    expect(await namesWith(['answered', 'stats', 'answered'])).toEqual([
      ...(await namesWith([])),
      'answered',
    ]);
  });

  it('rejects an unknown name', async () => {
    await expect(namesWith(['answerd'])).rejects.toThrow(
      /unknown checker "answerd"; did you mean "answered"/,
    );
  });
});

describe('--checker-option', () => {
  it.each([
    [{}, [false, false]],
    [{ duplicates: 'true' }, [true, true]],
    [{ 'queue.duplicates': 'true' }, [false, true]],
  ])('%j goes to the checkers that take it', async (options, verdicts) => {
    const checkers = await configured('queue', options);
    const check = (name: string) =>
      checkers.find((each) => each.name === name)!.check(DELIVERED_TWICE, { faults: [], stepsMax: 1e6 })
        .valid;
    expect(['total-queue', 'queue'].map(check)).toEqual(verdicts);
  });

  it('keeps the other options that the workload chose', async () => {
    const [checker] = await configured('register', { fast: 'false' });
    expect(checker!.configuration!.options).toEqual({
      model: 'cas-register',
      failObserves: true,
      fast: false,
    });
  });

  it.each([
    [
      { duplicate: 'true' },
      /no checker of this workload takes "duplicate" \(.*queue takes order, duplicates/,
    ],
    [{ 'qeue.order': 'fifo' }, /unknown checker "qeue"; did you mean "queue"/],
    [{ order: 'lifo' }, /option "order" of checker queue must be/],
  ])('%j is rejected', async (options, message) => {
    await expect(configured('queue', options)).rejects.toThrow(message);
  });

  it('can reach every option of every checker', async () => {
    for (const plugin of await catalog.all('checker')) {
      let known: string[] = [];
      try {
        plugin.create({ noSuchOption: 1 });
      } catch (error) {
        known = (error as { known: string[] }).known;
      }
      if (known.length > 0) expect(plugin.create({}).configuration, plugin.name).toBeDefined();
    }
  });
});

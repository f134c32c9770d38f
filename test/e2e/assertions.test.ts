/** Assertions from the program to the verdict, on the simulator and on real processes. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { run as runOnce, soak } from '../../src/api/testing.ts';
import type { Plan } from '../../src/core/plan.ts';
import { parseAssertionLine } from '../../src/index.ts';
import { resolveScenario, type ScenarioInput } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

const fixture = (name: string) => fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));
const TARGET = fixture('asserting/target.ts');

async function test(input: Partial<ScenarioInput>, plan?: Plan) {
  const scenario = await resolveScenario({ target: TARGET, timeLimitS: 0.5, rate: 100, seed: 1, ...input });
  const outcome = await run({ scenario, ...(plan && { plan }) });
  const result = outcome.results.find(({ checker }) => checker === 'assertions');
  const statuses = Object.fromEntries((result?.assertions ?? []).map((each) => [each.message, each.status]));
  return { ...outcome, result, statuses };
}

// As on the command line, Node maps an assertion's location to its source; vitest's formatter does not.
beforeEach(() => {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = undefined;
  return () => {
    Error.prepareStackTrace = prepareStackTrace;
  };
});

describe.each(['sim', 'local'])('assertions of an Env program on %s', (on) => {
  it('are all listed, and one that is not met leaves the run valid', async () => {
    // A valid run needs a success of every function, however long a real disk takes to sync.
    const steps = [{ f: 'read' }, { f: 'write', value: 1 }, { f: 'cas', value: [1, 2] }, { f: 'read' }];
    const plan: Plan = { version: 1, ops: steps.map((op) => ({ thread: 0, timeNs: 0, key: 0, ...op })) };
    const { valid, result, statuses } = await test({ on, settings: { lucky: 0 }, opTimeoutS: 60 }, plan);
    expect(statuses).toEqual({
      lucky: 'unmet',
      'the lucky path': 'unmet',
      'operations have a key': 'passed',
      'within the limit': 'passed',
    });
    expect(result?.summary).toBe('4 assertions: 2 passed, 2 not met in this run');
    expect(valid).toBe(true);
  });

  it('make the run invalid with the first violation of a node or a client', async () => {
    const { valid, result, reasons, statuses } = await test({ on, settings: { lucky: 1, limit: 0 } });
    expect(valid).toBe(false);
    expect(reasons[0]).toMatch(/^assertions: unreachable "a limit of zero" was reached on c\d+ at/);
    expect(result?.anomalies[1]).toMatchObject({
      type: 'always-violated',
      detail: { node: 'n1' },
      steps: [expect.stringMatching(/^The assertion is at .*target.*:\d+\.$/), 'Details: {"requests":1}'],
    });
    expect(statuses).toMatchObject({ lucky: 'passed', 'the lucky path': 'passed' });
  });
});

it('does not change a simulated run, also under kills', async () => {
  const scenario = { nemeses: ['kill'], timeLimitS: 3, nemesisIntervalS: 0.3, recoveryS: 6 };
  const asserting = await test(scenario);
  const plain = await test({ ...scenario, target: fixture('my-target.ts') });
  expect(asserting.statuses['within the limit']).toBe('passed');
  expect(plain.result).toBeUndefined();
  expect(asserting.trace!.hash).toBe(plain.trace!.hash);
});

describe('an assertion that must be met once', () => {
  const tested = { target: TARGET, timeLimitS: 0.5, nemeses: [] };

  it('makes a soak unknown if no seed meets it, but not a single run', async () => {
    const unlucky = { ...tested, settings: { lucky: 0 } };
    expect(await soak({ ...unlucky, seeds: 2 })).toMatchObject({
      valid: 'unknown',
      reasons: [
        'no seed met the assertion sometimes "lucky": never true',
        'no seed met the assertion reachable "the lucky path": never reached',
      ],
    });
    expect((await runOnce(unlucky)).valid).toBe(true);
  });

  it('is met by any one seed', async () => {
    const drawn = await Promise.all([0, 1, 2, 3].map((seed) => resolveScenario({ ...tested, seed })));
    expect(new Set(drawn.map(({ settings }) => settings.lucky!.value))).toEqual(new Set([0, 1]));
    expect((await soak({ ...tested, seeds: 4 })).valid).toBe(true);
  });
});

describe('assertions of an external server', () => {
  const target = fixture('asserting/server.ts');

  it('are read from both files, and from its client', async () => {
    const { valid, statuses } = await test({ target });
    expect(statuses).toEqual({
      'with an SDK': 'failed',
      'without an SDK': 'passed',
      'in the client': 'passed',
    });
    expect(valid).toBe(false);
  });

  it('count even if the server never becomes ready', async () => {
    const { valid, reasons } = await test({ target, settings: { crash: 'at-start' } });
    expect(valid).toBe(false);
    expect(reasons[0]).toContain('always "with an SDK" was false on n1');
  });
});

it('writes the first pass and the first failure of a standalone process to its file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-assertions-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const program = `
    import { always } from '${new URL('../../dist/src/index.js', import.meta.url)}';
    const cycle = {};
    cycle.self = cycle;
    for (const i of [1n, 2n, 3n, 4n]) always(i < 3n, 'small', i < 3n ? { i } : cycle);`;
  const env = { ANTITHESIS_OUTPUT_DIR: directory };
  await execa(process.execPath, ['--input-type=module', '-e', program], { env });
  const lines = readFileSync(join(directory, 'sdk.jsonl'), 'utf8').trim().split('\n');
  expect(lines.map(parseAssertionLine)).toMatchObject([
    { kind: 'always', message: 'small', condition: true, details: { i: '1' } },
    { condition: false, details: expect.stringContaining('not serializable') },
  ]);
});

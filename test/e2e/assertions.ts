/** Runs of a target with assertions, and the tests that every deployment must pass. */
import { fileURLToPath } from 'node:url';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../src/core/plan.ts';
import { resolveScenario, type ScenarioInput } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

export const fixture = (name: string): string =>
  fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));
export const TARGET: string = fixture('asserting/target.ts');

export async function test(input: Partial<ScenarioInput>, plan?: Plan) {
  const scenario = await resolveScenario({ target: TARGET, timeLimitS: 0.5, rate: 100, seed: 1, ...input });
  const outcome = await run({ scenario, ...(plan && { plan }) });
  const result = outcome.results.find(({ checker }) => checker === 'assertions');
  const statuses = Object.fromEntries((result?.assertions ?? []).map((each) => [each.message, each.status]));
  return { ...outcome, result, statuses };
}

export function envProgramTests(on: string): void {
  describe(`assertions of an Env program on ${on}`, () => {
    // As on the command line, Node maps an assertion's location to its source; vitest's formatter does not.
    beforeEach(() => {
      const { prepareStackTrace } = Error;
      Error.prepareStackTrace = undefined;
      return () => {
        Error.prepareStackTrace = prepareStackTrace;
      };
    });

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
}

/** Every duration takes a unit, and a bare number keeps its meaning. */
import { expect, it } from 'vitest';
import { maelstromScenario } from '../../src/cli/maelstrom/scenario.ts';
import { scenarioInput } from '../../src/cli/options/scenario-options.ts';
import { readSchedule } from '../../src/cli/options/schedule-file.ts';
import { parse } from '../../src/cli/parse.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { parseDuration } from '../../src/core/quantity.ts';
import { settingValues } from '../../src/core/setting.ts';
import { parseCheckerOption } from '../../src/core/verdict/checker.ts';
import { resolveSettings } from '../../src/target/resolve-settings.ts';
import { InProcessUser } from './in-process.ts';

const optionsOf = async (words) => (await parse(words.split(' '))).options;

it('parses units, and rejects what is not a duration', () => {
  const seconds = (texts) => texts.map((text) => parseDuration(text, 's'));
  expect(seconds([2, '1e3', '70ms', '2 s', '1.5m', '1h1m30s'])).toEqual([2, 1000, 0.07, 2, 90, 3690]);
  expect(new Set(seconds(['', 's', '2x', '1m30', '2MB', 'Infinity']))).toEqual(new Set([undefined]));
});

it.each([
  ...['time-limit', 'recovery', 'op-timeout', 'start-timeout', 'nemesis-interval'].map((name) => [
    name,
    '2m',
    '120',
  ]),
  ['quiet', '500ms/1m', '0.5/60'],
  ['branch', '3250ms:17', '3.25:17'],
])('--%s %s means %s', async (name, withUnit, bare) => {
  const inputOf = async (value) => scenarioInput(await optionsOf(`test raft --${name} ${value}`));
  expect(await inputOf(withUnit)).toEqual(await inputOf(bare));
  await expect(inputOf('soon')).rejects.toThrow('not "soon"');
});

it("keeps Maelstrom's milliseconds", async () => {
  const options = await optionsOf(
    'maelstrom test --bin x --latency 1s --max-latency 50 --init-timeout 500ms',
  );
  const { settings } = await maelstromScenario(options, []);
  expect(settings).toMatchObject({ latency: 1000, 'max-latency': 50, 'init-timeout': 0.5 });
});

it('converts a setting or a checker option to the unit in its name', () => {
  const target = {
    clients: {},
    settings: { leaseMs: { default: 1 }, waitS: { default: 1 }, opsPerS: { default: 1 } },
  };
  const resolved = (given) => settingValues(resolveSettings(target, { given }));
  expect(resolved({ leaseMs: '2s', waitS: '2m' })).toMatchObject({ leaseMs: 2000, waitS: 120 });
  expect(() => resolved({ opsPerS: '2s' })).toThrow('must be a number');
  expect(['boundMs', 'init'].map((name) => parseCheckerOption(name, '2s').value)).toEqual([2000, '2s']);
});

it('reads units in suites and schedules', async () => {
  const { dir } = new InProcessUser({
    'suite.yaml': 'budget: 30m\nshrink: 1m30s\ntests: [{ targets: raft }]',
    'schedule.yaml': '- { at: 5s, fault: kill, for: 250ms }',
  });
  expect(await readSuite(`${dir}/suite.yaml`)).toMatchObject({ budgetS: 1800, shrinkS: 90 });
  expect((await readSchedule(`${dir}/schedule.yaml`)).faults).toMatchObject([{ atS: 5, forS: 0.25 }]);
});

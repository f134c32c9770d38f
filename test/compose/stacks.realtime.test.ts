/** Compose projects from the file to the verdict. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { scenarioInput } from '../../src/cli/options/scenario-options.ts';
import { parse } from '../../src/cli/parse.ts';
import type { FaultRecord } from '../../src/index.ts';
import { assemble } from '../../src/run/assemble.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { User } from '../cli/user.ts';
import { gates } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';
import {
  buildRedisImage,
  CAN_RUN,
  EXAMPLE,
  leftovers,
  RUN_MS_MAX,
  SHELL_LESS,
  start,
  title,
} from './compose-user.ts';

async function test(user: User, words: string) {
  const { stdout, stderr, exitCode } = await start(user, `test ${words} --seed 1 --no-report --json`);
  expect(exitCode, stdout + stderr).toBeLessThan(254);
  expect(await leftovers(user)).toEqual([]);
  const { run } = JSON.parse(stdout);
  const log = (node: string) => user.read('runs', run.split('/').at(-1), 'logs', `${node}.log`);
  return { ...JSON.parse(user.read('runs', run.split('/').at(-1), 'result.json')), log };
}

// Whether a kill loses an order depends on timing. test/deployments/laptop-containers has the controls of the
// test commands and of target.ts.
nightly(() => {
  describe.runIf(CAN_RUN)(title('the example stack'), { timeout: RUN_MS_MAX }, () => {
    beforeAll(buildRedisImage, RUN_MS_MAX);

    it.each([
      ['lossy.yaml', false, /^exactly-once: /],
      ['compose.yaml', true, /^$/],
      [
        'lossy.yaml -w test-commands',
        false,
        /^assertions: always "every acknowledged order is shipped" was false on tester/,
      ],
      ['lossy.ts', false, /^total-queue: /],
    ] as const)('%s is %s when the worker is killed', async (file, valid, reason) => {
      // The lossy worker holds a batch whenever orders are arriving, so a kill under load loses one.
      const kills = [6, 8].map((at) => `- { at: ${at}, fault: kill, on: [worker], for: 0.1 }`);
      const user = new User({ 'kills.yaml': kills.join('\n') });
      const faults = '--schedule kills.yaml -t 9 --recovery 5';
      const load = file.endsWith('test-commands') ? '--concurrency 2' : '--rate 30 --op-timeout 20';
      const result = await test(user, `${EXAMPLE}/${file} ${faults} ${load}`);
      expect(result.reasons[0] ?? '').toMatch(reason);
      expect(result.valid).toBe(valid);
    });
  });
});

describe.runIf(CAN_RUN)(title('the commands of the guide'), () => {
  const guide = ['guides', 'reference']
    .map((part) => readFileSync(new URL(`../../docs/${part}/compose.md`, import.meta.url), 'utf8'))
    .join('\n');
  const commands = [...guide.matchAll(/^npx --no-install faultline test (.+)$/gm)].map(([, words]) => words!);

  it.each(commands)('%s', async (words) => {
    const [file, ...flags] = words.split(' ');
    const { options } = await parse(['test', `${EXAMPLE}/${file}`, ...flags]);
    const catalog = new Catalog();
    const parts = await assemble(await resolveScenario(await scenarioInput(options), catalog), catalog);
    expect(parts.nodes).toEqual(['api', 'redis', 'tester', 'worker']);
  });
});

describe.runIf(CAN_RUN)(title('images without a shell'), { timeout: RUN_MS_MAX }, () => {
  it('get every kind of fault, run test commands and report assertions', async () => {
    const user = new User({
      'faults.yaml': [
        '- { at: 0.1, fault: packet, on: [all, duplicate], for: 0.3 }',
        '- { at: 0.2, fault: pause, on: [leaf-2], for: 0.1 }',
        '- { at: 0.5, fault: partition, on: [hub], for: 0.3 }',
        '- { at: 0.6, fault: kill, on: [hub, leaf-1], for: 0.1 }',
      ].join('\n'),
      ...gates(
        { before: 'start-packet', log: 'hub', match: /hub hears leaf/ },
        { before: 'start-packet', log: 'leaf-1', match: /leaf hears hub/ },
        { before: 'start-packet', log: 'leaf-2', match: /leaf hears hub/ },
        // A network fault takes effect only if there is traffic.
        { before: 'stop-packet', log: 'hub', match: /sent/, times: 40, isNew: true },
        { after: 'start-partition', log: 'hub', match: /sent/, times: 5, isNew: true },
        { after: 'start', log: 'hub', match: / started\n/, times: 2 },
        { after: 'start', log: 'leaf-1', match: / started\n/, times: 2 },
      ),
    });
    const { valid, reasons, results, faults, scenario, log } = await test(
      user,
      `${SHELL_LESS} --schedule faults.yaml -t 8 --recovery 1`,
    );
    expect(reasons).toEqual([]);
    expect(valid).toBe(true);
    expect(scenario.nodeNames).toEqual(['hub', 'leaf-1', 'leaf-2', 'tester']);
    expect(
      faults
        .filter(({ effectCount }: FaultRecord) => effectCount > 0)
        .map(({ nemesis }: FaultRecord) => nemesis)
        .sort(),
    ).toEqual(['kill', 'packet', 'partition', 'pause']);
    expect(results).toMatchObject([
      {
        checker: 'test-commands',
        stats: {
          'first_greet.mjs in tester': { passed: 1 },
          'singleton_driver_loop.mjs in tester': { killed: 1 },
          'eventually_alone.mjs in tester': { passed: 1 },
        },
      },
      { checker: 'node-health', valid: true },
      {
        checker: 'assertions',
        assertions: [
          { message: 'hub hears leaf', nodes: ['hub'] },
          { message: 'leaf hears hub', nodes: ['leaf-1', 'leaf-2'] },
        ],
      },
    ]);
    expect(results[0].stats).toHaveProperty(['anytime_idle.mjs in tester']);
    expect(results[0].stats).not.toHaveProperty(['helper_never_run.mjs in tester']);
    expect(log('migrate')).toContain('migrated $HOME');
    expect(log('tester')).toContain('first_greet.mjs: first as user 4242');
    const starts = (node: string) => log(node).match(/ started$/gm)?.length;
    expect(['hub', 'leaf-1', 'leaf-2'].map(starts)).toEqual([2, 2, 1]);
  });
});

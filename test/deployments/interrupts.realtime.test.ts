/** An interrupt ends a real run whose server hangs, although the start timeout is a day. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';

import { scratchDirectory } from '../setup/scratch.ts';
import { scaled } from '../tiers.ts';
import { fault } from './life-cycle.ts';

const TARGET = path.join(import.meta.dirname, '../fixtures/hanging-start/target.mjs');
const DAY_S = 86_400;

it.each([
  ['start', 'local'],
  ['restart', 'netns'],
  ...scaled(
    [],
    [
      ['start', 'netns'],
      ['restart', 'local'],
      ['setUp', 'local'],
      ['health', 'local'],
    ],
  ),
])('an interrupt ends a run that hangs in its %s on %s', async (hangsIn, on) => {
  const catalog = new Catalog();
  const faults = { schedule: { file: 'faults.yaml', faults: [fault('kill', ['all'], 0.1, 0.1)] } };
  const input = { target: TARGET, on, seed: 1, rate: 50, startTimeoutS: DAY_S, settings: { hangsIn } };
  const limits = hangsIn === 'restart' ? { ...faults, timeLimitS: DAY_S } : { timeLimitS: 0.2, recoveryS: 0 };
  const scenario = await resolveScenario({ ...input, ...limits }, catalog);
  const interrupt = new AbortController();
  const pids = [];
  const log = ({ text }) => {
    pids.push(...(/^hanging as process (\d+)$/.exec(text)?.slice(1) ?? []));
    if (pids.length > 0) interrupt.abort();
  };
  const isInHook = hangsIn === 'setUp' || hangsIn === 'health';
  if (isInHook) process.once('hook-hangs', () => interrupt.abort());
  const recorder = { dir: scratchDirectory('faultline-interrupt-'), op() {}, log };
  const { valid, causes } = await run({ scenario, catalog, recorder, signal: interrupt.signal });
  expect(valid).toBe('unknown');
  // A soak discards a seed with this code, which its deadline has cut off.
  expect(causes.map(({ code }) => code)).toContain('interrupted');
  expect(pids.map((pid) => existsSync(`/proc/${pid}`))).toEqual(isInHook ? [] : [false]);
});

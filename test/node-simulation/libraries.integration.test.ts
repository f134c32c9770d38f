/**
 * Network libraries run unmodified under faults, and a scenario has the same trace in a process that has run
 * others before as in a fresh one.
 */

import { beforeAll, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { faultline } from '../contract/faultline.ts';
import { requireFindingsPackages } from '../findings-packages.ts';
import { sample, scaled } from '../tiers.ts';

const FRAMEWORKS = './test/fixtures/node-frameworks/target.ts';
const SUBJECTS: readonly { name: string; target: string; settings?: Record<string, string> }[] = [
  { name: 'express, undici', target: FRAMEWORKS, settings: { framework: 'express', client: 'undici' } },
  { name: 'koa, undici.fetch', target: FRAMEWORKS, settings: { framework: 'koa', client: 'undici-fetch' } },
  { name: 'socket.io, ws', target: './examples/npm/socket.io/target.ts' },
  { name: 'aedes, mqtt', target: './examples/npm/aedes/target.ts' },
  { name: 'node:http, fetch', target: FRAMEWORKS },
];
const SEEDS = Array.from({ length: scaled(1, 2) }, (_, seed) => seed);
const NEMESES = ['partition', 'packet', 'kill', 'pause'];
const catalog = new Catalog();

beforeAll(requireFindingsPackages);

it.each(sample(SUBJECTS, 1, 2).flatMap((subject) => SEEDS.map((seed) => ({ ...subject, seed }))))(
  '$name, seed $seed',
  { timeout: 300_000 },
  async ({ target, settings = {}, seed }) => {
    const options = { nemesisIntervalS: 0.5, timeLimitS: 2, recoveryS: 1, rate: 20, keyCount: 3, seed };
    const scenario = await resolveScenario(
      { target, on: 'sim', settings, nemeses: NEMESES, ...options },
      catalog,
    );
    if (seed === 0) await run({ scenario: { ...scenario, seed: 1000 }, catalog });
    const warm = await run({ scenario, catalog });
    expect([...warm.history].some((op) => op.type === 'ok')).toBe(true);
    const words = reproduceCommand(scenario).split(' ').slice(3);
    const { stdout, stderr, exitCode } = await faultline([...words, '--no-report', '--json']);
    expect(stdout, `exit code ${exitCode}: ${stderr}`).not.toBe('');
    expect(JSON.parse(stdout).traceHash, stderr).toBe(warm.trace!.hash);
  },
);

/** What a Node program and its peer observe in a graceful stop: the same on every deployment. */

import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { EXHAUSTIVE } from '../tiers.ts';

const target = path.join(import.meta.dirname, '../fixtures/shutdown/target.mjs');
const TIMEOUT_MS = 180_000;
/** Real processes may be slow to respond, and no fault comes unless they do within the time limit. */
const REAL_TIME = { timeLimitS: 3, checkerOptions: { 'availability.boundMs': 60_000 } };

export function scheduled(...faults) {
  const defaults = { on: [], forS: 0.1, settings: {}, line: 1 };
  return { file: 'faults.yaml', faults: faults.map((each) => ({ ...defaults, ...each })) };
}

/** Also returns what each node has logged after `saw`. */
export async function runShutdown(input) {
  const dir = mkdtempSync(path.join(tmpdir(), 'shutdown-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const catalog = new Catalog();
  const defaults = { target, seed: 1, rate: 10, timeLimitS: 1, recoveryS: 1 };
  const margins = input.on === 'sim' ? {} : REAL_TIME;
  const scenario = await resolveScenario({ ...defaults, ...margins, ...input }, catalog);
  const saw = {};
  const log = ({ node, text }) => {
    if (text.startsWith('saw ')) saw[node] = [...(saw[node] ?? []), text.slice(4)];
  };
  const outcome = await run({ scenario, catalog, recorder: { dir, op() {}, log } });
  return { ...outcome, saw, server: saw['server-1'], peer: saw['peer-1'] };
}

const ANSWERED = ['busy response late', 'busy closed false'];
const CUT = ['busy ECONNRESET socket hang up', 'busy closed false'];

const CASES = {
  default: { ended: 'SIGTERM', server: [], busy: CUT },
  close: { ended: 'exit code 0', server: ['SIGTERM 15', 'server closed', 'exit 0'], busy: ANSWERED },
  'keep-alive': { ended: 'SIGKILL after the grace period', server: ['SIGTERM 15'], busy: ANSWERED },
  exit: { ended: 'exit code 3', server: ['SIGINT 2', 'exit 3'], busy: CUT, signal: 'SIGINT' },
  throw: { ended: 'exit code 1', server: ['SIGTERM 15', 'exit 1'], busy: CUT },
  raise: { ended: 'SIGTERM', server: ['SIGTERM 15'], busy: CUT },
};

/** `more` gives further fields of the scenario. */
export function shutdownTests(on: string, modes = Object.keys(CASES), more = () => ({})) {
  it.each(modes)(
    'a server in the mode "%s" and its peer observe a restart as on Node',
    { timeout: TIMEOUT_MS },
    async (mode) => {
      const { ended, server, busy, signal = 'SIGTERM' } = CASES[mode];
      const graceMs = mode === 'keep-alive' ? 2000 : 60_000;
      const schedule = scheduled({
        fault: 'restart',
        on: ['server'],
        atS: 0.5,
        settings: { graceMs },
        texts: { signal },
      });
      const seen = await runShutdown({ on, settings: { mode }, schedule, ...more() });
      expect(seen.valid, seen.reasons.join()).toBe(true);
      expect(seen.faults).toMatchObject([
        {
          effectCount: 1,
          evidence: { signal, ended: { 'server-1': ended }, unreadRequests: { 'server-1': 0 } },
        },
      ]);
      if (mode === 'keep-alive')
        expect(seen.faults[0].evidence.shutdownMs['server-1']).toBeGreaterThan(graceMs - 10);
      expect(seen.server).toEqual(['listening as v3', ...server, 'listening as v3']);
      expect(seen.peer.filter((line) => line.startsWith('busy'))).toEqual(busy);
      expect(seen.peer.filter((line) => line.startsWith('idle'))).toEqual([
        'idle response at once',
        'idle closed false',
      ]);
    },
  );

  // In CI, `installationTest` upgrades real processes.
  if (EXHAUSTIVE || on === 'sim')
    it('upgrades and rolls back the nodes whose command differs', { timeout: TIMEOUT_MS }, async () => {
      const schedule = scheduled(
        ...['rollback', 'upgrade', 'upgrade', 'upgrade', 'rollback'].map((fault, i) => ({
          fault,
          atS: 0.2 + i / 10,
        })),
      );
      const seen = await runShutdown({ on, schedule, ...more() });
      expect(seen.valid, seen.reasons.join()).toBe(true);
      expect(seen.server.flatMap((line) => /v\d/.exec(line) ?? [])).toEqual(['v1', 'v2', 'v3', 'v2']);
      expect(seen.faults.map(({ evidence }) => evidence.version?.['server-1'])).toEqual([
        undefined,
        'v1 to v2',
        'v2 to v3',
        undefined,
        'v3 to v2',
      ]);
    });
}

/** The other installation is this one, with an entry point that logs a line. */
export function installationTest(on: string, more = () => ({})) {
  it('a program on Env starts from another installation', { timeout: TIMEOUT_MS }, async () => {
    const installation = mkdtempSync(path.join(tmpdir(), 'installation-'));
    onTestFinished(() => rmSync(installation, { recursive: true, force: true }));
    for (const part of [
      'package.json',
      'dist/bundle',
      'dist/checkers',
      'dist/src',
      'dist/targets',
      'dist/workloads',
    ])
      cpSync(path.join(import.meta.dirname, '../..', part), path.join(installation, part), {
        recursive: true,
        filter: (source) => !/\.(map|d\.ts)$/.test(source),
      });
    appendFileSync(path.join(installation, 'dist/src/host.js'), "\nconsole.error('saw previous');\n");
    const schedule = scheduled({ fault: 'upgrade', atS: 0.2 }, { fault: 'rollback', on: ['n2'], atS: 0.5 });
    const input = {
      target: 'crdt',
      on,
      nodes: 2,
      rate: 200,
      schedule,
      recoveryS: 3,
      checkerOptions: {},
      nemesisOptions: { installation },
    };
    const { valid, reasons, saw } = await runShutdown({ ...input, ...more() });
    expect(valid, reasons.join()).toBe(true);
    expect(saw).toEqual({ n1: ['previous'], n2: ['previous', 'previous'] });
  });
}

/** The server holds its requests, so by the time of the signal every client is waiting for one. */
export function inFlightTests(on: string) {
  it.each([
    ['close', true],
    ['default', false],
  ])('graceful-shutdown finds the mode "%s" valid: %s', { timeout: TIMEOUT_MS }, async (mode, isValid) => {
    const { results } = await runShutdown({
      ...{ on, settings: { mode }, extraCheckers: ['graceful-shutdown'], timeLimitS: 4, opTimeoutS: 30 },
      target: path.join(target, '../slow.mjs'),
      schedule: scheduled({ fault: 'restart', atS: 3 }),
    });
    const { valid, summary } = results.find(({ checker }) => checker === 'graceful-shutdown');
    expect(valid, summary).toBe(isValid);
  });
}

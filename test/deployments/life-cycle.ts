/** The life cycle of servers, the same on every deployment: order, readiness, restarts and health. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { EXHAUSTIVE } from '../tiers.ts';

const FIXTURE = path.join(import.meta.dirname, '../fixtures/life-cycle/target.mjs');

/** How long the front end waits for a paused back end. A real process may be descheduled for seconds. */
const startTimeoutS = (on) => (on === 'sim' ? 0.8 : 4);
/** On a real deployment, a slow response must not be an outage. */
const REAL_TIME = { timeLimitS: 2, recoveryS: 1, checkerOptions: { 'availability.boundMs': 60_000 } };

export const fault = (name, on, atS, forS) => ({ fault: name, on, atS, forS, settings: {}, line: 1 });

function createFileAfterHeal(disk, file) {
  const free = disk.free.bind(disk);
  disk.free = async (nodes) => {
    const effect = await free(nodes);
    writeFileSync(file, '');
    return effect;
  };
}

/** Runs the fixture with further fields for its front end. Also returns the cluster's exits and health. */
export async function runLifeCycle({ on = 'sim', mode = 'correct', front = {}, faults = [], plan, ...more }) {
  const directory = mkdtempSync(path.join(tmpdir(), 'life-cycle-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const target = path.join(directory, 'target.mjs');
  const source = `import { lifeCycle } from ${JSON.stringify(FIXTURE)};`;
  writeFileSync(target, `${source} export default lifeCycle(${JSON.stringify(front)});`);
  const catalog = new Catalog();
  const schedule = faults.length === 0 ? {} : { schedule: { file: 'faults.yaml', faults } };
  const needsTimeout = on === 'sim' || faults.some((each) => each.fault === 'pause');
  const settings = { mode, startTimeoutMs: needsTimeout ? startTimeoutS(on) * 1000 : 60_000 };
  if (on !== 'sim' && mode.startsWith('disk-')) settings.healedFile = path.join(directory, 'healed');
  const input = { target, on, seed: 1, rate: 10, timeLimitS: 3, recoveryS: 2, settings };
  const scenario = await resolveScenario(
    { ...input, ...(on !== 'sim' && REAL_TIME), ...schedule, ...more },
    catalog,
  );
  const { plugin } = await catalog.find('deployment', on);
  const { start } = plugin;
  const seen = { exits: [], health: undefined, hashes: [] };
  plugin.start = async (spec) => {
    const cluster = await start.call(plugin, spec);
    const [ready, health, close] = ['ready', 'health', 'close'].map((name) => cluster[name].bind(cluster));
    if (settings.healedFile) createFileAfterHeal(cluster.faults.disk, settings.healedFile);
    let isReady = false;
    cluster.ready = async () => {
      await ready();
      isReady = true;
    };
    cluster.health = async () => {
      seen.hashes.push(cluster.trace?.hash);
      seen.health = await health();
      seen.hashes.push(cluster.trace?.hash);
      return seen.health;
    };
    cluster.close = async () => {
      if (isReady && seen.health === undefined) await cluster.health();
      await close();
      seen.exits = cluster.exits;
    };
    return cluster;
  };
  try {
    const outcome = await run({ scenario, catalog, plan });
    const problems = (seen.health ?? []).flatMap(({ node, problem }) =>
      problem ? `${node} ${problem}` : [],
    );
    return { ...outcome, ...seen, problems, scenario };
  } finally {
    plugin.start = start;
  }
}

export function lifeCycleTests(on: string) {
  exitTests(on);
  supervisorTests(on);
}

/** The cases that depend on how a deployment reports the starts and exits of its processes. */
export function exitTests(on: string) {
  // In CI, only the simulator tests the restart policies, which all deployments share.
  const testsPolicies = EXHAUSTIVE || on === 'sim';

  it('nodes that restart together keep their order, and no kill is an exit', async () => {
    const { valid, reasons, exits, health } = await runLifeCycle({
      on,
      faults: [fault('kill', ['all'], 0.5, 0.5)],
    });
    expect(valid, reasons.join()).toBe(true);
    expect(exits).toEqual([]);
    expect(health).toEqual([
      { node: 'back-1', probe: 'port' },
      { node: 'front-1', probe: 'ready' },
    ]);
  });

  if (testsPolicies)
    it('a policy restarts a node that fails fast during the first start', async () => {
      const { counts, exits, problems } = await runLifeCycle({
        on,
        // Otherwise the front end would fail only if it were the faster one to start.
        mode: 'rejects-once',
        front: { after: [], restart: 'on-failure' },
        timeLimitS: 1,
      });
      expect(counts.ok).toBeGreaterThan(0);
      expect(exits.length).toBeGreaterThan(0);
      expect(exits.every(({ isRestarted }) => isRestarted)).toBe(true);
      expect(problems).toEqual([]);
    });

  it("a crash leads with the program's error, and the final heal does not hide it", async () => {
    const faults = [fault('kill', ['back'], 2, 0.2)];
    const { exits, problems } = await runLifeCycle({ on, mode: 'crash-once', faults, timeLimitS: 3 });
    expect(exits).toMatchObject([{ node: 'front-1' }]);
    expect(exits[0].isRestarted).toBeUndefined();
    expect(exits[0].reason).toMatch(/^uncaught TypeError: Cannot read .*, at .*server\.mjs:\d+.*exit code 1/);
    expect(exits[0].crash).toMatchObject({
      errorClass: 'TypeError',
      frame: { file: 'server.mjs' },
      exitCode: 1,
    });
    expect(problems).toEqual([expect.stringMatching(/^front-1 is not running: .*TypeError/)]);
  });

  if (testsPolicies)
    it('on-failure does not restart a node after exit code 0', async () => {
      const front = { restart: 'on-failure' };
      const { exits } = await runLifeCycle({ on, mode: 'quits', front, timeLimitS: 2 });
      expect(exits.map(({ isRestarted }) => isRestarted)).toEqual([undefined]);
    });
}

/** Further decisions of the supervisor, which all deployments share. */
export function supervisorTests(on: string) {
  it.each(['kill', 'pause'])('a restart waits for a dependency under a %s', async (name) => {
    // A front end that starts early exits at once after a kill, and times out during a pause.
    const forS = name === 'pause' ? startTimeoutS(on) + 1.7 : 2.5;
    const faults = [fault(name, ['back'], 0.3, forS), fault('kill', ['front'], 0.5, 0.2)];
    const { valid, reasons, exits } = await runLifeCycle({ on, faults, timeLimitS: forS + 0.5 });
    expect(exits).toEqual([]);
    expect(valid, reasons.join()).toBe(true);
  });

  it('a node that cannot restart after a kill has exited', async () => {
    const faults = [fault('kill', ['front'], 0.5, 0.2)];
    const { exits, problems } = await runLifeCycle({ on, mode: 'no-restart', faults, timeLimitS: 1 });
    expect(exits.map(({ reason }) => reason)).toEqual([expect.stringMatching(/^uncaught SyntaxError/)]);
    expect(problems).toHaveLength(1);
  });

  it('a start under an earlier fault is retried, until it fails without faults too', async () => {
    const faults = [fault('kill', ['front-2'], 0.3, 1.5), fault('kill', ['front-1'], 0.5, 0.2)];
    const { exits, valid } = await runLifeCycle({ on, mode: 'no-restart', front: { count: 2 }, faults });
    const restarts = exits.filter(({ node }) => node === 'front-1').map(({ isRestarted }) => isRestarted);
    expect([restarts[0], restarts.at(-1), valid]).toEqual([true, undefined, false]);
  });

  it('a node that stays up for a second at a time is not healthy', async () => {
    const { exits, problems } = await runLifeCycle({
      on,
      mode: 'crash-loop',
      front: { restart: 'always' },
      timeLimitS: 3,
    });
    expect(exits.every(({ isRestarted }) => isRestarted)).toBe(true);
    expect(problems).toEqual([expect.stringMatching(/^front-1 keeps exiting .*TypeError/)]);
  });
}

/**
 * State invariants, from a target's monitor to the verdict. test/contract/bugs.test.ts replays the violations
 * that need a search.
 */

import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { Settings } from '../../src/index.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { tryOut } from '../../src/run/trial.ts';
import { run } from '../../src/run.ts';

const fixture = (name: string) => fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));

async function test(settings: Settings, target = 'monitored.ts', options = {}) {
  const input = { target: fixture(target), timeLimitS: 0.5, rate: 100, seed: 1, settings, ...options };
  const scenario = await resolveScenario(input);
  const outcome = await run({ scenario });
  return { ...outcome, scenario, result: outcome.results.find(({ checker }) => checker === 'invariants') };
}

describe('the invariants of a target', () => {
  it('leave a run valid while they hold', async () => {
    const { valid, result } = await test({});
    expect(valid).toBe(true);
    expect(result?.summary).toMatch(/^the target's checks .* held after each of \d\d+ events$/);
  });

  it('report the first violation, with its name, time and nodes', async () => {
    const { valid, reasons, result } = await test({ limit: 3 });
    expect(valid).toBe(false);
    expect(reasons).toEqual([
      expect.stringMatching(/^invariants: limit violated at 0\.0\d\d s on n1: 4 requests$/),
    ]);
    expect(result?.anomalies).toMatchObject([
      { type: 'limit', atNs: expect.any(Number), detail: { nodes: ['n1'] } },
    ]);
  });

  it('do not change the run, even when violated', async () => {
    const plain = await test({}, 'my-target.ts');
    expect(plain.result).toBeUndefined();
    expect((await test({ limit: 3 })).trace!.hash).toBe(plain.trace!.hash);
  });

  it('can be turned off, in the run and in its reproduce command', async () => {
    const { valid, result, scenario } = await test({ limit: 3 }, 'monitored.ts', { invariants: false });
    expect([valid, result]).toEqual([true, undefined]);
    expect(reproduceCommand(scenario)).toContain(' --no-invariants ');
  });

  it('see messages, log events, files and whether a fault has started', async () => {
    const seen = async (options) => {
      const { result } = await test({ isReporting: true }, 'monitored.ts', options);
      return JSON.parse(result.anomalies[0].message.replace(/^seen violated at [\d.]+ s: /, ''));
    };
    const calm = await seen({});
    expect(calm).toMatchObject({ logged: [{ name: 'ready', registers: 0 }], isBeforeHandler: true });
    expect(calm.faultFree).toEqual([true]);
    expect(calm.messages).toBeGreaterThan(20);
    expect(calm.files['registers.json']).toBeGreaterThan(2);
    const pause = { fault: 'pause', on: ['n1'], atS: 0.2, forS: 0.1, settings: {}, line: 1 };
    expect((await seen({ schedule: { file: 'faults.yaml', faults: [pause] } })).faultFree).toEqual([
      true,
      false,
    ]);
  });

  it('see the turns and completions of clients', async () => {
    const { result, counts } = await test({ isReporting: true });
    const { completions, clientStates } = JSON.parse(result.anomalies[0].message.replace(/^.*? s: /, ''));
    expect(completions).toBe(counts.ok + counts.fail);
    expect(clientStates).toEqual(['busy', 'idle', 'closed']);
  });

  it('see the replies to clients that have given up', async () => {
    const pause = { fault: 'pause', on: ['n1'], atS: 0.1, forS: 0.3, settings: {}, line: 1 };
    const options = { schedule: { file: 'faults.yaml', faults: [pause] }, opTimeoutS: 0.1 };
    const { result, counts } = await test({ isReporting: true }, 'monitored.ts', options);
    const { messages, replies } = JSON.parse(result.anomalies[0].message.replace(/^.*? s: /, ''));
    expect(counts.info).toBeGreaterThan(0);
    expect(replies).toBe(messages);
  });

  it.each(['in-timer', 'in-invoke', 'in-close'])('include that no client throws %s', async (clientFails) => {
    const { reasons } = await test({ clientFails });
    expect(reasons[0]).toMatch(
      /^invariants: client-error .*: client c\d+ threw: assertion failed: no such state$/,
    );
  });

  it('wait for a liveness invariant, and leave the wait out of the trace and the duration', async () => {
    const [prompt, late] = [await test({}), await test({ busyUntilMs: 59_000 })];
    expect(late.valid).toBe(true);
    expect([late.trace!.hash, late.durationMs]).toEqual([prompt.trace!.hash, prompt.durationMs]);
  });

  it('report a liveness invariant that does not hold within a minute', async () => {
    const { valid, reasons } = await test({ busyUntilMs: 62_000 });
    expect(valid).toBe(false);
    expect(reasons).toEqual([
      expect.stringMatching(
        /^invariants: idle violated at 0\.5\d+ s on n1: even 60 s later, .*, n1 is busy$/,
      ),
    ]);
  });

  it('skip liveness after a violation, and in a search for an anomaly of the history', async () => {
    const busy = { busyUntilMs: 62_000 };
    expect((await test({ ...busy, limit: 3 })).result.anomalies).toMatchObject([{ type: 'limit' }]);
    const { scenario } = await test(busy);
    const verdicts = ['linearizable', 'invariants'].map((soughtChecker) => run({ scenario, soughtChecker }));
    expect((await Promise.all(verdicts)).map(({ valid }) => valid)).toEqual([true, false]);
  });

  it('fail in a replay of the plan only if it keeps enough operations', async () => {
    const outcome = await test({ limit: 3 });
    const { scenario } = outcome;
    const { ops } = planOfRun(outcome, scenario);
    const failure = { checker: 'invariants', type: 'limit' };
    const trial = (count: number) =>
      tryOut(
        { version: 1, scenario, failure, plan: { version: 1, ops: ops.slice(0, count) } },
        new Catalog(),
      );
    expect(await trial(4)).toMatchObject({ fails: true, provenNs: outcome.result!.anomalies[0]!.atNs });
    expect(await trial(3)).toMatchObject({ fails: false });
  });

  it.each([
    ['throws', /^invariants: an invariant monitor threw at 0\.0\d\d s: a typo$/],
    ['misspelled', /must return objects with one of the methods afterTurn, onSend, /],
    ['throws-at-rest', /^invariants: an invariant monitor threw at 0\.\d+ s: a typo$/],
  ])('give an unknown verdict, and crash no node, if the monitor is broken (%s)', async (mistake, reason) => {
    const { valid, reasons } = await test({ mistake });
    expect({ valid, reasons }).toEqual({ valid: 'unknown', reasons: [expect.stringMatching(reason)] });
  });
});

describe('the invariants of raft', () => {
  const faults = (fault: string, on: string[]) =>
    [1, 2.5, 4].map((atS) => ({ fault, on, atS, forS: 0.7, settings: {}, line: 1 }));

  it.each([
    ['reply-before-sync', 'durable-term', 'kill', ['leader']],
    ['vote-forgotten', 'durable-vote', 'kill', ['all']],
    ['restart-truncates', 'durable-log', 'kill', ['one']],
    ['ack-before-majority', 'commit-rule', 'kill', ['one']],
    ['lease-too-long', 'lease-exclusion', 'kill', ['one']],
    ['lease-from-confirmation', 'lease-exclusion', 'packet', ['all', 'delay']],
    ['snapshot-loses-last', 'replica-agreement', 'kill', ['one']],
  ])('catch %s as %s, and pass without it', async (bug, invariant, fault, on) => {
    const violations = async (planted: string | null) => {
      const scenario = await resolveScenario({
        target: 'raft',
        bug: planted,
        settings: { reads: 'lease', snapshotEntries: 16 },
        schedule: { file: 'faults.yaml', faults: faults(fault, on) },
        ...{ nodes: 3, rate: 20, timeLimitS: 5, recoveryS: 1, seed: 1 },
      });
      const { results } = await run({ scenario });
      return results.find(({ checker }) => checker === 'invariants')!.anomalies.map(({ type }) => type);
    };
    expect(await violations(bug)).toContain(invariant);
    expect(await violations(null)).toEqual([]);
  });
});

describe('the invariants of leases and acknowledgements', () => {
  const fault = (atS: number, name: string, on: string[], settings = {}, forS = 1.3) =>
    ({ fault: name, on, atS, forS, settings, line: 1 }) as const;
  const killEach = ['n1', 'n2', 'n3'].map((node, i) => fault(3 + 3 * i, 'kill', [node], {}, 0.1));
  const hot = { hotPerS: 1, decisions: 'nodes' };

  it.each([
    ['cache', 'no-grace-period', 'lease-exclusion', { leaseMs: 2000 }, killEach.slice(0, 1)],
    ['cache', 'ack-before-invalidation', 'coherence', { writes: 'through' }, [fault(1, 'pause', ['n3'])]],
    ['kv', 'ack-before-sync', 'durable-acks', {}, [fault(1, 'pause', ['n3'])]],
    ['limiter', 'leased-tokens-leak', 'lease-accounting', hot, killEach],
    ['limiter', 'no-grace-period', 'token-exclusion', { ...hot, leaseMs: 2000 }, killEach],
    [
      'scheduler',
      'lease-by-wall-clock',
      'worker-lease-exclusion',
      { leaseMs: 500 },
      [fault(1, 'partition', ['n3']), fault(1, 'clock', ['n3', 'bump'], { offsetMs: -60_000 })],
    ],
  ])('in %s catch %s as %s, and pass without it', async (target, bug, invariant, settings, faults) => {
    const violations = async (planted: string | null) => {
      const scenario = await resolveScenario({
        ...{ target, bug: planted, settings, schedule: { file: 'faults.yaml', faults } },
        ...(target === 'kv' && { workload: 'set' }),
        ...{ nodes: 3, rate: 50, timeLimitS: faults.at(-1)!.atS + 2, recoveryS: 1, seed: 1 },
      });
      const { results } = await run({ scenario });
      return results.find(({ checker }) => checker === 'invariants')!.anomalies.map(({ type }) => type);
    };
    expect(await violations(bug)).toContain(invariant);
    expect(await violations(null)).toEqual([]);
  });
});

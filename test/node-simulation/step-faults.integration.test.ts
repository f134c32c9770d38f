/** Step faults and the brief pace, as a user runs them. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import stepNemesis from '../../nemeses/step.ts';
import { expectTrueConclusion } from '../../reports/testing/conclusion/true-conclusion.ts';
import { expectTrueStory } from '../../reports/testing/conclusion/true-story.ts';
import { Catalog } from '../../src/catalog.ts';
import { observe, stepsOfReplay } from '../../src/engine/explain/observed-replay.ts';
import { conclusionOf } from '../../src/rca/conclusion/conclusion.ts';
import { storyOf } from '../../src/rca/conclusion/story.ts';
import { truncations } from '../../src/rca/focus-on-witness.ts';
import { shrink } from '../../src/rca/shrink.ts';
import { timelineOf } from '../../src/rca/timeline.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { tryOut } from '../../src/run/trial.ts';
import { runStepLines } from '../../src/text/explain/steps.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';
import { run } from './connections.ts';

const SERVICE = fileURLToPath(new URL('../fixtures/retrying-service/target.mjs', import.meta.url));
const LOAD = '--on sim -t 1 --rate 60 --concurrency 8 --recovery 1 --recovery-rate 10 --nemesis-interval 0.2';
const STEPS = `${SERVICE} ${LOAD} --nemesis step`;

const hitsOf = ({ faults }) => faults.filter(({ effectCount }) => effectCount > 0);

it.each([
  ['reply', false],
  ['request', true],
])('a retried add counts twice only if its reply was lost: a reset at the %s', async (at, isValid) => {
  const aim = `--nemesis-targets reset-step --nemesis-option step=POST,at=${at}`;
  const { result } = await run(`${STEPS} ${aim} --set retries=true`);
  expect(result.valid, result.reasons.join()).toBe(isValid);
  const steps = hitsOf(result).map(({ evidence }) => evidence.firstHit.step);
  expect(new Set(steps)).toEqual(new Set(['POST /counters/*/*']));
});

it('a correct service is valid under every kind of step fault, and its run replays', async () => {
  const { user, result } = await run(STEPS);
  expect(result.reasons).toEqual([]);
  const kinds = new Set(hitsOf(result).map(({ f }) => f));
  expect([...kinds].sort()).toEqual(['hold-step', 'kill-step', 'pause-step', 'reset-step']);
  // Only the fronts send requests, or get them from clients, so the store's memory survives.
  expect(hitsOf(result).filter(({ nodes }) => nodes.includes('store-1'))).toEqual([]);
  const replay = await user.run(`replay latest --module ${SERVICE}`);
  expect(replay.exitCode, replay.stderr).toBe(0);
});

it('a hold delays one message, while the other connections keep serving', async () => {
  const files = {
    'hold.yaml': '- { at: 0.2, for: 0.7, fault: hold-step, step: POST, duration: 500ms, times: 1 }',
  };
  const { result, ops } = await run(`${SERVICE} ${LOAD} --schedule hold.yaml`, files);
  const completionOf = (op, i) => ops.slice(i + 1).find(({ process }) => process === op.process);
  const slow = ops.flatMap((op, i) =>
    op.type === 'invoke' && op.process !== 'nemesis' && completionOf(op, i).time - op.time >= 500e6 ? op : [],
  );
  expect(result.valid, result.reasons.join()).toBe(true);
  expect(slow.map(({ f }) => f)).toEqual(['add']);
});

it('a round of long delays spares one replica, and the next round the other', async () => {
  const load = '--on sim -t 8 --rate 5 --recovery 1 --nemesis-interval 1.5';
  const { ops } = await run(
    `${SERVICE} ${load} --nemesis step --nemesis-targets hold-step --nemesis-option perRound=4`,
  );
  const armed = ops
    .filter(({ f, type }) => f === 'hold-step' && type === 'invoke')
    .map(({ value }) => value.nodes);
  expect(armed.slice(0, 8).flat()).toEqual([...Array(4).fill('front-2'), ...Array(4).fill('front-1')]);
});

it('a step that never occurs proves nothing', async () => {
  const { result } = await run(`${STEPS} --nemesis-option step=COMMIT`);
  expect(result.reasons.join()).toMatch(/none is proven to have taken effect \(no request matched/);
});

it('shrinks to one step fault, which the conclusion names', async () => {
  const { user } = await run(`${STEPS} --nemesis-targets reset-step --set retries=true`);
  const shrunk = await user.runJson(`shrink latest --module ${SERVICE}`);
  const { plan } = JSON.parse(readFileSync(shrunk.file, 'utf8'));
  expect(plan.ops.filter(({ f }) => f === 'reset-step').map(({ value }) => value)).toMatchObject([
    { step: 'POST /counters/*/*', at: 'reply', times: 1 },
  ]);
  expect(user.read('runs/latest/report.html')).toMatch(
    /reply to front-\d&#x27;s .*POST .* was lost in a connection reset/,
  );
});

describe('the explanation of a run with many step faults', () => {
  const catalog = new Catalog();
  const nodes = ['store-1', 'front-1', 'front-2'];
  const op = (s, f, value = null) => ({ thread: 0, timeNs: s * 1e9, f, key: 0, value });
  const arm = (s, f, step, more) => ({
    ...{ thread: -1, timeNs: s * 1e9, f },
    value: { nodes: ['front-1', 'front-2'], step, at: 'reply', ...more },
  });
  const ops = [
    arm(0.5, 'hold-step', 'GET /counters', { durationMs: 5 }),
    { ...op(0.51, 'read'), key: 1 },
    ...[0.6, 0.61, 0.62].map((s) => arm(s, 'reset-step', 'COMMIT')),
    arm(0.63, 'hold-step', 'POST', { at: 'request', durationMs: 5, times: 2 }),
    arm(0.64, 'reset-step', 'POST'),
    op(0.7, 'add', 3),
    op(1.2, 'read'),
    { thread: -1, timeNs: 2e9, f: 'stop-steps', value: { nodes: [] } },
  ];
  let reproduction: object;
  let input: Parameters<typeof expectTrueConclusion>[1];

  beforeAll(async () => {
    const given = { target: SERVICE, on: 'sim', nemeses: ['step'], concurrency: 1, seed: 1 };
    const scenario = await resolveScenario({ ...given, settings: { retries: 'true' } }, catalog);
    const failure = { checker: 'counter', type: 'read-too-high' };
    // The cut removes the heal, which alone records the hits.
    [reproduction] = truncations(
      { scenario, plan: { version: 1, ops, endNs: 2e9 }, failure },
      1.5e9,
      stepNemesis.faults,
    );
    const replay = await observe(reproduction, catalog, { hasActions: true });
    input = { ...replay, logs: replay.lines, nodes };
  });

  it('shows each hit in plain words, marks those of the witness, and omits armings and heals', () => {
    const rows = runStepLines(stepsOfReplay(input, nodes)).filter((line) => /FAULT|HEAL/.test(line));
    expect(rows.map((line) => line.replace(/ +[\d.]+ s +FAULT +/, ' '))).toEqual([
      ` hold-step front-1 (the reply to front-1's "GET /counters/*" was delayed by 5 ms)`,
      `! hold-step front-1 (a client's "POST /counters/*/*" to front-1 was delayed by 5 ms)`,
      `! hold-step front-1 (front-1's "POST /counters/*/*" was delayed by 5 ms)`,
      `! reset-step front-1 (the reply to front-1's "POST /counters/*/*" was lost in a connection reset)`,
    ]);
  });

  it('shows the hits in the timeline of a run that was not replayed', () => {
    const rows = timelineOf(input, input.anomaly, { failing: [], passing: [] });
    const texts = rows.filter(({ kind }) => kind === 'fault').map(({ text }) => text);
    expect(texts).toContain(`the reply to front-1's "POST /counters/*/*" was lost in a connection reset`);
    expect(texts.filter((text) => !/was (lost|delayed)/.test(text))).toEqual([]);
  });

  it('names the lost reply among the steps of the cause', () => {
    const sentences = conclusionOf(input);
    expect(sentences[0]).toContain('for add 3 on key 0, but front-1 got no reply (the connection was reset)');
    expectTrueConclusion(sentences, input);
  });

  it("names the fault that hit the witness's request as unconfirmed, if the cause is not known", () => {
    const given = { ...input, anomaly: { ...input.anomaly, symptom: 'error' } };
    const sentences = conclusionOf(given);
    expect(sentences.join(' ')).toMatch(
      /reply to front-1's "POST [^"]*" for "add 3" on key 0 was lost in a connection reset/,
    );
    expect(sentences.join(' ')).toMatch(/connection reset at \S+ s \((also )?not confirmed/);
    expectTrueConclusion(sentences, given);
    const story = storyOf(given);
    const fact = story.facts.find(({ ownHit }) => ownHit !== undefined);
    for (const lie of [
      { ownHit: { ...fact.ownHit, operation: given.anomaly.ops.at(-1) } },
      { ownHit: { ...fact.ownHit, hit: { ...fact.ownHit.hit, node: 'front-2' } } },
      { atMs: 640 },
    ])
      expect(() => expectTrueStory({ ...story, facts: [{ ...fact, ...lie }] }, given)).toThrow(
        `"${Object.keys(lie)}" is false`,
      );
  });

  it('drops the idle faults and the unrelated ones in one trial', async () => {
    const counts: number[] = [];
    const pairs = ['hold-step', 'reset-step'].map((begin) => ({ begin, end: 'stop-steps' }));
    const firstFailing = async ([candidate]) => {
      const count = candidate?.plan.ops.filter(({ f }) => f.endsWith('-step')).length;
      if (candidate === undefined || counts.length === 2 || counts.includes(count)) return null;
      counts.push(count);
      const trial = await tryOut(candidate, catalog);
      return trial.fails ? { reproduction: candidate, trial, index: 0 } : null;
    };
    const { trial } = await shrink({ reproduction, pairs, simplifiers: [], trials: { firstFailing } });
    expect(counts).toEqual([6, 2]);
    expect(trial.stepFaults).toEqual({ idle: [], unrelated: [] });
  });
});

it('the brief pace keeps a service without replicas up for two thirds of the run', async () => {
  const faults = '--nemesis pause --nemesis-targets store --nemesis-interval 1 --pace brief';
  const { result } = await run(`${SERVICE} ${LOAD} -t 8 --rate 30 ${faults}`);
  const pausesMs = result.faults.map(({ atMs, untilMs }) => untilMs - atMs);
  expect(pausesMs.length).toBeGreaterThan(2);
  // The uptime that pays for the last pause lies after the time limit.
  expect(pausesMs.slice(0, -1).reduce((sum, each) => sum + each)).toBeLessThan(8000 / 3);
});

nightly(() => {
  it('a default soak learns the links of a service, and finds its mistake with step faults', async () => {
    const { stdout, exitCode } = await new InProcessUser().run(
      `soak ${SERVICE} --on sim --set retries=true --jobs 1 --no-report --verbose`,
    );
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(
      /\nobserved +calls: front-1 → store-1, front-2 → store-1; dependencies: store-1; stores: store-1\n/,
    );
    expect(stdout).toMatch(/\nreproduce .* --nemesis step /);
  });
});

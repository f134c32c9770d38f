/**
 * Nothing is decided by reading a sentence that faultline wrote. In real failing runs, this test replaces the
 * checkers' summaries and warnings, and the anomalies' messages, steps, advice and edge explanations, by
 * nonsense. The reasons of the verdict are made of those, and are replaced once more. It compares what is
 * derived from them: the verdicts of the run and of a set of seeds, signatures, the proof that shrinking
 * follows, the facts and the diagnosis of the conclusion, and the next seeds of the search.
 *
 * What the tested program wrote is data, and stays: its logs, its crash and the messages of its assertions.
 * The test does not cover decisions that are made while a run is in progress, nor errors that end a command.
 */
import { hash } from 'node:crypto';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { nodesOfScenario } from '../../src/core/scenario.ts';
import { firstViolation } from '../../src/core/verdict/first-violation.ts';
import { leadingAnomaly } from '../../src/core/verdict/leading-anomaly.ts';
import { Search } from '../../src/engine/search/search.ts';
import { seedResultOf } from '../../src/engine/seeds/seed.ts';
import {
  legacySignatureOf,
  signatureOf,
  symptomOfLine,
  symptomsOf,
} from '../../src/engine/suite/failure-kind.ts';
import { lineOf } from '../../src/engine/suite/unit.ts';
import { verdictOf } from '../../src/engine/verdict.ts';
import { diagnose } from '../../src/rca/conclusion/mechanisms/mechanism.ts';
import { storyOf } from '../../src/rca/conclusion/story.ts';
import { isSameExit } from '../../src/rca/trials.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { earliestProof } from '../../src/run/trial.ts';
import { verdictOfRun } from '../../src/run/verdict.ts';
import { run } from '../../src/run.ts';
import { readReproduction } from '../../src/store/reproduction-file.ts';
import { User } from '../cli/user.ts';
import { failingSet } from '../fixtures/failing-set.ts';

const SENTENCES = ['message', 'summary', 'steps', 'advice', 'why', 'warnings', 'reasons'];
const PROGRAM_DATA = ['crash', 'assertions'];
const NEEDS = { faults: [], concurrency: false };

/** Equal sentences get equal nonsense, because a message may serve as the key of its anomaly. */
function scrambled(value, isSentence = false) {
  if (typeof value === 'string') return isSentence ? `zz${hash('sha256', value).replace(/\d/g, 'q')}` : value;
  if (Array.isArray(value)) return value.map((each) => scrambled(each, isSentence));
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      PROGRAM_DATA.includes(name) ? each : scrambled(each, SENTENCES.includes(name)),
    ]),
  );
}

function withoutSentences(value) {
  return JSON.stringify(value, (name, each) =>
    SENTENCES.includes(name) && typeof [each].flat()[0] === 'string' ? undefined : each,
  );
}

async function observed(request, catalog) {
  const seen = { logs: [], messages: [], events: [], actions: [] };
  const outcome = await run({
    ...request,
    catalog,
    recorder: { dir: '', op() {}, log: (line) => seen.logs.push(line) },
    observers: {
      onSend: (each) => seen.messages.push(each),
      onNodeEvent: (each) => seen.events.push(each),
      onAction: (each) => seen.actions.push(each),
    },
  });
  return { outcome, seen, target: (await catalog.target(request.scenario.target)).plugin };
}

function decisionsOf({ outcome: original, seen, target }, reword) {
  const record = { ...original, results: reword(original.results) };
  const outcome = { ...record, ...reword(verdictOfRun(record)) };
  const { scenario, results, history, faults, outages } = outcome;
  const result = seedResultOf(scenario, outcome, null);
  const line = lineOf({ cell: 'cell', place: 0 }, { scenario }, { result, wallMs: 1 });
  const signatures = [symptomOfLine(line), ...symptomsOf(scenario, result.anomalies)].flatMap((symptom) => {
    const signature = signatureOf(symptom, NEEDS, 'cell');
    return [signature, legacySignatureOf({ ...symptom, needs: NEEDS, signature })];
  });
  const { check, anomaly } = leadingAnomaly(results);
  const failure = { checker: check.checker, type: anomaly.type };
  const proof = earliestProof(
    { scenario, plan: planOfRun(outcome, scenario), failure },
    outcome,
    outcome.evidence.isExternal,
  );
  const input = { ...seen, history, faults, outages, results, anomaly, nodes: nodesOfScenario(scenario) };
  const search = new Search({ target: scenario.target, workload: scenario.workload }, target, 1);
  const recipes = Array.from({ length: 12 }, (_, seed) => {
    const spec = search.next(seed);
    search.learn(spec, { result, wallMs: 1 });
    return spec;
  });
  return {
    verdicts: [outcome, result, verdictOf({ results: [result], planned: 1 })].map(({ valid, causes }) => ({
      valid,
      causes,
    })),
    signatures,
    failure,
    proof,
    firstViolation: firstViolation(results),
    story: storyOf(input),
    diagnosis: diagnose(input),
    recipes,
  };
}

const plan = (name) => () => readReproduction(path.join(import.meta.dirname, 'plans', `${name}.json`));

const server =
  (mistake, options = {}) =>
  async (catalog) => {
    const target = path.join(new User(failingSet(mistake)).dir, 'target.yaml');
    const input = { target, on: 'sim', seed: 1, timeLimitS: 1, rate: 30, recoveryS: 2, ...options };
    return { scenario: await resolveScenario(input, catalog) };
  };

const ASSERTION = {
  id: 'room',
  message: 'has room',
  assert_type: 'always',
  display_type: 'Always',
  hit: true,
  must_hit: true,
  condition: false,
};

it.each([
  ['a stale read', plan('raft.stale-read'), { failure: { type: 'nonlinearizable' } }],
  ['a violated invariant', plan('raft.votes-twice.election-safety'), { firstViolation: expect.anything() }],
  ['an uncaught error', server("insert(value, 'users_email_key');"), { failure: { type: 'node-exit' } }],
  ['an exit without an error', server('process.exit(3);'), { failure: { type: 'node-exit' } }],
  [
    'a failed assertion',
    server(`console.log('${JSON.stringify({ antithesis_assert: ASSERTION })}');`),
    { failure: { type: 'always-violated' } },
  ],
  [
    'a lost write',
    server('', { nemeses: ['power'], nemesisIntervalS: 0.3 }),
    { diagnosis: { stage: 'durable' } },
  ],
  [
    'an outage',
    server("request.socket.server.removeAllListeners('request');", { timeLimitS: 3 }),
    { failure: { checker: 'availability' } },
  ],
])('%s is analyzed in the same way if its sentences are nonsense', async (_, requestOf, expected) => {
  const catalog = new Catalog();
  const { scenario, plan } = await requestOf(catalog);
  const failing = await observed({ scenario, plan }, catalog);
  const [worded, nonsense] = [(each) => each, scrambled].map((reword) => decisionsOf(failing, reword));
  expect(worded).toMatchObject(expected);
  expect([worded.verdicts[0].valid, worded.proof.fails]).toEqual([false, true]);
  expect(nonsense.verdicts[0].causes[0].message).toMatch(/^zz[a-q]+$/);
  expect(JSON.parse(withoutSentences(nonsense))).toEqual(JSON.parse(withoutSentences(worded)));
  expect(isSameExit(nonsense.proof.exit, worded.proof.exit)).toBe(true);
});

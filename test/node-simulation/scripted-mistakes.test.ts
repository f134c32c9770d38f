/** Mistakes that need a long sequence of faults do reach a client: each script is such a sequence. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { sample, scaled } from '../tiers.ts';
import { runScript } from './scripted.ts';

const DIRECTORY = fileURLToPath(new URL('../fixtures/node-systems', import.meta.url));
const ELECTED = /became leader/;
const READ = { f: 'read', key: 0, value: null };
const write = (value, key = 0) => ({ f: 'write', key, value });

/** Resolves to the leader when all logs are equal. From then on, a script can act between two messages. */
async function slowConsensus(s) {
  const { node } = await s.retry(s.nodes, write(1));
  await s.sleep(300);
  await s.delay(s.nodes, s.nodes, 40);
  return node;
}

/** Both are down. The voter starts too late to campaign first, but in time for the candidate's request. */
async function holdElection(s, candidate, voter) {
  await s.start(candidate);
  await s.sent(candidate, voter);
  const [{ node }] = await Promise.all([s.log(ELECTED), s.start(voter)]);
  return node;
}

async function forgetsVote(s) {
  const [a, b, voter] = s.nodes;
  await slowConsensus(s);
  await s.kill(s.nodes);
  await s.isolate(a, b);
  await holdElection(s, a, voter);
  // With the first entry of this leader, the voter would reject the other candidate's log.
  await s.kill(voter);
  await s.cut(a, voter);
  const second = await holdElection(s, b, voter);
  await s.heal();
  await s.isolate(a, b);
  await s.invoke(a, write(2));
  await s.invoke(second, write(3));
  await s.invoke(a, READ);
  await s.retry(s.nodes, READ);
}

/** Figure 8 of the Raft paper. The old entries fill a batch, or the leader's own entry would join them. */
async function commitsOldTerms(s) {
  const old = await slowConsensus(s);
  await s.isolate(old);
  const writes = Array.from({ length: 17 }, (_, i) => s.invoke(old, write(2, i), i));
  const { node: rival } = await s.log(ELECTED);
  const [voter] = s.others(old, rival);
  // The rival stores an entry of its term, which the voter never receives.
  await s.kill(voter);
  await s.sleep(20);
  await s.kill(rival);
  await s.heal();
  await s.start(voter);
  const { key } = await Promise.race(writes);
  await s.kill(voter);
  await s.isolate(old);
  await s.start([rival, voter]);
  await s.retry([rival, voter], { ...READ, key });
}

/** Resolves when a backup has the value, and the coordinator knows that it may promote that backup. */
async function readyPair(s) {
  const transfer = s.sent(s.clientNodes, s.clientNodes, /POST \/backup/);
  await s.retry(s.clientNodes, write(1));
  const { from: primary, to: backup } = await transfer;
  await s.sleep(500);
  return { primary, backup, spare: s.others(primary, backup)[0] };
}

async function acceptsLateWrites(s) {
  const { primary, backup } = await readyPair(s);
  await s.delay(primary, backup, 2000);
  // A write with an unknown outcome may take effect at any time, but this only while the value is 1.
  const late = s.invoke(primary, { f: 'cas', key: 0, value: [1, 2] });
  await s.sent(primary, backup, /POST \/backup/);
  await s.undelay();
  await late;
  await s.retry(primary, write(3));
  await s.sleep(2000);
  await s.kill(primary);
  await s.retry(s.others(primary), READ);
}

async function trustsBackupAfterRestart(s) {
  const { primary, backup, spare } = await readyPair(s);
  await s.cut(primary, spare);
  await s.kill(backup);
  // The primary has stored the view with the spare as its backup, and tries to send it the values.
  await s.sent(primary, spare);
  await s.kill(primary);
  await s.heal();
  await s.start(primary);
  await s.sleep(1000);
  await s.kill(primary);
  await s.retry(spare, READ);
}

const MISTAKES = [
  ['consensus', 'forgets-vote', forgetsVote],
  ['consensus', 'commits-old-terms', commitsOldTerms],
  ['primary-backup', 'accepts-late-writes', acceptsLateWrites],
  ['primary-backup', 'trusts-backup-after-restart', trustsBackupAfterRestart],
] as const;

describe.each(sample(MISTAKES, 1))('%s with the mistake %s', (system, mistake, script) => {
  const seeds = Array.from({ length: scaled(1, 2) }, (_, i) => i + 1);
  it.each(seeds)('is not linearizable under its script, and is without it: seed %i', async (seed) => {
    const scenario = { target: `${DIRECTORY}/${system}.ts`, concurrency: '17n', seed };
    const broken = await runScript({ ...scenario, settings: { mistake } }, script);
    expect(broken.anomalies, broken.story).toEqual([expect.stringMatching(/^linearizable: /)]);
    const correct = await runScript({ ...scenario, settings: { mistake: 'none' } }, script);
    expect(correct.anomalies, correct.story).toEqual([]);
    expect(correct.results).toContainEqual(expect.objectContaining({ checker: 'linearizable', valid: true }));
  });
});

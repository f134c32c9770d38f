/** The copies of a value explain the failures of replicas whose protocol and files no decoder knows. */
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { followOriginal } from '../../src/engine/explain/followed-original.ts';
import { withFinding } from '../../src/engine/explain/followed-replay.ts';
import { observe } from '../../src/engine/explain/observed-replay.ts';
import { causeOfReplay } from '../../src/engine/explain/replay-cause.ts';
import { worstFailure } from '../../src/engine/shrink.ts';
import { findingOf } from '../../src/rca/copies/finding.ts';
import { followValue } from '../../src/rca/copies/follow-value.ts';
import { pictureOf } from '../../src/rca/copies/picture.ts';
import { findingSentences } from '../../src/rca/copies/sentences.ts';
import { NOT_MEASURED } from '../../src/rca/explain.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { readExplainedRun } from '../../src/store/explained-run.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { InProcessUser } from '../cli/in-process.ts';

const targetFile = (role) => `settings: { flaws: { default: none } }
roles:
  ${role}:
    count: 3
    run: node {dir}/server.mjs {host} {hosts}
    ports: [8080, 4000]
    environment: { FLAWS: '{settings.flaws}' }
lists: { hosts: { each: '{host}' } }
leader: { log: 'leading|LEADING', until: 'following|FOLLOWING' }
clients:
  register: { check: false, http: { write: 'POST /register/{key}/{value}', read: 'GET /register/{key}' } }
  set: { check: false, http: { add: { request: 'POST /set/{key}/{value}', unavailable: 409 }, read: 'GET /set/{key}' } }
  counter: { check: false, http: { add: 'POST /counter/{key}/{value}', read: 'GET /counter/{key}' } }
`;
const user = new InProcessUser({
  'server.mjs': readFileSync(new URL('../fixtures/replicas/server.mjs', import.meta.url), 'utf8'),
  'cut.yaml': '- { at: 0.5, fault: partition, on: leader, for: 2 }',
  'db.yaml': targetFile('db'),
  'leader.yaml': targetFile('leader'),
});
const catalog = new Catalog();

/** Thread N is the client of node N + 1. */
const op = (seconds, thread, f, value = null) => ({ timeNs: seconds * 1e9, thread, f, key: 0, value });
const fault = (seconds, f, nodes, more = {}) => ({
  timeNs: seconds * 1e9,
  thread: -1,
  f,
  value: { nodes, ...more },
});
const isolate = (seconds, node, others) =>
  fault(seconds, 'start-partition', [node], {
    links: others.flatMap((other) => [
      [node, other],
      [other, node],
    ]),
  });
const ALL = ['db-1', 'db-2', 'db-3'];

/** A power failure keeps unsynced data in some seeds, so the first seed that fails is explained. */
async function explained(flaws, ops, options = {}) {
  const { workload = 'register', file = 'db.yaml', replaysMax = 3, isMinimal = false } = options;
  const plan = { version: 1, ops };
  for (let seed = 0; seed < 30; seed++) {
    const input = { workload, on: 'sim', concurrency: 3, seed, settings: { flaws } };
    const nemeses = ['power', 'kill', 'partition'];
    const scenario = await resolveScenario({ target: path.join(user.dir, file), nemeses, ...input }, catalog);
    const failure = worstFailure((await run({ scenario, plan, catalog })).results);
    if (failure === null) continue;
    const smallest = { version: 1, scenario, plan, failure };
    let replays = 0;
    const record = (each) => {
      replays++;
      return observe(each, catalog, { hasActions: true });
    };
    const replay = await withFinding(await record(smallest), smallest, record);
    const cause = await causeOfReplay({ smallest, pairs: [], isMinimal }, replay, NOT_MEASURED, catalog);
    expect(replays).toBeLessThanOrEqual(replaysMax);
    // Times and lines depend on the seed and on the fixture's layout.
    const text = cause.conclusion
      .join('\n')
      .replace(/\d+\.\d+ s/g, 'T')
      .replace(/ \(server\.mjs:[^)]*\)/g, '');
    return { ...cause, text, replay, smallest, record };
  }
  throw new Error('no seed fails');
}

const powerFailure = (nodes) => [
  op(2, 1, 'write', 4711),
  fault(2.2, 'cut-power', nodes),
  fault(2.3, 'restore-power', nodes),
  op(4, 0, 'read'),
];

describe('a write that is gone', () => {
  it('was lost with the unsynced files of all nodes', async () => {
    const { text, diagnosis, conclusion } = await explained('no-sync', [
      isolate(1.9, 'db-3', ['db-1']),
      op(2, 0, 'write', 4711),
      ...powerFailure(['db-1', 'db-2']).slice(1),
    ]);
    expect(text).toContain('in a response sent at T, when no other node had it and db-1 had not synced it');
    expect(text).toContain('db-1 and db-2 lost it in a power failure at T, because the write to log was not');
    expect(text).toContain('db-3 had never received it');
    expect(diagnosis).toEqual({ stage: 'durable', defect: 'missing' });
    expect(conclusion[1]).toMatch(/\(server\.mjs:\d+/);
  });

  it('is not pictured as durable if its file has lost its name', async () => {
    const { text, copies } = await explained('unsynced-name,unreplicated', powerFailure(ALL));
    expect(text).toContain('because the name of segment was not synced');
    expect(copies.lanes[0].held.map(({ state }) => state)).toEqual(['memory', 'written']);
  });

  it('was only in memory, on a node that relayed it too', async () => {
    const { text } = await explained('no-disk', powerFailure(ALL));
    expect(text).toContain('Every copy of a write was lost.\ndb-2 acknowledged "write 4711"');
    expect(text).toContain('lost it in a power failure at T, when it was only in memory');
  });

  it.each(['register', 'set', 'counter'])('of a %s was not on the node that took over', async (workload) => {
    const write = op(2.1, 0, workload === 'register' ? 'write' : 'add', 4711);
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), write, op(3, 1, 'read')];
    const { text, diagnosis } = await explained('failover', ops, { workload });
    expect(text).toContain(
      'The new leader db-2 lacked a write that had been acknowledged before its election.\nThe leader db-1 acknowledged',
    );
    expect(text).toContain(
      'db-1 sent it to db-2 at T, during the partition that began at T, but db-2 had not',
    );
    expect(text.match(/db-2 became the leader.{5}/g)).toEqual(['db-2 became the leader by T']);
    expect(diagnosis.stage).toBe('replicated');
  });

  it('is said to precede the election only if the polls show that', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), op(3, 1, 'read')];
    const { finding } = (await explained('failover', ops)).replay;
    const [first, second] = finding.leaders.terms;
    const polledAt = (earliestMs) => findingOf(finding, finding.path, [first, { ...second, earliestMs }]);
    const textOf = (polled) => findingSentences(polled, [], () => undefined).join();
    expect(textOf(polledAt(2200))).toContain('acknowledged before its election');
    expect(textOf(polledAt(2200))).not.toContain('may already have led');
    expect(textOf(polledAt(2000))).toMatch(/around the time of its election.*2\.000 s.*may already have led/);
    expect(pictureOf(polledAt(2000), []).lanes[1].leader).toMatchObject([{ earliestMs: 2000 }]);
  });

  it('names the direction of a partition that has spared the messages to the node', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), op(3, 1, 'read')];
    const { finding, faults } = (await explained('failover', ops)).replay;
    const textOf = (link) => {
      const oneWay = faults.map((each) => ({ ...each, links: [link] }));
      return findingSentences(finding, oneWay, () => undefined).join();
    };
    expect(textOf(['db-2', 'db-1'])).toContain('which affected only the direction from db-2 to db-1, but');
    expect(textOf(['db-1', 'db-2'])).toMatch(/during the partition that began at [\d.]+ s, but/);
  });

  it('was dropped for the new leader, and not for the node that had spoken last', async () => {
    const heal = fault(3, 'stop-partition', ['db-1']);
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), heal, op(8, 1, 'read')];
    const { text, replay } = await explained('failover,unreplicated,resyncs', ops);
    expect(text.split('\n').slice(3, 7)).toEqual([
      'db-2 became the leader by T.',
      'db-1 had stopped leading by T.',
      'db-1 dropped its copy of the write at T, after a message from db-2, which lacked the write.',
      'db-1 had stored that copy at T in the file log, and dropped it when that file was truncated.',
    ]);
    // Polls that enclose the drop leave the node's role at that time open.
    const { finding } = replay;
    const [first, second] = finding.leaders.terms;
    const polled = { ...first, lastSeenMs: first.untilMs - 100, untilMs: first.untilMs + 400 };
    const late = findingOf(finding, finding.path, [polled, second]);
    expect(findingSentences(late, [], () => undefined).join()).toContain('db-1 stopped leading between');
    expect(pictureOf(late, []).lanes[0].leader).toMatchObject([{ lastSeenMs: polled.lastSeenMs }]);
  });

  it('may have been dropped unseen by a former leader without files', async () => {
    const heal = fault(3, 'stop-partition', ['db-1']);
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), heal, op(8, 1, 'read')];
    const { text } = await explained('failover,unreplicated,resyncs,no-disk', ops);
    expect(text).toContain('db-1 had stopped leading by T; db-1 had the write only in memory, and may have');
  });

  it.each([
    [[op(5, 0, 'read')], 'no later than in a kill at T, and its reads had lacked the write since T'],
    [
      [op(2.5, 0, 'read')],
      'no later than in a kill at T, and may have discarded the write after hearing from db-2',
    ],
  ])('may have been dropped from memory before a kill: %#', async (reads, loss) => {
    const [heal, kill] = [fault(3, 'stop-partition', ['db-1']), fault(6, 'kill', ['db-1'])];
    const early = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'add', 4711), heal, ...reads];
    const ops = [...early, kill, op(8, 1, 'read')].sort((a, b) => a.timeNs - b.timeNs);
    const { text } = await explained('failover,unreplicated,resyncs,no-disk', ops, { workload: 'set' });
    expect(text).toContain(`db-1 lost it ${loss}`);
  });

  it('is dropped by a restarted leader after a message from its successor, not from a bystander', async () => {
    const restart = [fault(2, 'kill', ['db-1']), fault(3, 'start', ['db-1'])];
    const ops = [...restart, op(3.5, 0, 'add', 4711), op(9, 1, 'read')];
    const { text } = await explained('failover,unreplicated,resyncs,late-resync', ops, { workload: 'set' });
    expect(text).toContain(
      'dropped its copy of the write at T, after a message from db-2, which lacked the write',
    );
  });

  it('is not blamed on the leader of another shard, although the source of the read is not known', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), op(3, 1, 'read')];
    const { finding } = (await explained('failover,unreplicated', ops)).replay;
    const [first, second] = finding.leaders.terms;
    const terms = [first, { ...first, node: 'db-3', fromMs: first.fromMs + 1 }, second];
    expect(findingOf(finding, { ...finding.path, sources: undefined }, terms)).toMatchObject({
      kind: 'failover',
      election: { node: 'db-2' },
    });
  });

  it('was accepted by a leader whose successor had already been elected', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(3, 0, 'write', 4711), op(4, 1, 'read')];
    const { text } = await explained('failover', ops);
    expect(text).toContain('db-2 became the leader by T, but db-1 had not stepped down');
    expect(text).not.toContain('both acknowledged');
  });

  it('is not blamed on a former leader because a starting replica claimed to lead', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(2.1, 0, 'write', 4711), op(3, 1, 'read')];
    const { replay, smallest, record } = await explained('failover', ops);
    const [first, ...later] = replay.leaderships;
    const leaderships = [first, { node: 'db-3', fromMs: 1000, untilMs: 1500, isDemoted: true }, ...later];
    const recordWithClaim = async (each) => ({ ...(await record(each)), leaderships });
    const { finding } = await withFinding({ ...replay, leaderships }, smallest, recordWithClaim);
    expect(finding).toMatchObject({ kind: 'failover', election: { node: 'db-2' } });
  });

  it('was one of several that a former leader accepted beside its successor', async () => {
    const adds = [op(3, 0, 'add', 4711), op(3.1, 0, 'add', 4722), op(3.2, 1, 'add', 4733)];
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), ...adds, op(4, 1, 'read')];
    const { text } = await explained('failover', ops, { workload: 'set' });
    expect(text).toContain('and both acknowledged updates in that time (2 on db-1, 1 on db-2)');
  });

  it.each([
    ['no-disk', 'again by T.\ndb-2 and db-3 had received the write, but may have discarded it'],
    ['no-disk,failover', 'again by T, although db-2 had claimed that role since T'],
  ])('was forgotten by a leader that restarted in its former role: %s', async (flaws, claim) => {
    const restart = [fault(2.2, 'kill', ['db-1']), fault(3, 'start', ['db-1'])];
    const { text, diagnosis } = await explained(flaws, [
      op(2, 0, 'write', 4711),
      ...restart,
      op(4, 0, 'read'),
    ]);
    expect(text).toMatch(/^The leader db-1 lost a write in a crash, and led again without it/);
    expect(text).toContain(`db-1 restarted at T, after a kill at T, and claimed to lead ${claim}`);
    expect(diagnosis).toEqual({ stage: 'durable', defect: 'missing' });
  });

  it.each([
    [
      'after the restart, and read on the successor',
      op(3.5, 0, 'write', 4711),
      1,
      ', and accepted a write that db-2 lacked',
    ],
    [
      'by the successor, and read on the former leader',
      op(3.5, 1, 'write', 4711),
      0,
      '; db-1 lacked a write',
    ],
    ['by the successor before the restart', op(2.9, 1, 'write', 4711), 0, '; db-1 lacked a write'],
  ])('does not make a successor the former leader: a write accepted %s', async (_, write, reader, harm) => {
    const restart = [fault(2, 'kill', ['db-1']), fault(3, 'start', ['db-1'])];
    const ops = [...restart, write, op(4, reader, 'read')].sort((a, b) => a.timeNs - b.timeNs);
    const { text, replay } = await explained('failover,unreplicated', ops);
    expect(text.split('\n')[0]).toBe(
      `The former leader db-1 acted as the leader again, although db-2 had taken over${harm}.`,
    );
    expect(text).toContain(
      'db-1 restarted at T, after a kill at T, and claimed to lead again by T, although',
    );
    // A node that has followed in the meantime has been elected again.
    const { finding } = replay;
    const elected = finding.leaders.terms.map(({ isResumed: _, ...term }) => term);
    expect(findingOf(finding, finding.path, elected).kind).not.toBe('comeback');
    // If the successor restarts too, just after the former leader, it is still the successor.
    const [first, successor, resumed] = finding.leaders.terms;
    const restarted = { ...successor, fromMs: resumed.fromMs + 1, isResumed: true };
    const terms = [first, { ...successor, untilMs: resumed.fromMs - 1 }, resumed, restarted];
    const { leaders } = findingOf(finding, finding.path, terms);
    expect(leaders.isComeback(restarted, resumed)).toBe(false);
    expect(leaders.isComeback(resumed, restarted)).toBe(true);
  });

  it('is said to be in a file if no process of its node has it', async () => {
    const [write, ...rest] = powerFailure(['db-3']);
    const { text } = await explained('no-sync', [
      write,
      fault(2.1, 'kill', ['db-2']),
      ...rest.slice(0, -1),
      op(4, 2, 'read'),
    ]);
    expect(text).toMatch(/db-1 still had a copy.{1,2}db-2 still had the value in the file log/s);
  });
});

describe('a read that misses a write', () => {
  const staleRead = (thread) => [
    op(1.5, 0, 'write', 1234),
    isolate(2, 'db-3', ['db-1']),
    op(2.1, 0, 'write', 4711),
    op(2.2, thread, 'read'),
  ];

  it("used its own node's copy", async () => {
    const { text } = await explained('none', staleRead(2));
    expect(text).toContain('A read was served by db-3, which lacked a write');
    expect(text).toContain('db-3 answered the read from its own state, without hearing from another node');
  });

  it.each([0, 1])('used the copy of another node, also without an older value: %i', async (skipped) => {
    const { text } = await explained('forwarded-reads,reads-of-last', staleRead(1).slice(skipped));
    expect(text).toContain('but db-3 had not received it');
    expect(text).toContain('db-2 answered the read from the state of db-3');
  });

  it.each([
    ['no-apply,no-disk', true],
    ['no-apply', false],
  ])('may have lacked a copy that only a message shows: %s', async (flaws, isInDoubt) => {
    const { text } = await explained(flaws, [op(2, 0, 'write', 4711), op(3, 2, 'read')]);
    expect(text).toContain('db-3 had received a write, but served a read without it');
    expect(text.includes('db-3 received a message from db-1 that had either the value')).toBe(isInDoubt);
  });

  it('came from a node that had lost the write before such a message', async () => {
    const restart = [fault(2.2, 'kill', ['db-3']), fault(2.3, 'start', ['db-3'])];
    const ops = [op(2, 0, 'write', 4711), ...restart, op(5, 2, 'read')];
    const { text } = await explained('no-disk,no-apply,resends-late', ops);
    expect(text).toMatch(/db-3 lost it in a kill at T.*db-3 restarted.*that had either the value/s);
  });

  it('was answered by a former leader', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(3, 1, 'write', 4711), op(4, 0, 'read')];
    const { text } = await explained('failover', ops);
    expect(text).toContain('The former leader db-1 served a read');
    expect(text).toContain('db-2 became the leader by T, but db-1 did not step down');
  });

  it('is not called former if its rival has declared the same term', async () => {
    const ops = [isolate(2, 'db-1', ['db-2', 'db-3']), op(3, 1, 'write', 4711), op(4, 0, 'read')];
    const { finding } = (await explained('failover', ops)).replay;
    const headline = (termOf) => {
      const terms = finding.leaders.terms.map((each, i) => ({ ...each, term: termOf(i) }));
      return findingSentences(findingOf(finding, finding.path, terms), [], () => undefined)[0];
    };
    expect(headline(() => '7')).toBe('db-1 and db-2 were both elected leader for term 7.');
    expect(headline(String)).toBe('The former leader db-1 served a read.');
  });

  it('came from a node that had lost the write, although others kept it', async () => {
    const restart = [fault(2.2, 'kill', ['db-3']), fault(2.3, 'start', ['db-3'])];
    const { text, diagnosis } = await explained('no-disk', [
      op(2, 0, 'write', 4711),
      ...restart,
      op(3, 2, 'read'),
    ]);
    expect(text).toContain('db-3 lost a write in a crash, and then served a read without it');
    expect(diagnosis.stage).toBe('durable');
  });

  it.each(['offsets', 'counts-bytes,no-disk'])('is not blamed on a node that got only %s', async (flaws) => {
    // No other digit is free, so the value gets a longer name.
    const others = [1, 2, 3, 4, 5, 6, 7, 8].map((value) => op(1 + value / 10, 0, 'add', value));
    const ops = [...others, op(2, 0, 'add', 9), op(2.5, 2, 'read')];
    const { text } = await explained(`skips-9,${flaws}`, ops, { workload: 'set', replaysMax: 4 });
    expect(text).toContain('No node had sent the write to db-3');
  });

  it.each([
    [[], '"add 4711" on key 0'],
    [[op(2.1, 0, 'add', 4711)], 'The last attempt of "add 4711" on key 0'],
  ])('quotes the error of a write whose outcome is unknown; repeats: %j', async (repeats, subject) => {
    const ops = [op(2, 0, 'add', 4711), ...repeats, op(2.3, 0, 'read'), op(2.5, 2, 'read')];
    const { text, conclusion } = await explained('skips-last,fails-late', ops, { workload: 'set' });
    expect(text).toContain('db-1 showed "add 4711" on key 0 to a client');
    expect(text).toContain(
      `\n${subject} ended with an unknown outcome at T; its error was "the status is 500`,
    );
    expect(conclusion.join()).toContain(`unknown outcome at 2.${repeats.length}`);
  });

  it('names the node that got the write after its acknowledgement', async () => {
    const { text } = await explained('skips-last', [op(2, 0, 'write', 4711), op(2.5, 2, 'read')]);
    expect(text).toContain('db-2 received the write later, but no node had sent it to db-3');
  });

  it('tells a write that is never replicated from one that a fault holds up', async () => {
    const never = await explained('skips-last', [op(2, 0, 'write', 4711), op(2.5, 2, 'read')]);
    expect(never.text).toMatch(/^A write never reached db-3.*later still lacked the write/s);
    expect(never.diagnosis.stage).toBe('replicated');
    const held = await explained('forwarded-reads,reads-of-last', staleRead(1));
    expect(held.text).not.toMatch(/not replicated|still lacked/);
  });

  it('names the message without the value that should have invalidated the older one', async () => {
    const ops = [op(1.5, 0, 'write', 1234), op(2, 0, 'write', 4711), op(2.5, 2, 'read')];
    const early = await explained('invalidates', ops);
    expect(early.text).toMatch(/db-1 sent db-3 a message without the value at T: `.*"stale":"0"/);
    expect(early.text).toContain('The write was acknowledged before db-3 had received that message');
    const ignored = await explained('invalidates,slow-ack', ops);
    expect(ignored.text).toContain(
      'db-3 had received that message at T, but still had the older value in log',
    );
    expect(ignored.text).not.toContain('never reached');
  });

  it('emphasizes the steps that stored the write, and both responses', async () => {
    const { steps } = await explained('skips-last', [op(2, 0, 'write', 4711), op(2.5, 2, 'read')]);
    const emphasized = steps.steps.filter(({ emphasis }) => emphasis !== undefined);
    expect(emphasized.filter(({ kind }) => kind === 'file').map(({ lanes }) => lanes[0])).toEqual(
      expect.arrayContaining(['db-1', 'db-2']),
    );
    expect(emphasized.filter(({ kind }) => kind === 'result')).toHaveLength(2);
  });

  it.each([true, false])('names a concurrent write only if the run is minimal: %s', async (isMinimal) => {
    const ops = [op(2, 1, 'add', 4711), op(2, 2, 'add', 1234), op(2.5, 2, 'read')];
    const { text } = await explained('no-apply', ops, { workload: 'set', isMinimal });
    expect(/needs another write, "add \d+" on key 0, which process \d sent to db-\d/.test(text)).toBe(
      isMinimal,
    );
    expect(text.startsWith('Of two concurrent writes')).toBe(isMinimal);
  });

  it('does not suggest a lost update if the failure needs a fault too', async () => {
    const restart = [fault(1, 'kill', ['db-2']), fault(1.1, 'start', ['db-2'])];
    const ops = [...restart, op(2, 1, 'add', 4711), op(2, 2, 'add', 1234), op(2.5, 2, 'read')];
    const { text } = await explained('no-apply', ops, { workload: 'set', isMinimal: true });
    expect(text).toMatch(/^db-3 had received a write, but served a read without it/);
  });

  it('came before a restarted node had recovered its file', async () => {
    const restart = [fault(2.2, 'kill', ['db-1']), fault(2.3, 'start', ['db-1'])];
    const { text } = await explained('late-recovery', [
      op(2, 0, 'write', 4711),
      ...restart,
      op(3, 0, 'read'),
    ]);
    expect(text).toContain('db-1 had synced it to log at T; db-1 restarted at T, after a kill at T');
  });

  it.each([
    ['late-apply', 'db-3 served a read before it had applied', 'later returned the write'],
    ['no-apply', 'db-3 had received a write, but served a read without it', 'later still lacked the write'],
  ])('is repeated, to tell a late write from a discarded one: %s', async (flaw, headline, later) => {
    const { text } = await explained(flaw, [op(2, 0, 'write', 4711), op(2.1, 2, 'read')]);
    expect(text).toContain(headline);
    expect(text).toContain(later);
  });

  it('names a crash since the write, although the key has been used after it', async () => {
    const restart = [fault(2.2, 'kill', ['db-1']), fault(2.3, 'start', ['db-1'])];
    const ops = [op(2, 0, 'add', 4711), ...restart, op(2.8, 0, 'add', 1234), op(3, 0, 'read')];
    const { text } = await explained('late-recovery', ops, { workload: 'set' });
    expect(text).toContain('db-1 restarted at T, after a kill at T');
  });

  it('followed a repeat of the older write', async () => {
    const ops = [op(2, 1, 'write', 1234), op(2.1, 0, 'write', 4711), op(2.35, 0, 'read')];
    const { text } = await explained('resends', ops);
    expect(text).toContain(
      'db-2 sent the older value again at T, to db-1, and it reached db-1 after the write',
    );
  });

  it('does not call a concurrent write older', async () => {
    const ops = [op(2, 1, 'write', 1234), op(2.1, 0, 'write', 4711), op(2.35, 0, 'read')];
    const { finding } = (await explained('resends', ops)).replay;
    const { history } = finding.trail.differences;
    const [older, pairOf] = [finding.path.returned.op, history.pairOf.bind(history)];
    vi.spyOn(history, 'pairOf').mockImplementation((i) => pairOf(i === older ? finding.suspect.op : i));
    expect(findingOf(finding, finding.path, finding.leaders.terms).kind).toBe('applied-late');
  });
});

describe('reads that keep failing after a power failure', () => {
  const reads = Array.from({ length: 70 }, (_, i) => op(4 + i, 0, 'read'));
  const ops = [...powerFailure(ALL).slice(0, -1), ...reads];

  it('are traced to the file that was lost beside the write', async () => {
    const { text, diagnosis, copies } = await explained('unsynced-index', ops);
    expect(text).toMatch(/^A write could not be read after a crash/);
    expect(text).toContain(
      'db-1 kept its copy in log, but a power failure at T undid its unsynced change of index',
    );
    expect(diagnosis).toEqual({ stage: 'durable', defect: 'missing' });
    expect(copies.marks.at(-1)).toMatchObject({ kind: 'bad-read', text: '"read" failed' });
  });

  it('are not blamed on that loss if they also fail for a key without data', async () => {
    const { text, copies } = await explained('unsynced-index,no-restart', ops, { replaysMax: 2 });
    expect(text).not.toContain('index');
    expect(copies).toBeUndefined();
  });
});

describe('a write that shows too often', () => {
  /** The calls of a Node program explain these failures too, and `explain` prefers them. */
  async function textOfCopies(flaws, workload) {
    const ops = [op(2, 1, 'add', 4711), op(3, 0, 'read')];
    const { replay, smallest, record } = await explained(flaws, ops, { workload });
    const finding = await followValue(smallest, { ...replay, logs: replay.lines, nodes: ALL }, record);
    return findingSentences(finding, [], () => undefined)
      .join('\n')
      .replace(/\d+\.\d+ s/g, 'T');
  }

  it('was stored twice', async () => {
    expect(await textOfCopies('resends', 'counter')).toContain(
      'db-1 wrote it to log at T; db-2 sent it again at T, to db-1; db-1 wrote it to that file again at T',
    );
  });

  it('had been rejected', async () => {
    expect(await textOfCopies('rejects', 'set')).toContain(
      'although it was reported as failed.\ndb-2 rejected "add 4711" on key 0 in a response sent at T, when',
    );
  });
});

async function storeFailedFailover() {
  const load = '--workload set -t 3 -r 8 -c 3 --recovery 1 --seed 1 --no-report';
  const failed = await user.run(`test db.yaml --on sim --set flaws=failover --schedule cut.yaml ${load}`);
  expect(failed.exitCode, failed.stdout + failed.stderr).toBe(1);
}

it('explain gives the cause and its picture before it shrinks the run', async () => {
  await storeFailedFailover();
  const { stdout } = await user.runHere('explain latest', { jobMs: 1000, interruptMs: 6500 });
  const [early] = stdout.split('That describes the original simulated run');
  expect(early).toContain('Where each node held "add');
  expect(JSON.parse(user.read('runs/latest/explanation.json')).copies.lanes).toHaveLength(3);
  expect(user.read('runs/latest/report.html')).toContain('Where each node held');
});

// The cause takes four replays, which is more than the share for shrinking of either budget.
it.for([
  [3.5, 'The command stopped while it was finding out which nodes held the write.'],
  [4.5, 'Where each node held "add'],
])('explain spends a budget of %s s on the cause, and says how far it got', async ([budgetS, text]) => {
  await storeFailedFailover();
  const { stdout } = await user.runHere(`explain latest --budget ${budgetS}`, { jobMs: 1000 });
  expect(stdout).toContain(text);
});

describe('a value whose longer names shift the timing', () => {
  /** No other digit is free. */
  async function followed(alter = (made) => made) {
    const adds = [9, 1, 2, 3, 4, 5, 6, 7, 8].map((value, i) => op(1 + i / 10, 0, 'add', value));
    const { replay, smallest, record } = await explained(
      'skips-9,slow-digits',
      [...adds, op(2.5, 2, 'read')],
      {
        workload: 'set',
        replaysMax: 4,
      },
    );
    expect(replay.finding).toBeUndefined();
    user.write('lost.json', JSON.stringify(smallest));
    expect((await user.run('test lost.json --no-report')).exitCode).toBe(1);
    const stored = readRun(realpathSync(path.join(user.dir, 'runs/latest')));
    const notes = [];
    const tools = { record: async (each) => alter(await record(each)), pairs: [], tracker: { phase() {} } };
    const context = { catalog, observer: { note: (text) => notes.push(text) } };
    const found = await followOriginal(stored, { prefix: smallest, record: replay }, tools, context);
    return { ...found, notes, replay, shown: readExplainedRun(stored.dir) };
  }

  it('is followed in a variant of the run, to which the conclusion and the report belong', async () => {
    const { cause, subject, notes, replay, shown } = await followed();
    const acknowledged = ({ history }) => (history.timeNsAt(history.pairOf(0)) / 1e9).toFixed(3);
    expect(shown.history.valueAt(0)).toBe(11);
    expect(acknowledged(shown)).not.toBe(acknowledged(replay));
    expect(cause.steps.steps.find(({ kind }) => kind === 'result').atMs * 1e6).toBeCloseTo(
      shown.history.timeNsAt(shown.history.pairOf(0)),
    );
    expect(cause.conclusion[2]).toContain('acknowledged "add 11" on key 0');
    expect(cause.conclusion[0]).toMatch(/^This describes a replay that writes 11 in place of 9,/);
    expect(cause.conclusion.at(-1)).toContain('lacks element 11');
    expect(shown.results.flatMap(({ anomalies }) => anomalies).map(({ message }) => message)).toContain(
      cause.anomaly,
    );
    expect(subject).toBe('a variant of the original simulated run');
    expect(notes).toEqual([]);
  });

  it('is not followed if the variant lacks the anomaly', async () => {
    const passing = (made) => ({ ...made, results: [] });
    const { cause, notes, shown } = await followed(passing);
    expect([cause, shown]).toEqual([undefined, null]);
    expect(notes).toEqual([expect.stringContaining('each replay with another value took another course')]);
  });
});

describe('the copies', () => {
  const ops = (role) => [
    isolate(2, `${role}-3`, [`${role}-1`]),
    op(2.1, 1, 'write', 4711),
    fault(2.2, 'kill', [`${role}-2`]),
    op(2.4, 2, 'read'),
  ];
  const withoutTimes = ({ copies, text }) =>
    JSON.stringify({ copies, text }, (name, value) => (name.endsWith('Ms') ? value === null : value));

  it("do not depend on the nodes' names, the protocol's compression or the wording of logs", async () => {
    const plain = withoutTimes(await explained('none', ops('db')));
    expect(plain).toContain('durable');
    expect(withoutTimes(await explained('compressed', ops('db')))).toBe(plain);
    expect(withoutTimes(await explained('reworded', ops('db')))).toBe(plain);
    const renamed = await explained('none', ops('leader'), { file: 'leader.yaml' });
    expect(withoutTimes(renamed).replace(/leader-(?=\d)/g, 'db-')).toBe(plain);
  });

  it('are exactly the data that contains the value, if the encoding shows it', async () => {
    const { differences } = (await explained('none', ops('db'))).replay.finding.trail;
    const moments = (isIn) => differences.actions.flatMap((action, at) => (isIn(action, at) ? at : []));
    const containing = moments(({ data }) => data && Buffer.from(data).includes('4711'));
    expect(containing.length).toBeGreaterThan(5);
    expect(moments((_, at) => differences.differsAt(at))).toEqual(containing);
  });
});

it('rejects a placeholder of a node that the run lacks, so that shrinking can skip such a run', async () => {
  const named = new InProcessUser({
    'target.yaml': `count: 2
run: node {dir}/server.mjs {n2.host}
ports: [8080]
clients: { set: { check: false, http: { add: 'POST /{value}', read: 'GET /' } } }
`,
    'server.mjs': '',
  });
  const { exitCode, stderr } = await named.run('test target.yaml --on sim --nodes 1');
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('{n2.host} has no value')]);
});

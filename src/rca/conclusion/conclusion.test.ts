/** The selection and the wording of conclusions. The oracle checks each one against its run as well. */
import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../checkers/testing/history.ts';
import { expectTrueConclusion } from '../../../reports/testing/conclusion/true-conclusion.ts';
import { expectTrueStory } from '../../../reports/testing/conclusion/true-story.ts';
import { Catalog } from '../../catalog.ts';
import { clientErrorLine, noteLine } from '../../core/harness-lines.ts';
import { History } from '../../core/history/history.ts';
import { causeOfAnomaly } from '../../engine/explain/anomaly-cause.ts';
import { conclusionOf } from './conclusion.ts';
import { storyOf } from './story.ts';
import { conclusionOfRun } from './story-conclusion.ts';
import { cutOf } from './wording/links.ts';
import { leadingSentences } from './wording/sentences.ts';

const nodes = ['n1', 'n2', 'n3'];
const links = (text) => text.split(' ').map(([from, to]) => [`n${from}`, `n${to}`]);
const line = (node, atMs, text) => ({ node, timeNs: atMs * 1e6, text });
const fault = (nemesis, f, value = {}, evidence = {}, atMs = 500) => ({
  nemesis,
  f,
  value,
  evidence,
  atMs,
  nodes: ['n2'],
  untilMs: atMs + 200,
  effectCount: 1,
});
const kill = (atMs, victims = ['n2']) => ({
  ...fault('kill', 'kill', {}, { killed: victims }, atMs),
  nodes: victims,
});
const partition = (text) => fault('partition', 'start-partition', { links: links(text) });

/** n1 acknowledges a write at 5 s, and n2 returns the old value at 6 s. */
function staleRead(faults, more = {}) {
  const op = (atMs, type, f, value, node) => ({ timeNs: atMs * 1e6, type, f, value, node, process: 0 });
  const events = [
    ...faults.flatMap(({ atMs, f, value, nodes }) =>
      ['invoke', 'info'].map((type) => ({ ...op(atMs, type, f, { ...value, nodes }), process: 'nemesis' })),
    ),
    ...[op(4900, 'invoke', 'write', 3), op(5000, 'ok', 'write', 3, 'n1')],
    ...[op(5990, 'invoke', 'read', null), op(6000, 'ok', 'read', 1, 'n2')],
  ];
  const history = History.of(events.sort((a, b) => a.timeNs - b.timeNs));
  const ops = [...history]
    .filter(({ type, process }) => type === 'invoke' && process === 0)
    .map(({ index }) => index);
  const anomaly = {
    type: 'nonlinearizable',
    message: 'a read was stale',
    ops,
    detail: { shape: 'returned', last: ops[1] },
  };
  return { history, faults, anomaly, nodes, logs: [], results: [], ...more };
}

function conclusionText(input) {
  const sentences = conclusionOf(input);
  expectTrueConclusion(sentences, input);
  return sentences.join(' ');
}

it('does not count the wait of a heal as a part of its partition', () => {
  const cut = { ...partition('12 21 23 32'), healedBy: 'stop-partition', untilMs: 3000 };
  const input = staleRead([cut], { isSimulated: true });
  const heal = (type, atMs) => ({ process: 'nemesis', type, f: cut.healedBy, value: {}, timeNs: atMs * 1e6 });
  const ops = [...input.history].toSpliced(2, 0, heal('invoke', 1500), heal('info', 3000));
  const history = History.of(ops.map(({ index: _, ...op }) => op));
  const anomaly = { ...input.anomaly, ops: [4, 6], detail: { shape: 'returned', last: 6 } };
  const waited = { ...input, history, anomaly };
  expect(conclusionText(waited)).toContain('at 0.500 s for 1 s');
  const story = storyOf(waited);
  const facts = story.facts.map((fact) => (fact.kind === 'fault' ? { ...fact, lastedMs: 2500 } : fact));
  expect(() => expectTrueStory({ ...story, facts }, waited)).toThrow('"lastedMs" is false');
});

it('is about the write that the checker calls missed, and not about a later one', () => {
  const history = historyOf([
    { process: 0, f: 'write', value: 3, fromMs: 0, toMs: 10 },
    { process: 0, f: 'write', value: 4, fromMs: 20, toMs: 30 },
    { process: 0, f: 'read', value: null, output: 1, fromMs: 40, toMs: 50 },
  ]);
  const anomaly = { type: 'lost-update', message: 'a field is old', ops: [0, 2, 4] };
  const textOf = (more) =>
    conclusionText({
      history,
      faults: [kill(12)],
      anomaly: { ...anomaly, ...more },
      nodes,
      logs: [],
      results: [],
    });
  expect(textOf({})).toContain('"write 4"');
  expect(textOf({ missedOp: 0 })).toContain('"write 3"');
});

it('is about the deletion that a read has missed, and not about the write that it returned', () => {
  const history = historyOf([
    { process: 0, f: 'write', key: 1, value: 5, fromMs: 0, toMs: 10 },
    { process: 0, f: 'write', key: 1, value: null, fromMs: 20, toMs: 30 },
    { process: 0, f: 'read', key: 1, value: null, output: 5, fromMs: 40, toMs: 50 },
  ]);
  history.accesses = { write: 'write' };
  const anomaly = { type: 'nonlinearizable', message: 'a read was stale', ops: [0, 2, 4] };
  const text = conclusionText({ history, faults: [kill(12)], anomaly, nodes, logs: [], results: [] });
  expect(text).toMatch(/"write" on key 1 .*0\.030 s/);
});

describe('a deposed leader that serves a read', () => {
  const cut = { ...partition('21 12 23 32'), untilMs: 7000 };
  const logs = [line('n2', 300, 'became-leader {"term":1}'), line('n1', 900, 'became-leader {"term":2}')];
  const blocked = { from: 'n2', to: 'n1', sentNs: 5995e6, arrivesNs: null };
  const input = staleRead([cut], { logs, messages: [blocked], isMinimal: true });

  it('is described in time order', () => {
    conclusionText(input);
    expect(conclusionOf(input)).toEqual([
      'A partition cut the leader n2 off from the other nodes at 0.500 s.',
      'n1 was elected leader at 0.900 s while n2 stayed leader too, ' +
        'and n1 acknowledged "write 3" at 5.000 s.',
      'At 6.000 s, n2 answered "read" with the old value 1, without reaching another node.',
    ]);
  });

  it('is said to answer alone only if the messages prove it', () => {
    for (const messages of [undefined, [{ ...blocked, arrivesNs: 5996e6 }]])
      expect(conclusionText({ ...input, messages })).not.toContain('without reaching');
  });

  it('points to its partition among many faults', () => {
    const faults = [cut, ...[4000, 4500, 5500].map((atMs) => kill(atMs, ['n3']))];
    expect(conclusionText(staleRead(faults, { logs }))).toContain(
      'nodes at 0.500 s (among 1 partition and 3 kills, not confirmed as the cause)',
    );
  });

  it.each([
    ['fault', 'atMs', 600],
    ['fault', 'leader', 'n3'],
    ['fault', 'victims', ['n3']],
    ['fault', 'value', { links: links('21') }],
    ['fault', 'lastedMs', 6500],
    ['fault', 'isConfirmed', false],
    ['fault', 'file', { path: 'wal' }],
    ['election', 'node', 'n3'],
    ['election', 'rival', 'n3'],
    ['operation', 'op', 0],
    ['operation', 'atMs', 4900],
    ['operation', 'retry', 4],
    ['operation', 'isRetried', true],
    ['operation', 'missed', {}],
  ])('fails the oracle if its %s has a wrong %s', (kind, field, wrong) => {
    const story = storyOf(input);
    const facts = story.facts.map((fact) => (fact.kind === kind ? { ...fact, [field]: wrong } : fact));
    expect(() => expectTrueStory({ ...story, facts }, input)).toThrow(`"${field}" is false`);
  });

  it('fails the oracle with a claim that the run does not bear out, or without its fault', () => {
    const story = storyOf(input);
    for (const [field, told, run] of [
      ['node', { response: { ...story.response, node: 'n1' } }, {}],
      ['isLocal', {}, { messages: [{ ...blocked, arrivesNs: 5996e6 }] }],
      ['isConfirmed', {}, { isMinimal: false }],
      ['candidates', { facts: story.facts.slice(1) }, {}],
    ])
      expect(() => expectTrueStory({ ...story, ...told }, { ...input, ...run })).toThrow(
        `"${field}" is false`,
      );
  });
});

describe('the words for a fault', () => {
  const link = { links: links('21') };
  const step = (action, value, hit) => ({
    ...fault('step', `${action}-step`, value, {
      firstHit: { node: 'n2', step: 'COMMIT', atMs: 550, ...hit },
    }),
    kind: 'step',
    variant: action,
  });
  const drop = (text, port) => fault('drop', 'start-drop', { links: links(text), port });
  const actions = [
    { kind: 'file', node: 'n2', call: 'write', paths: ['db'], data: Buffer.from('SQLite format 3\0') },
  ];
  const cases = [
    [
      'The Kubernetes API became unreachable at 0.500 s for 200 ms.',
      fault('api', 'break-api', { mode: 'unreachable' }),
    ],
    [
      "n2's clock jumped 4 s back at 0.500 s (reset after 200 ms).",
      fault('clock', 'bump-clock', { offsetMs: -4000 }),
    ],
    [
      "n2's clock began to jump back and forth by 3 min at 0.500 s (reset after 200 ms).",
      fault('clock', 'strobe-clock', { offsetMs: 180_000 }),
    ],
    [
      "n2's clock began to run 10% fast at 0.500 s (reset after 200 ms).",
      fault('clock', 'drift-clock', { ratio: 0.1 }),
    ],
    ["n2's CPU was throttled at 0.500 s for 200 ms.", fault('cpu', 'throttle-cpu')],
    [
      'n2 lost power by 0.700 s, just before the file operation "rename a".',
      fault('crash-point', 'crash-at', {}, { crashed: ['n2'], crashedBefore: { n2: 'rename a' } }),
    ],
    [
      'n2 lost power by 0.700 s, just before the file operation "sync old logs".',
      fault(
        'crash-point',
        'crash-at',
        {},
        { crashed: ['n2'], crashedBefore: { n2: 'sync-folder old logs' } },
      ),
    ],
    [
      'n2 lost power by 0.700 s, just before the file operation "sync the data directory".',
      fault('crash-point', 'crash-at', {}, { crashed: ['n2'], crashedBefore: { n2: 'sync-folder' } }),
    ],
    [
      'Clients of n2 disconnected in mid-request at 0.500 s for 200 ms.',
      fault('disconnect', 'start-disconnect'),
    ],
    [
      'n2 was restarted with a corrupted disk at 0.500 s (flipped bits).',
      fault('disk-corrupt', 'corrupt-disk', { damage: 'flip' }),
    ],
    [
      'Disk syncs on n2 failed with EIO at 0.500 s for 200 ms.',
      fault('disk-error', 'fail-disk', { call: 'fsync' }),
    ],
    ["n2's disk was full at 0.500 s for 200 ms.", fault('disk-full', 'fill-disk')],
    [
      'Disk syncs on n2 stalled by up to 2 s at 0.500 s for 200 ms.',
      fault('disk-slow', 'slow-disk', { stallMs: 2000 }),
    ],
    ['DNS lookups on n2 failed at 0.500 s for 200 ms.', fault('dns', 'servfail')],
    ['Connections from n2 to n1 were silently dropped at 0.500 s.', fault('drop', 'start-drop', link)],
    [
      'A proxy outage cut off connections from n2 to n1 at 0.500 s for 200 ms (new ' +
        'ones were accepted and left silent).',
      fault('proxy', 'start-proxy-outage', { ...link, mode: 'silent' }, { connectionsAccepted: 1 }),
    ],
    ['All three nodes were killed at 5.002 s.', kill(5002, nodes)],
    ['n2 was killed at 0.500 s.', { ...kill(500), nodes }],
    ["n2's disk was wiped at 0.500 s.", fault('lost-disk', 'lose-disk')],
    [
      'The task "defrag" was started for n2 at 0.500 s.',
      fault('maintenance', 'start-maintenance', { task: 'defrag' }),
    ],
    ['n2 was asked to leave the cluster at 0.500 s.', fault('membership', 'remove-member')],
    ['n2 ran into a memory limit at 0.500 s for 200 ms.', fault('memory', 'limit-memory')],
    [
      'The network added 80 ms of delay to messages from n2 to n1 at 0.500 s for 200 ms.',
      fault('packet', 'start-packet', { ...link, shape: { delayMs: 80 } }),
    ],
    [
      'A one-way partition blocked messages from the other nodes to n2 at 0.500 s for 200 ms.',
      partition('12 32'),
    ],
    ['A partition blocked messages from n2 to the other nodes at 0.500 s for 200 ms.', partition('21 23 12')],
    ['n2 was paused at 0.500 s for 200 ms.', fault('pause', 'pause')],
    ["n2's pod was deleted at 0.500 s.", fault('pod-delete', 'delete-pod')],
    ["n2's pod was evicted at 0.500 s.", fault('pod-evict', 'evict-pod')],
    ["A rollout began to replace n2's pod at 0.500 s.", fault('rollout', 'start-rollout')],
    ['Pods went into a crash loop at 0.500 s for 200 ms.', fault('pods', 'break-pods', { mode: 'flapping' })],
    [
      'n2 lost power at 0.500 s, which destroyed 9 bytes not yet synced to disk and may have left zeros.',
      fault('power', 'cut-power', {}, { unsyncedBytesLost: 9 }),
    ],
    [
      'Connections from n2 to n1 were reset after a request and before its response at ' +
        '0.500 s for 200 ms.',
      fault('reset', 'reset-responses', link),
    ],
    [
      'n2 was asked to shut down at 0.500 s and killed after the grace period.',
      fault('restart', 'terminate', {}, { killedAfterGrace: ['n2'] }),
    ],
    [`The reply to n2's "COMMIT" was lost in a connection reset at 0.550 s.`, step('reset', { at: 'reply' })],
    [
      `n2's "COMMIT" was lost when the connection was closed at 0.550 s (2 other connections ended too).`,
      step('close', {}, { othersEnded: 2 }),
    ],
    [
      `The connection was reset at 0.550 s, 3 bytes past the start of the reply to n2's "COMMIT".`,
      step('cut', { at: 'reply', ending: 'reset' }, { keptBytes: 3 }),
    ],
    [
      `n2's "COMMIT" after a reconnection was delayed by 80 ms at 0.550 s.`,
      step('hold', { durationMs: 80, phase: 'recovery' }),
    ],
    [
      `A pause of 150 ms stopped n2 at 0.550 s, during a client's "COMMIT" to n2.`,
      step('pause', { durationMs: 900 }, { isFromClient: true }),
    ],
    [
      'n2 was killed at 0.550 s, just after it replied to "COMMIT".',
      step('kill', { at: 'reply' }, { isFromClient: true }),
    ],
    ['n2 was killed at 0.550 s, just before it received "COMMIT".', step('kill', {}, { isFromClient: true })],
    [
      `The reply to n2's "COMMIT" at 0.550 s triggered a kill of n2, which took effect by 0.650 s.`,
      step('kill', { at: 'reply' }, { confirmedMs: 650 }),
    ],
    [
      `n2's "COMMIT" at 0.550 s triggered a pause of n2 for 20 ms, which took effect by 0.650 s.`,
      step('pause', { durationMs: 20 }, { confirmedMs: 650 }),
    ],
    ['n2 was killed at 0.550 s, just after its "COMMIT" was processed.', step('kill', { at: 'reply' })],
    [
      'n2 was killed at 0.550 s, just before its "COMMIT" was processed (the first of 3 times).',
      { ...step('kill', {}), effectCount: 3 },
    ],
    ['Connections between n1 and n2 on port 80 were silently dropped at 0.500 s.', drop('12 21', 80)],
    ['Connections from n1 to n2 and from n2 to n3 were silently dropped at 0.500 s.', drop('12 23')],
    ['Connections on 4 links among all three nodes were silently dropped at 0.500 s.', drop('12 21 23 31')],
    ['n2 was killed at 0.500 s and restarted.', fault('kill', 'kill', {}, { started: ['n2'] })],
    [
      "n2's clock jumped 30 ms ahead at 0.500 s (reset after 200 ms).",
      fault('clock', 'bump-clock', { offsetMs: 30 }),
    ],
    [
      "n2's clock began to run 50% slow at 0.500 s (reset after 200 ms).",
      fault('clock', 'drift-clock', { ratio: -0.5 }),
    ],
    [
      'The network added 5 ms of jitter and 20% loss to messages from n2 to n1 at 0.500 s for 200 ms.',
      fault('packet', 'start-packet', { ...link, shape: { jitterMs: 5, lossRatio: 0.2 } }),
    ],
    [
      `n2 was killed by 0.700 s, just before the file operation "sync SQLite's database db".`,
      fault(
        'crash-point',
        'crash-at',
        { crash: 'kill' },
        { crashed: ['n2'], crashedBefore: { n2: 'sync-file db' } },
      ),
    ],
    [
      "n2 was restarted with a corrupted disk at 0.500 s (flipped bits: SQLite's database db).",
      fault('disk-corrupt', 'corrupt-disk', { damage: 'flip' }, { damaged: { n2: { file: 'db' } } }),
    ],
    [
      'n2 was stopped for an upgrade (v1 to v2) at 0.500 s.',
      fault('upgrade', 'upgrade', {}, { version: { n2: 'v1 to v2' } }),
    ],
    [
      'A thread of n2 was stalled for 60 ms after rename in save at 0.550 s.',
      fault(
        'stall',
        'stall-thread',
        {},
        { stalls: [{ node: 'n2', call: 'rename', when: 'after', stack: ['save'], atMs: 550, lastedMs: 60 }] },
      ),
    ],
    ['Watch events were dropped at 0.500 s for 200 ms.', fault('watch', 'break-watch', { mode: 'dropped' })],
    ['The fault "flush" was injected on n2 at 0.500 s for 200 ms.', fault('cache', 'flush')],
    [
      'The fault "kill" was injected on n2 at 0.500 s (no effect was observed).',
      { ...kill(500), effectCount: 0 },
    ],
  ];

  it.each(cases)('are "%s"', (words, record) => {
    const input = staleRead([record], { isMinimal: true, actions });
    const story = storyOf(input);
    expectTrueStory(story, input);
    const facts = story.facts.filter(({ kind }) => kind === 'fault');
    expect(leadingSentences({ ...story, facts }, input).join(' ')).toBe(words);
  });

  it('exist for every bundled nemesis', () => {
    expect(cases.map(([, { nemesis }]) => nemesis)).toEqual(
      expect.arrayContaining([...new Catalog().names('nemesis')]),
    );
  });

  it('rest on a true cut for every set of links between three nodes', () => {
    for (let mask = 1; mask < 64; mask++) {
      const all = links(['12', '21', '13', '31', '23', '32'].filter((_, i) => mask & (1 << i)).join(' '));
      expect(conclusionText(staleRead([fault('partition', 'start-partition', { links: all })]))).toContain(
        'partition',
      );
      const cut = cutOf(all);
      if (cut === undefined) continue;
      const forth = cut.senders.flatMap((from) => cut.receivers.map((to) => [from, to]));
      const back = all.filter(([from, to]) => cut.receivers.includes(from) && cut.senders.includes(to));
      expect([...forth, ...back].sort()).toEqual(all.toSorted());
      expect(cut.reverse).toBe({ 0: 'none', [forth.length]: 'all' }[back.length] ?? 'some');
    }
  });
});

describe('the words for other facts', () => {
  const history = historyOf([
    { process: 0, f: 'write', value: 3, key: 7, node: 'n1', fromMs: 0, toMs: 1 },
    { process: 1, f: 'add', value: 4, node: 'n2', fromMs: 2, toMs: 3, outcome: 'fail' },
    { process: 2, f: 'add', value: 5, fromMs: 4, toMs: 5, outcome: 'info', error: 'timeout' },
    { process: 3, f: 'put', value: { a: 1 }, fromMs: 6, toMs: 7, outcome: 'info', error: 'crash' },
  ]);
  const done = (op, more) => ({ kind: 'operation', atMs: 10, op, ...more });
  const hit = (f, node) => ({
    kind: 'fault',
    atMs: 12,
    record: fault(f, f),
    victims: [node],
    value: {},
    isConfirmed: true,
  });
  const summary = (records) => ({ kind: 'faults', atMs: 100, records });

  it.each([
    [
      'n1 acknowledged "write 3" on key 7 at 0.010 s. n1 was killed 2 ms later.',
      [hit('kill', 'n1'), done(0)],
    ],
    [
      'n1 acknowledged "write 3" on key 7 at 0.010 s. n1 was killed at that moment.',
      [{ ...hit('kill', 'n1'), atMs: 10.000001 }, done(0)],
    ],
    [
      'n1 acknowledged "write 3" on key 7 at 0.010 s. n2 was killed at 0.012 s.',
      [hit('kill', 'n2'), done(0)],
    ],
    [
      'n1 acknowledged "write 3" on key 7 at 0.010 s. n1 was paused at 0.012 s.',
      [hit('pause', 'n1'), done(0)],
    ],
    [
      'n1 was elected leader at 0.004 s. n1 acknowledged "write 3" on key 7, 6 ms later.',
      [{ kind: 'election', atMs: 4, node: 'n1' }, done(0)],
    ],
    ['"add 4" at n2 failed at 0.010 s.', [done(2)]],
    ['"add 5" timed out at 0.010 s and was sent again.', [done(4, { retry: 6 })]],
    ['"put" (op 6) ended with an unknown outcome at 0.010 s.', [done(6)]],
    [
      '"write 3" on key 7 at n1 and "add 4" at n2 overlapped at 0.002 s.',
      [{ kind: 'overlap', atMs: 2, ops: [0, 2] }],
    ],
    [
      'This run needs 2 kills and 1 partition, injected between 0.100 s and 0.500 s, to fail.',
      [summary([kill(100), kill(200), partition('12')])],
    ],
    [
      'Before any fault, n1 exited.',
      [{ kind: 'violation', atMs: 1, violation: { message: 'n1 exited' }, isBeforeFaults: true }],
    ],
  ])('are "%s"', (words, facts) => {
    expect(leadingSentences({ facts, candidates: [] }, staleRead([], { history })).join(' ')).toBe(words);
  });
});

describe('of many faults', () => {
  const many = [5200, 5400, 5600, 5800].map((atMs) => kill(atMs));

  it('none is singled out without a clue', () => {
    expect(conclusionText(staleRead(many))).not.toMatch(/kill/);
  });

  it.each([
    ['a clue points to', [kill(100), kill(200), kill(5400), kill(5600, ['n3'])], ['5.400']],
    ['hit the witness last', many, ['5.600', '5.800']],
    ['came last, if none hit the witness', [100, 200, 300, 400].map((atMs) => kill(atMs)), ['0.400']],
  ])('that are all necessary, those are named that %s', (_, faults, times) => {
    const text = conclusionText(staleRead(faults, { isMinimal: true }));
    expect(text).toMatch(/this run needs 4 kills/i);
    expect(text.match(/(?<=killed at )\S+(?= s[^(]*\(one of these faults\))/g)).toEqual(times);
  });

  it('those on other nodes, at other times or without effect are not named', () => {
    const faults = [kill(100), kill(5200, ['n3']), kill(5400), { ...kill(5600), effectCount: 0 }, kill(7000)];
    expect(conclusionText(staleRead(faults)).match(/killed at \S+/g)).toEqual(['killed at 5.400']);
  });

  it('a crash just after the acknowledgement is named', () => {
    expect(conclusionText(staleRead([kill(5000, ['n1']), ...many]))).toContain(
      'n1 was killed at that moment (among 5',
    );
  });

  it('the one that reruns confirm is named', () => {
    const counterfactuals = many.map(({ f, atMs, nodes }) => ({
      fault: { f, timeNs: atMs * 1e6, thread: -1, value: { nodes } },
      withIt: { failing: 25, futures: 30 },
      without: { failing: atMs === 5400 ? 0 : 24, futures: 30 },
    }));
    expect(conclusionText(staleRead(many, { explanation: { counterfactuals, remedies: [] } }))).toContain(
      '. n2 was killed at 5.400 s.',
    );
  });

  it('the one before the first violated invariant is named', () => {
    const violation = {
      type: 'durable',
      message: 'durable violated at 1.000 s on n2: entry 4 is gone',
      atNs: 1e9,
    };
    const text = conclusionText(
      staleRead([kill(100), ...many], { results: [{ checker: 'invariants', anomalies: [violation] }] }),
    );
    expect(text).toMatch(/^n2 was killed at 0.100 s .* entry 4 is gone \(violating durable on n2\)/);
  });
});

describe('the last sentence', () => {
  it('dates a liveness invariant of an earlier release from the end of the workload', () => {
    const what = 'even 60 s later, without faults or clients, n2 is busy';
    const anomaly = { type: 'idle', message: `idle violated at 7.000 s on n2: ${what}`, ops: [], atNs: 7e9 };
    const input = staleRead([], { anomaly, results: [{ checker: 'invariants', anomalies: [anomaly] }] });
    expect(conclusionText(input)).toContain(`The workload ended at 7.000 s, but ${what} (violating idle).`);
  });

  it('takes the parts of an invariant from its data, whatever its words are', () => {
    const last = (invariantText, isEventual) => {
      const message = `idle violated at 7.000 s on n2: ${invariantText}`;
      const anomaly = {
        type: 'idle',
        message,
        ops: [],
        atNs: 7e9,
        detail: { invariantText, nodes: ['n2'], isEventual },
      };
      return conclusionOf(staleRead([], { anomaly })).at(-1);
    };
    expect(last('n2 is busy', true)).toBe('The workload ended at 7.000 s, but n2 is busy (violating idle).');
    expect(last('even 5 s later, a job runs', false)).toBe(
      'At 7.000 s, even 5 s later, a job runs (violating idle on n2).',
    );
  });
});

describe('a fault that no experiment has confirmed', () => {
  const faults = [kill(5400), kill(5600, ['n3'])];
  const notesOf = (input) => conclusionText(input).match(/\([^()]*confirmed[^()]*\)/g);

  it('is marked, however few faults the run has', () => {
    expect(notesOf(staleRead([faults[0]]))).toEqual(['(not confirmed as the cause)']);
    expect(notesOf(staleRead(faults))).toEqual([
      '(not confirmed as the cause)',
      '(also not confirmed as the cause)',
    ]);
    expect(notesOf(staleRead(faults, { isMinimal: true }))).toBeNull();
  });

  it('is marked beside one that reruns confirm', () => {
    expect(conclusionText(staleRead(faults, { confirmed: [faults[0]] }))).toMatch(
      /n2 was killed at 5.400 s[^(]* n3 was killed at 5.600 s \(not confirmed as the cause\)/,
    );
  });
});

it('takes an equal operation for a retry, unless it is on a key', () => {
  const textFor = (key) => {
    const events = ['invoke', 'info', 'invoke', 'ok', 'invoke', 'ok'].map((type, i) => ({
      ...{ type, key, process: i >> 1, timeNs: i * 1e9 },
      ...(i < 4 ? { f: 'write', value: 3 } : { f: 'read', value: null }),
    }));
    const anomaly = { type: 'own', message: 'it broke', ops: [0, 2, 4] };
    return conclusionText(staleRead([], { history: History.of(events), anomaly }));
  };
  expect(textFor(undefined)).toContain('was sent again');
  expect(textFor(0)).not.toContain('was sent again');
});

it('says that no fault is needed', () => {
  expect(conclusionText(staleRead([]))).toContain('The failure needs no fault.');
  expect(conclusionText(staleRead([kill(7000)]))).toContain('The failure came before the first fault.');
});

it.each([
  [{ nodes: 3 }, { nodes: 3 }, 'The'],
  [{ nodes: 1 }, { nodes: 3 }, 'With one node, the'],
  [
    { nodes: 1, nodeNames: ['api', 'db'] },
    { nodes: 1, nodeNames: ['api', 'db', 'cache'] },
    'With two nodes, the',
  ],
  [{ nodes: 2, file: 'shrunk.json' }, undefined, 'With two nodes, the'],
])('says with how many nodes no fault is needed: %j, shrunk from %j', (scenario, original, start) => {
  const { history, anomaly } = staleRead([]);
  const result = {
    scenario,
    faults: [],
    results: [{ checker: 'linear', valid: false, anomalies: [anomaly] }],
  };
  const run = { dir: import.meta.dirname, history, logs: [], result };
  const expected = `${start} failure needs no fault.`;
  expect(causeOfAnomaly(run, anomaly, undefined, [], original).conclusion).toContain(expected);
  if (original === undefined) expect(conclusionOfRun(run)).toContain(expected);
});

it('says that a failure without faults depends on wrong clocks', () => {
  const [withIt, without] = [0, 30].map((failing) => ({ failing, futures: 30 }));
  const explanation = {
    counterfactuals: [],
    remedies: [{ change: { kind: 'true-clocks' }, withIt, without }],
  };
  expect(conclusionText(staleRead([], { explanation }))).toContain(
    'The failure needs no fault, but it depends on wrong clocks.',
  );
});

it('quotes a rare log line, but none of a kind that preceded the fault', () => {
  const logs = [
    line('n1', 100, 'ping failed'),
    line('n1', 600, 'ping failed'),
    line('n2', 800, 'truncated {"to":5}'),
  ];
  expect(conclusionText(staleRead([kill(500)], { logs }))).toContain(
    'At 0.800 s, n2 logged "truncated: to 5" (this log line may be unrelated)',
  );
});

it('quotes no line if the failure needs no fault', () => {
  expect(conclusionText(staleRead([], { logs: [line('n2', 1500, 'tables compacted')] }))).not.toContain(
    'logged',
  );
});

it('quotes no line that a node logs after each of its restarts', () => {
  const outages = [500, 700].map((fromMs) => ({ node: 'n2', fromMs, untilMs: fromMs + 50 }));
  const textFor = (logs) => conclusionText(staleRead([kill(500)], { logs, outages }));
  expect(textFor([line('n2', 560, 'log loaded'), line('n2', 760, 'log loaded')])).not.toContain('logged');
  expect(textFor([line('n2', 760, 'log damaged')])).toContain('n2 logged "log damaged"');
});

it("quotes a program's line that mentions faultline, but no line of faultline", () => {
  const textFor = (text) => conclusionText(staleRead([kill(500)], { logs: [line('n2', 800, text)] }));
  expect(textFor('database faultline is corrupt')).toContain('logged');
  for (const text of [
    noteLine('it failed'),
    clientErrorLine(1, 'lost'),
    '{"antithesis_assert":{"id":"lost"}}',
  ])
    expect(textFor(text)).not.toContain('logged');
});

it('quotes a line without its colour codes', () => {
  const logs = [line('n2', 800, '[\x1b[31mERR\x1b[0m] no space')];
  expect(conclusionText(staleRead([kill(500)], { logs }))).toContain('n2 logged "[ERR] no space"');
});

it('finds a retry and a late message in the steps', () => {
  const step = (atMs, lanes, title, receivedMs) => ({
    kind: 'message',
    operation: 0,
    atMs,
    lanes,
    title,
    receivedMs,
  });
  const requests = [4900, 4990].map((atMs) => step(atMs, ['process 0', 'n1'], 'put', atMs));
  const textFor = (receivedMs) =>
    conclusionText(
      staleRead([], {
        steps: { omitted: 0, steps: [...requests, step(4995, ['n1', 'n2'], 'evict', receivedMs)] },
      }),
    );
  expect(textFor(6500)).toContain(
    'the retried "write 3" at 5.000 s, but the "evict" message from n1 had not reached n2',
  );
  expect(textFor(5500)).not.toContain('evict');
});

it("gives a history file only the checker's message", () => {
  expect(conclusionText(staleRead([], { nodes: [] }))).toBe('A read was stale.');
});

it('reads a run with missing fields, and with a witness outside its history', () => {
  const { history } = staleRead([]);
  const of = (result) =>
    conclusionOfRun({ result: { scenario: { nodes: 3 }, ...result }, history, logs: [line('n1', 1, 'up')] });
  for (const nemesis of new Catalog().names('nemesis')) {
    for (const [ops, victims] of [[[-1, 99, 'x'], ['n1']], []]) {
      const results = [
        {
          checker: 'own',
          valid: false,
          anomalies: [{ type: 'own', message: 'it broke', ops, detail: null }],
        },
      ];
      const sentences = of({ results, faults: [{ nemesis, f: 'begin', atMs: 1, nodes: victims }] });
      expect(sentences).toEqual([expect.not.stringMatching(/undefined|NaN/), 'It broke.']);
    }
  }
  expect(of({ results: [], faults: [] })).toEqual([]);
});

it('keeps the faults between the time that a checker gives and the end of the witness', () => {
  const input = staleRead([kill(5500)]);
  expect(conclusionText({ ...input, anomaly: { ...input.anomaly, detail: { atMs: 5000 } } })).toContain(
    'n2 was killed',
  );
});

it('quotes the error that a node keeps logging during an outage', () => {
  const errors = (node, fromMs, count, text) =>
    Array.from({ length: count }, (_, i) => line(node, fromMs + i, `request ${i} failed: ${text}`));
  const logs = [
    ...errors('n2', 600, 9, 'connection reset'),
    ...errors('n3', 5100, 9, 'no quorum'),
    ...errors('n2', 5200, 5, 'the pool is empty'),
    line('n2', 5900, 'compacting'),
  ];
  const input = staleRead([kill(500)], { logs });
  const anomaly = { type: 'unavailable', message: 'no response', ops: input.anomaly.ops };
  expect(conclusionText({ ...input, anomaly })).toContain('n2 logged "request 0 failed: the pool is empty"');
});

it('a log line displaces no other fact', () => {
  const input = staleRead([kill(500), kill(1500, ['n3']), kill(2500, ['n1'])], { isMinimal: true });
  const text = conclusionText({ ...input, logs: [line('n2', 3000, 'took a snapshot '.repeat(9))] });
  expect(text).toContain('logged');
  expect(text.match(/ at [\d.]+ s/g)).toEqual(
    expect.arrayContaining(conclusionText(input).match(/ at [\d.]+ s/g)),
  );
});

describe('the quoted log line', () => {
  const quoted = (logs, more) =>
    /(n\d) logged "(.*?)"/
      .exec(conclusionText(staleRead([kill(500)], { logs, ...more })))
      ?.slice(1)
      .join(' ');

  it('is chosen by its novelty, and not by its words', () => {
    for (const [routine, novel] of [
      ['fatal error', 'breaker open'],
      ['breaker open', 'fatal error'],
    ])
      expect(quoted([line('n1', 100, routine), line('n2', 700, novel), line('n2', 900, routine)])).toBe(
        `n2 ${novel}`,
      );
  });

  it('is of a node that took part, precedes the failure, and is no stack frame', () => {
    expect(quoted([line('n3', 700, 'compacting'), line('n2', 6100, 'stopping')])).toBeUndefined();
    expect(quoted([line('n2', 700, 'gave up'), line('n2', 700, '    at retry (a.js:1:1)')])).toBe(
      'n2 gave up',
    );
  });

  it('is the last change of state, or the first report after a restart, rather than a repeated symptom', () => {
    const symptoms = [1, 2, 3, 4].map((i) => line('n2', 1000 + i, `attempt ${i} was refused`));
    const logs = [line('n2', 800, 'dropping the tail'), line('n2', 900, 'giving up'), ...symptoms];
    expect(quoted(logs)).toBe('n2 giving up');
    expect(quoted(logs, { outages: [{ node: 'n2', fromMs: 500, untilMs: 700 }] })).toBe(
      'n2 dropping the tail',
    );
    expect(quoted(symptoms)).toBe('n2 attempt 1 was refused');
  });

  it('is of no kind that the original run has before its fault, or for each successful operation', () => {
    const history = historyOf(
      [0, 1, 2].map((i) => ({
        process: 0,
        f: 'read',
        value: null,
        output: 1,
        fromMs: 1000 * i + 600,
        toMs: 1000 * i + 620,
      })),
    );
    const original = (times) => ({
      history,
      faults: [kill(500)],
      actions: times.map((atMs) => ({ kind: 'log', ...line('n2', atMs, 'served a request') })),
    });
    const quotedWith = (times) =>
      quoted([line('n2', 5995, 'served a request')], { unshrunk: original(times) });
    expect(quotedWith([100])).toBeUndefined();
    expect(quotedWith([610, 1610, 2610])).toBeUndefined();
    expect(quotedWith([610])).toBe('n2 served a request');
  });
});

it("quotes a crash's nested error after a message of any length", () => {
  const crash = { source: 'exception', nestedError: 'TypeError: no lease', output: [] };
  const message = `node n2 exited: ${'at a frame, '.repeat(40)}; caused by TypeError: no lease`;
  const anomaly = { type: 'node-exit', message, ops: [], atNs: 6e9, crash };
  expect(conclusionOf(staleRead([], { anomaly })).at(-1)).toMatch(/…; caused by TypeError: no lease\.$/);
});

it('names a fault that interrupted the only operation of the witness', () => {
  const history = History.of(
    ['invoke', 'info'].map((type, i) => ({ type, process: 0, f: 'read', value: null, timeNs: i * 1e9 })),
  );
  const anomaly = { type: 'interrupted', message: 'a read got no response', ops: [0] };
  expect(conclusionText(staleRead([kill(500)], { history, anomaly }))).toContain('n2 was killed at 0.500 s');
});

it.each([
  ['extra', true],
  ['missing', false],
])('quotes the error of a failed write only if it took effect: symptom %s', (symptom, isQuoted) => {
  const history = History.of([
    { type: 'invoke', process: 0, f: 'write', value: 1, timeNs: 0 },
    { type: 'fail', process: 0, f: 'write', value: 1, error: 'not-leader', timeNs: 1e9 },
  ]);
  const anomaly = { type: 'wrong', symptom, message: 'the write of 1 is wrong', ops: [0] };
  const text = conclusionText(staleRead([], { history, anomaly }));
  expect(text.includes('its error was "not-leader"')).toBe(isQuoted);
});

describe('a write with an unknown outcome', () => {
  const textWith = (end, faults) => {
    const history = History.of([
      { type: 'invoke', process: 0, f: 'write', value: 1, timeNs: 0 },
      { type: 'info', process: 0, f: 'write', value: 1, timeNs: 1e9, ...end },
      { type: 'invoke', process: 1, f: 'read', value: null, timeNs: 2e9 },
      { type: 'ok', process: 1, f: 'read', value: 2, timeNs: 3e9 },
    ]);
    const anomaly = { type: 'wrong', message: 'the read is wrong', ops: [0, 2] };
    return conclusionText(staleRead(faults, { history, anomaly }));
  };

  it.each([
    [{ error: 'client-error', message: 'rolled back' }, 'outcome at 1.000 s (its error was "rolled back").'],
    [{ error: 'connection-lost' }, 'outcome at 1.000 s (its error was "connection-lost").'],
    [{ error: 'timeout' }, 'timed out at 1.000 s.'],
  ])('is named with its error: %j', (end, expected) => {
    expect(textWith(end, [kill(500)])).toContain(expected);
  });

  it('is not omitted because its error is long', () => {
    const message = 'the transaction was rolled back, '.repeat(6);
    expect(textWith({ error: 'client-error', message }, [kill(400), kill(500)])).toContain('rolled back');
  });
});

it('keeps the last log line of an exit, and drops the routine ones before it', () => {
  const output = ['loading '.repeat(20).trim(), 'loaded '.repeat(20).trim(), 'the log has a bad format'];
  const message = `node n1 exited unexpectedly: exit code 1; last log lines: ${output.join(' | ')}`;
  const anomaly = { type: 'node-exit', message, ops: [], crash: { source: 'status', exitCode: 1, output } };
  const text = conclusionText(staleRead([], { anomaly }));
  expect(text).toContain('the log has a bad format');
  expect(text).not.toContain('loading');
});

it("quotes the error of a late recovery, and not another node's rare log line", () => {
  const input = staleRead([kill(500, ['n3'])], {
    logs: [line('n3', 5500, 'keys loaded: 0, keys expired: 0')],
  });
  const anomaly = {
    ...input.anomaly,
    type: 'late-recovery',
    symptom: 'outage',
    message: 'n2 was late',
    detail: { error: 'HTTP 503' },
  };
  const text = conclusionText({ ...input, anomaly });
  expect(text).toContain('the most common error was "HTTP 503"');
  expect(text).not.toContain('keys loaded');
});

it('does not say that a node acknowledged a write after it was killed', () => {
  expect(conclusionText(staleRead([kill(4999, ['n1'])], { isMinimal: true }))).toContain(
    `client received n1's earlier acknowledgement of "write 3" at 5.000 s`,
  );
});

it('does not call null an old value', () => {
  const input = staleRead([]);
  const history = History.of([...input.history].map((op) => (op.f === 'read' ? { ...op, value: null } : op)));
  expect(conclusionText({ ...input, history })).toContain('with null as if nothing had been written.');
});

it('the conclusion of a wrong total names only an add that is known to account for it', () => {
  const history = historyOf([
    { process: 0, f: 'add', value: 1, fromMs: 10, toMs: 20 },
    { process: 1, f: 'add', value: 1, fromMs: 30, toMs: 40 },
    { process: 2, f: 'read', output: 6, fromMs: 50, toMs: 60 },
  ]);
  const named = (certainty, ...ops) => {
    const misapplied = certainty && { certainty, writes: ops.map((op) => ({ op, effect: 'repeated' })) };
    const anomaly = { type: 'read-too-high', message: 'too high', ops: [0, 2, 4], misapplied };
    const { facts } = storyOf(staleRead([kill(35)], { history, anomaly }));
    return facts.find(({ kind }) => kind === 'operation')?.op;
  };
  expect([named('exact', 0), named('exact', 2)]).toEqual([0, 2]);
  expect([named('one-of', 0, 2), named(undefined)]).toEqual([undefined, undefined]);
});

it('says no more about the leaders of servers than polls have shown', () => {
  const electionIn = (oldUntilMs, ...more) => {
    const leaderships = [
      { node: 'n1', fromMs: 0, untilMs: oldUntilMs },
      { node: 'n2', fromMs: 600, untilMs: more.length === 0 ? null : 2000 },
      ...more,
    ];
    const { facts } = storyOf(staleRead([partition('12 21')], { leaderships }));
    return facts.find(({ kind }) => kind === 'election');
  };
  expect(electionIn(null)).toMatchObject({ node: 'n2', rival: 'n1', isObserved: true });
  expect(electionIn(6100)).toMatchObject({ node: 'n2', rival: undefined });
  expect(electionIn(550, { node: 'n2', fromMs: 3000, untilMs: null })).toMatchObject({ atMs: 600 });
});

it.each([
  [{ lastSeenMs: 5200, isDemoted: true }, [], 'n1 stopped leading between 5.200 s and 5.700 s'],
  [{ isDemoted: true }, [], 'n1 had stopped leading by 5.700 s'],
  [{ lastSeenMs: 5200 }, [], 'n1 was no longer seen as leader at 5.700 s'],
  [{}, [{ node: 'n1', fromMs: 5700, untilMs: null }], undefined],
  [{ isDemoted: true, untilMs: 6100 }, [], undefined],
  [{ isDemoted: true, fromMs: 5100 }, [], undefined],
])('says that the acknowledging leader stepped down only as observed: %j', (end, outages, clause) => {
  const leaderships = [{ node: 'n1', fromMs: 0, untilMs: 5700, ...end }];
  const text = conclusionOf(staleRead([partition('12 21')], { leaderships, outages })).join(' ');
  expect(/n1 (had stopped|stopped|was no longer).*?\d s(?! and)/.exec(text)?.[0]).toBe(clause);
});

it('quotes a log line whole, up to 300 characters', () => {
  const textWith = (words) => {
    const logs = [line('n2', 600, `refused ${'an offset '.repeat(words)}up to 6770`)];
    return conclusionText(staleRead([partition('12 21')], { logs }));
  };
  expect(textWith(28)).toContain('up to 6770"');
  expect(textWith(29)).toContain('…"');
});

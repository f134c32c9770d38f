import { expect, it } from 'vitest';
import { History } from '../history/history.ts';
import { failoversOf } from './failovers.ts';
import { LeadershipLog, loggedLeaderships } from './leadership.ts';
import { failoverText, mergedFailoverNotes } from './summary.ts';

const led = (node, fromS, untilS = null) => ({
  node,
  fromMs: fromS * 1000,
  untilMs: untilS && untilS * 1000,
});
const fault = (nemesis, node, atS, untilS, effectCount = 1) => ({
  nemesis,
  nodes: [node],
  atMs: atS * 1000,
  untilMs: untilS * 1000,
  effectCount,
});

/** Each acknowledgement is `[seconds, node, function]`. */
function failovers(leaderships, faults, acknowledgements) {
  const history = History.of(
    acknowledgements.flatMap(([atS, node, f = 'write']) => [
      { type: 'invoke', process: 0, f, value: 1, timeNs: atS * 1e9 - 1 },
      { type: 'ok', process: 0, f, value: 1, timeNs: atS * 1e9, node },
    ]),
  );
  return failoversOf({ leaderships, faults, history }).map(
    ({ from, to, nemesis, durationMs }) => `${from}>${to} ${nemesis} ${durationMs}`,
  );
}

const ISOLATION = [fault('partition', 'n1', 3, 40)];

it('ends a failover at the first update under the new leader, and not at a read or a stale write', () => {
  const acknowledgements = [
    [4, 'n1'],
    [24, 'n1'],
    [25, 'n2', 'read'],
    [26, 'n2'],
  ];
  expect(failovers([led('n1', 0, 41), led('n2', 23)], ISOLATION, acknowledgements)).toEqual([
    'n1>n2 partition 23000',
  ]);
});

it('counts neither a leader that returns, nor one that never serves, nor a change without a fault', () => {
  expect(failovers([led('n1', 0, 4), led('n1', 41)], ISOLATION, [[42, 'n1']])).toEqual([]);
  expect(failovers([led('n1', 0, 4), led('n2', 9, 10), led('n3', 20)], ISOLATION, [[21, 'n3']])).toEqual([
    'n1>n3 partition 18000',
  ]);
  expect(failovers([led('n1', 0, 50), led('n2', 51)], ISOLATION, [[52, 'n2']])).toEqual([]);
});

it('blames the effective fault on the leader among overlapping ones', () => {
  const faults = [...ISOLATION, fault('clock', 'n3', 4, 40), fault('kill', 'n1', 5, 40, 0)];
  expect(failovers([led('n1', 0, 8), led('n2', 9)], faults, [[10, 'n2']])).toEqual(['n1>n2 partition 7000']);
});

it('follows each leader of a sharded system', () => {
  const leaderships = [led('n1', 0, 4), led('n2', 0.1, 2), led('n2', 2.5), led('n4', 9)];
  expect(failovers(leaderships, ISOLATION, [[10, 'n4']])).toEqual(['n1>n4 partition 7000']);
});

it('reads the leaders of each group from role events', () => {
  const line = (node, atS, text) => ({ node, timeNs: atS * 1e9, text });
  const leaderships = loggedLeaderships([
    line('n1', 0, 'became-leader {"of":"a"}'),
    line('n2', 4, 'became-leader {"of":"b"}'),
    line('n3', 5, 'became-leader {"of":"a"}'),
  ]);
  expect(
    failovers(leaderships, ISOLATION, [
      [4.5, 'n2'],
      [6, 'n3'],
    ]),
  ).toEqual(['n1>n3 partition 3000']);
});

it('ignores the changes of role that tear a run down', () => {
  const log = new LeadershipLog();
  for (const [node, atS, leads] of [
    ['n1', 1, true],
    ['n1', 10, false],
    ['n2', 11, true],
  ])
    log.add({ node, timeNs: atS * 1e9, leads });
  expect(log.before(10_000)).toEqual([led('n1', 1)]);
});

it.each([
  [1, true, 0],
  [1, false, 1],
  [500, true, 1],
])('omits only a claim that the server withdraws at once: %i ms, %s', (lengthMs, isDemoted, count) => {
  const log = new LeadershipLog();
  log.add({ node: 'n1', timeNs: 0, leads: true });
  log.add({ node: 'n1', timeNs: lengthMs * 1e6, leads: false, isDemoted });
  expect(log.before(Infinity)).toHaveLength(count);
});

it('merges the notes of many runs', () => {
  const one = (ms) => ({ failoverSummary: { count: 1, shortestMs: ms, longestMs: ms } });
  const untested = (faultMs) => ({ untestedFailover: { faultMs } });
  const merged = mergedFailoverNotes([one(24_000), untested(1), one(21_400), one(22_000)]);
  expect(Object.keys(merged)).toEqual(['failoverSummary']);
  expect(failoverText(merged.failoverSummary)).toBe('3 failovers, 21.4 to 24.0 s');
  expect(mergedFailoverNotes([untested(1), {}, untested(2)])).toEqual(untested(2));
});

it.each([
  [['unknown'], true],
  [['unknown', 'follower', 'unknown'], undefined],
  [['follower'], undefined],
])('calls a leadership resumed only if no other role was seen before it: %j', (between, isResumed) => {
  const log = new LeadershipLog();
  for (const [i, role] of ['leader', ...between, 'leader'].entries())
    log.add({ node: 'n1', timeNs: i * 1e9, leads: role === 'leader', isDemoted: role !== 'unknown' });
  expect(log.before(Infinity).map((period) => period.isResumed)).toEqual([undefined, isResumed]);
});

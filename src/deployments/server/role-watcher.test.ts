import { expect, it, onTestFinished, vi } from 'vitest';
import { LeadershipLog } from '../../core/failover/leadership.ts';
import { NO_CLAIM, RoleWatcher } from './role-watcher.ts';
import { REAL_CLOCK, sleep } from './timeout.ts';

/** Polls start at 0, 500 and 1000 ms, and take 100 ms each. `respond` gives the result of each. */
async function polledLeaderships(respond) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const clock = { ...REAL_CLOCK, monotonicMs: () => Date.now() };
  const [watcher, log] = [new RoleWatcher(clock), new LeadershipLog()];
  watcher.onChange = (node, role, unseenMs) =>
    log.add({ node, timeNs: Date.now() * 1e6, leads: role === 'leader', unseenMs });
  const ask = () => sleep(100, clock).then(respond);
  watcher.watch([{ id: 'n1' }], { intervalMs: 400, timeoutMs: 1000, ask });
  await vi.advanceTimersByTimeAsync(1200);
  watcher.close();
  return log;
}

it('a leadership is certain only until the start of the last poll that saw it', async () => {
  const log = await polledLeaderships(() => (Date.now() < 700 ? 'leader' : 'follower'));
  expect(log.before(2000)).toEqual([{ node: 'n1', fromMs: 100, lastSeenMs: 500, untilMs: 1100 }]);
  expect(log.before(1050)).toEqual([{ node: 'n1', fromMs: 100, untilMs: null }]);
});

it.each([
  ['follower', 500],
  ['no response', 0],
])('a leadership may have begun at the last successful poll, after %s', async (second, earliestMs) => {
  const roles = ['follower', second, 'leader'];
  const log = await polledLeaderships(() => {
    const role = roles.shift();
    if (role === 'no response') throw new Error(role);
    return role;
  });
  expect(log.before(2000)).toEqual([{ node: 'n1', earliestMs, fromMs: 1100, untilMs: null }]);
});

it('counts a node without a claim as a follower, but reports only a role that the node has shown', () => {
  const [watcher, changes] = [new RoleWatcher(REAL_CLOCK), []];
  watcher.onChange = (_, role) => changes.push(role);
  const roles = [NO_CLAIM, 'leader', NO_CLAIM, 'unknown', NO_CLAIM, 'follower'].map((role) => {
    watcher.set('n1', role);
    return watcher.roleOf('n1');
  });
  expect(roles).toEqual(['follower', 'leader', 'follower', 'unknown', 'follower', 'follower']);
  expect(changes).toEqual(['leader', 'follower', 'unknown', 'follower']);
});

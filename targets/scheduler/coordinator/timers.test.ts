/** The leader's timers. Retries and heartbeats would hide one that is early, late or lost. */
import { expect, it } from 'vitest';
import { ManualEnv } from '../../raft/testing/manual-env.ts';
import { Lessor } from './lessor.ts';
import { StarvationTimers } from './starvation-timers.ts';
import { Waiters } from './waiters.ts';

it('a worker is silent after half a lease period, and expires once, after 1.2 periods', () => {
  let nowMs = 5000;
  const lessor = new Lessor({ leaseMs: 1000, monotonic: () => nowMs });
  const [renewed, inherited] = [{ registration: 1 }, { registration: 2 }];
  const at = (ms: number) => {
    nowMs = ms;
    return [lessor.isSilent(renewed), [...lessor.overdue([renewed, inherited])]];
  };
  expect(at(5000)).toEqual([false, []]);
  at(5400);
  expect(lessor.extend(renewed)).toBe(true);
  expect([5900, 5901, 6200, 6201, 6600, 6601, 7000].map(at)).toEqual([
    [false, []],
    [true, []],
    [true, []],
    [true, [inherited]],
    [true, []],
    [true, [renewed]],
    [true, []],
  ]);
  expect(lessor.extend(renewed)).toBe(false);
});

it('a tenant preempts once per timeout, for as long as it is starved without a break', () => {
  const timers = new StarvationTimers(100);
  expect(timers.overdue(['a', 'b'], 0)).toEqual([]);
  expect(timers.overdue(['a'], 99)).toEqual([]);
  expect(timers.overdue(['a', 'b'], 100)).toEqual(['a']);
  expect(timers.overdue(['a', 'b'], 199)).toEqual([]);
  expect(timers.overdue(['a', 'b'], 200)).toEqual(['a', 'b']);
});

it('a long poll gets one reply: when its job finishes, or else on its timeout', () => {
  const env = new ManualEnv();
  const waiters = new Waiters(env, (bytes) => bytes);
  const replies: string[] = [];
  const poll = (job: string) =>
    waiters.add(job, { queryBytes: new Uint8Array(), reply: () => replies.push(`${job} ${env.now()}`) });
  for (const job of 'aab') poll(job);
  env.advance(100);
  waiters.onEnded('a');
  poll('b');
  env.advance(850);
  waiters.onEnded('b');
  env.advance(2000);
  expect(replies).toEqual(['a 100', 'a 100', 'b 900', 'b 950']);
  expect(waiters.size).toBe(0);
});

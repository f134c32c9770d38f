import { expect, it } from 'vitest';
import { CircuitBreaker } from './circuit-breaker.ts';

function breakerOf() {
  const events = [];
  const breaker = new CircuitBreaker({ store: 's', timeoutMs: 200, log: ({ name }) => events.push(name) });
  let nowMs = 0;
  /** Offers the calls of one tick after another, and returns how many passed in each. */
  const run = (ticks, demand, respond = () => {}) =>
    Array.from({ length: ticks }, () => {
      let passed = 0;
      while (passed < demand && breaker.tryCall(nowMs)) passed++;
      for (let i = 0; i < passed; i++) respond();
      nowMs += 50;
      breaker.tick(nowMs);
      return passed;
    });
  return { breaker, events, run, succeed: () => breaker.onSuccess() };
}

it('opens on silence, keeps probing, and ramps up before it closes', () => {
  const { breaker, events, run, succeed } = breakerOf();
  expect([run(7, 100), breaker.metric]).toEqual([[100, 100, 100, 100, 1, 1, 1], 2]);
  expect([run(3, 100, succeed), breaker.metric]).toEqual([[1, 16, 32], 1]);
  expect([run(2, 100, succeed), breaker.metric]).toEqual([[64, 100], 0]);
  expect(events).toEqual(['breaker-open', 'breaker-half-open', 'breaker-closed']);
});

it('stops ramping up and opens again if the store falls silent', () => {
  const { run, succeed } = breakerOf();
  run(4, 100);
  run(1, 100, succeed);
  expect(run(6, 100)).toEqual([16, 16, 16, 16, 1, 1]);
});

it('opens on errors in a row, but not on errors between successes', () => {
  const { breaker, run, succeed } = breakerOf();
  const fail = () => breaker.onError();
  for (const respond of [fail, succeed, fail, succeed]) run(1, 4, respond);
  expect(run(4, 3, fail)).toEqual([3, 3, 1, 1]);
});

it('lets a few calls pass after an idle period, but closes only after a success', () => {
  const { breaker, run, succeed } = breakerOf();
  run(4, 1);
  run(20, 0);
  expect([breaker.metric, breaker.isFailing, run(1, 100, succeed)]).toEqual([1, true, [8]]);
  run(1, 0);
  expect(breaker.metric).toBe(0);
});

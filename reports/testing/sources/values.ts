/** Histories with wrong values, errors and log lines, which no fuzzer produces. */
import { type Draft, type Sources, scheduled, times, unreliable } from './source.ts';

export const VALUES: Sources = {
  assertions(random) {
    const logs = times(4, (i) => {
      const kind = random.pick([
        { assert_type: 'always', must_hit: true, message: 'the log is contiguous' },
        { assert_type: 'reachability', must_hit: false, message: 'a vote after the election' },
      ]);
      const text = JSON.stringify({
        antithesis_assert: { ...kind, hit: true, condition: random.chance(0.5) },
      });
      return { node: `n${random.int(3)}`, timeNs: (10 * i + random.int(10)) * 1e6, text };
    });
    return { history: scheduled(random, [{ f: 'read' }]), logs };
  },

  convergence(random) {
    const isSet = random.chance(0.5);
    const adds = times(1 + random.int(5), (i) =>
      unreliable(random, { f: 'add', value: isSet ? i : 2 * i - 3 }),
    );
    const output = isSet ? times(5, (i) => i).filter(() => random.chance(0.7)) : random.int(8) - 4;
    return { history: scheduled(random, [...adds, { f: 'read', value: 'final', output }]) };
  },

  estimates(random) {
    const drafts = times(14, (): Draft => {
      const key = random.pick([...'aaaabcdefg']);
      const count = unreliable(random, { f: 'count', value: { key, amount: 1 + random.int(500) } });
      const estimate = { f: 'estimate', value: { key }, output: random.int(600) };
      return random.pick([count, count, count, estimate, { f: 'distinct', output: random.int(9) }]);
    });
    return { history: scheduled(random, drafts) };
  },

  'list-order'(random) {
    const drafts = times(3, () => ({
      f: 'read',
      key: 1,
      output: times(1 + random.int(3), () => random.int(4)),
    }));
    return { history: scheduled(random, drafts) };
  },

  'log-file-pattern'(random) {
    const logs = times(4, (i) => ({
      node: `n${random.int(3)}`,
      timeNs: (10 * i + random.int(10)) * 1e6,
      text: random.pick(['listening', 'panic: index out of range', 'the page is corrupt']),
    }));
    return { history: scheduled(random, [{ f: 'read' }]), logs };
  },

  monotonic(random) {
    if (random.chance(0.3)) {
      const reads = times(3, () => ({ f: 'read', output: { x: random.int(3), y: random.int(3) } }));
      return { history: scheduled(random, reads) };
    }
    const rows = times(3, (value) => ({ value, timestamp: 10 * value + random.int(15) }));
    const adds = rows.map((output) => unreliable(random, { f: 'add', output }));
    const read = { f: 'read', output: times(3, () => random.pick(rows)) };
    return { history: scheduled(random, [...adds, read]) };
  },

  'test-commands'(random) {
    const drafts = times(3, (i) => {
      const value = { service: 'client', command: `parallel_driver_${i}` };
      return { f: 'run', value, output: { ...value, exitCode: random.int(3), output: ['no such table'] } };
    });
    return { history: scheduled(random, drafts) };
  },

  'client-errors'(random) {
    const drafts = times(12, (): Draft => {
      const failure = { outcome: 'info', error: random.pick(['client-error', 'E42', 'timeout']) } as const;
      return { f: random.pick(['read', 'write']), ...(random.chance(0.4) && failure) };
    });
    return { history: scheduled(random, drafts), faults: [] };
  },

  'unhandled-exceptions'(random) {
    const drafts = times(6, (): Draft => {
      const error = random.pick(['client-error', 'E42', 'timeout']);
      return { f: random.pick(['read', 'write']), outcome: random.pick(['info', 'info', 'fail']), error };
    });
    return { history: scheduled(random, drafts), options: { strict: true } };
  },
};

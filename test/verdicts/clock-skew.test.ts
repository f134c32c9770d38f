/** A clock fault has taken effect only if its skew is large enough to test anything. */
import { expect, it } from 'vitest';
import clock from '../../nemeses/clock.ts';
import { faultsOf } from '../../src/core/faults/faults.ts';
import { History } from '../../src/core/history/history.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { EXHAUSTIVE } from '../tiers.ts';

const RUN = 'test raft -w set --nodes 1 -t 2 -r 10 -c 1 --recovery 1 --no-report';

it.each([
  ['bump-clock', { offsetMs: 1 }, {}, false],
  ['bump-clock', { offsetMs: -10 }, {}, true],
  ['strobe-clock', { offsetMs: -9 }, { wrongTimeReadBy: ['n1'] }, false],
  ['drift-clock', { ratio: 0.001 }, {}, false],
  ['drift-clock', { ratio: -0.01 }, {}, true],
  ['bump-clock', { offsetMs: 5000 }, { offsetsBeforeMs: { n1: 0 }, offsetsMs: { n1: 1 } }, false],
  ['bump-clock', { offsetMs: 5000 }, { offsetsBeforeMs: { n1: 5000 }, offsetsMs: { n1: 0 } }, true],
])('%s of %j for 2 s, with the evidence %j, counts: %s', (f, size, evidence, counts) => {
  const ops = [
    { f, timeNs: 0, value: { nodes: ['n1'], ...size } },
    { f: 'reset-clocks', timeNs: 2e9, value: { nodes: [], effect: { count: 1, evidence } } },
  ].flatMap((op) => ['invoke', 'info'].map((type) => ({ ...op, type, process: 'nemesis' })));
  expect(faultsOf(History.of(ops), [clock])[0].effectCount > 0).toBe(counts);
});

it('a run with a millisecond of skew is unknown', async () => {
  const { exitCode, stdout } = await new InProcessUser({}).run(
    `${RUN} -s 1 --nemesis clock --nemesis-option offset=1ms`,
  );
  expect(stdout).toContain('"clock" had too small an effect (the skew stayed below 10 ms)');
  expect(exitCode).toBe(2);
});

it.each(['--nemesis clock --nemesis-interval 1', '--schedule clock.yaml'])(
  'short runs with %s get enough skew',
  async (faults) => {
    const user = new InProcessUser({ 'clock.yaml': '- { at: 1, for: 0.1, fault: clock }' });
    const { exitCode, stdout, stderr } = await user.run(
      `${RUN} ${faults} -s 1 --test-count ${EXHAUSTIVE ? 50 : 10}`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
  },
);

/** The clock and the limit of a recording. */
import { expect, it } from 'vitest';
import { TRAFFIC_BYTES_MAX } from '../../../core/traffic.ts';
import { RealTime } from '../../../env/real/real-time.ts';
import { TrafficLog } from './traffic-log.ts';
import { monotonicMs } from './traffic-recorder.ts';

const CONNECT = { kind: 'connect', peer: 'db', port: 1, isAccepted: false };

/** An agent whose clock is `aheadMs` ahead of ours. Its events are 1 ms apart. */
function agent(atMs: number, aheadMs: number, details: readonly object[] = [CONNECT]) {
  const events = details.map((each, i) => [atMs + aheadMs + i, 0, true, each]);
  return async () => ({ events: events.splice(0), clock: String(aheadMs), nowMs: monotonicMs() + aheadMs });
}

async function recorded(...agents) {
  const log = new TrafficLog();
  for (const [i, take] of agents.entries()) log.follow(`n${i}`, take);
  await log.finish(0);
  return log.recorded();
}

it('puts the events of another machine on the clock of the run, within the stated error', async () => {
  const { actions, clockErrorNs, ...rest } = await recorded(agent(5, 0), agent(5, 86_400_000));
  expect(Math.abs(actions[0]!.timeNs - actions[1]!.timeNs)).toBeLessThanOrEqual(clockErrorNs + 1000);
  expect(actions[0]!.connection).not.toBe(actions[1]!.connection);
  expect(rest).toEqual({ cutOffNs: undefined, hasOneClock: false, hasAllSends: true });
});

it("dates an event of this machine between the readings of the run's clock around it", async () => {
  const time = new RealTime();
  const [beforeNs, atMs, afterNs] = [time.nowNs(), monotonicMs(), time.nowNs()];
  const log = new TrafficLog();
  log.follow('n1', agent(atMs, 0));
  await log.finish(time.originMs);
  const [{ timeNs }] = log.recorded().actions;
  // A long uptime costs a few nanoseconds of precision.
  expect(timeNs).toBeGreaterThanOrEqual(beforeNs - 100);
  expect(timeNs).toBeLessThanOrEqual(afterNs + 100);
});

it('ends the recording of all nodes at its limit', async () => {
  const send = { kind: 'send', base64: Buffer.alloc(TRAFFIC_BYTES_MAX / 32).toString('base64') };
  const { actions, cutOffNs } = await recorded(agent(99, 0), agent(0, 0, [CONNECT, ...Array(40).fill(send)]));
  expect(actions.map(({ node }) => node)).toEqual(Array(33).fill('n1'));
  expect(cutOffNs).toBeGreaterThan(actions.at(-1)!.timeNs);
});

it('says that sends may be missing if an agent is lost, or follows what its node accepts', async () => {
  expect((await recorded(() => Promise.reject(new Error('gone')))).hasAllSends).toBe(false);
  expect(await recorded(agent(0, 0, [{ ...CONNECT, isAccepted: true }]))).toMatchObject({
    actions: [{ node: 'db', peer: 'n0' }],
    hasAllSends: false,
  });
});

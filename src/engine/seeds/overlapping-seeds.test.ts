/** The test plays each seed: it begins the load, and ends the run. */
import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { quietContext } from '../context.ts';
import { OverlappingSeeds } from './overlapping-seeds.ts';

function playedSoak(limit = {}, more = {}) {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'overlap-'));
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(runsDir, { recursive: true });
  });
  const machine = { isSaturated: false, busyRatio: 0.1, freeBytes: 100 };
  const deadline = new AbortController();
  const [started, delivered, seeds, sharedMs] = [[], [], [], []];
  const run = ({ spec: { seed } }, { observer, signal }) =>
    new Promise((resolve) => {
      started.push(seed);
      seeds[seed] = { tracker: observer.trackRun({ seed }), signal, resolve };
    });
  const loop = {
    jobs: [0, 1, 2, 3, 4].map((seed) => ({ spec: { seed } })),
    deadline: deadline.signal,
    ...more,
    onOutcome(outcome, { spec }) {
      delivered.push(spec.seed);
      sharedMs[spec.seed] = outcome.sharedMs;
      return outcome.result?.valid !== true;
    },
  };
  const overlap = { seedsMax: 3, ...limit, run, freeBytes: () => machine.freeBytes };
  const context = { ...quietContext(), clock: { nowMs: () => Date.now() } };
  const done = new OverlappingSeeds(loop, overlap, context).run();
  const wait = () => vi.advanceTimersByTimeAsync(7000);
  async function begin(...numbers) {
    for (const seed of numbers) {
      await vi.advanceTimersByTimeAsync(0);
      seeds[seed].tracker.begin({
        isSaturated: () => machine.isSaturated,
        busyRatio: () => machine.busyRatio,
        isPastFaults: () => seeds[seed].isPastFaults,
      });
      await wait();
    }
  }
  function end(seed, valid, egress) {
    const dir = path.join(runsDir, `seed${seed}`);
    mkdirSync(dir, { recursive: true });
    seeds[seed].resolve(
      valid instanceof Error
        ? { error: valid }
        : { result: { valid }, run: { dir, result: { evidence: { egress } } } },
    );
    return wait();
  }
  return { runsDir, machine, deadline, started, delivered, seeds, sharedMs, done, wait, begin, end };
}

it('starts the first seed alone and then two at a time, up to the limit and until the deadline', async () => {
  const { started, delivered, deadline, done, wait, begin, end } = playedSoak();
  await wait();
  expect(started).toEqual([0]);
  await begin(0);
  expect(started).toEqual([0, 1, 2]);
  await begin(1, 2);
  expect(started).toEqual([0, 1, 2]);
  await end(1, true);
  deadline.abort();
  await begin(3);
  for (const seed of [3, 0, 2]) await end(seed, true);
  await done;
  expect(delivered).toEqual([1, 3, 0, 2]);
});

it.each([{ isSaturated: true }, { busyRatio: 0.4 }, { freeBytes: 70 }])(
  'adds no seed on a machine with %j',
  async (lack) => {
    const { machine, started, wait, begin, end } = playedSoak();
    await wait();
    Object.assign(machine, lack);
    await begin(0);
    expect(started).toEqual([0]);
    await end(0, true);
    expect(started).toEqual([0, 1]);
  },
);

it('measures each new seed before it adds another', async () => {
  const { started, seeds } = playedSoak();
  await vi.advanceTimersByTimeAsync(0);
  seeds[0].tracker.begin({ busyRatio: () => 0.3 * started.length });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(started).toEqual([0, 1]);
});

it('adds no seed on a machine that is saturated in every third second', async () => {
  const { machine, started, seeds, wait } = playedSoak();
  await wait();
  seeds[0].tracker.begin({ isSaturated: () => machine.isSaturated });
  for (let second = 1; second <= 12; second++) {
    machine.isSaturated = second % 3 === 0;
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(started).toEqual([0]);
  machine.isSaturated = false;
  await wait();
  expect(started).toEqual([0, 1, 2]);
});

it('a seed that must run alone waits for those in flight, and the next ones wait for it', async () => {
  const { started, sharedMs, begin, end } = playedSoak({ runsAlone: async ({ seed }) => seed === 2 });
  const beginMs = Date.now();
  await begin(0, 1);
  await end(0, true);
  expect(started).toEqual([0, 1]);
  await end(1, true);
  await begin(2);
  expect(started).toEqual([0, 1, 2]);
  const endMs = Date.now();
  await end(2, true);
  expect(started).toEqual([0, 1, 2, 3]);
  expect(sharedMs[0] + sharedMs[1] + sharedMs[2]).toBe(endMs - beginMs);
});

it.each([
  ['allowed', [0, 1]],
  ['blocked', [0, 1, 2, 3]],
])('by default, after an outside connection was %s, starts the seeds %j', async (outcome, expected) => {
  const { started, begin, end } = playedSoak({ isTentative: true });
  await begin(0);
  expect(started).toEqual([0]);
  await end(0, true, { gaps: [], destinations: [{ outcome }] });
  await begin(1);
  expect(started).toEqual(expected);
});

it('starts one successor beside a seed that is past its faults, unless that seed lacks CPU', async () => {
  const { machine, seeds, started, begin, wait } = playedSoak();
  machine.busyRatio = 0.7;
  await begin(0);
  machine.isSaturated = true;
  await wait();
  seeds[0].isPastFaults = true;
  await wait();
  expect(started).toEqual([0]);
  machine.isSaturated = false;
  await wait();
  await begin(1);
  expect(started).toEqual([0, 1]);
});

it('starts only a lead once the timer has no room for a whole seed', async () => {
  const timer = { hasRoom: true, hasRoomBeside: false, hasRoomForFaults: true };
  const jobs = [0, 1, 2].map((seed) => ({ spec: { seed }, mayStartLate: seed === 1 }));
  const { started, done, begin, end } = playedSoak({}, { timer, jobs });
  await begin(0);
  timer.hasRoom = false;
  await end(0, true);
  await end(1, true);
  await done;
  expect(started).toEqual([0, 1]);
});

it('a failure cancels the other seeds and becomes the latest run, but their failures count too', async () => {
  const { runsDir, seeds, delivered, done, begin, end } = playedSoak();
  await begin(0, 1, 2);
  await end(1, false);
  expect(seeds[0].signal.aborted).toBe(true);
  await end(0, 'unknown');
  await end(2, false);
  await done;
  expect(delivered).toEqual([1, 2]);
  expect(readdirSync(runsDir)).toEqual(['latest', 'seed1', 'seed2']);
  expect(readlinkSync(path.join(runsDir, 'latest'))).toBe('seed1');
});

it('after an error, the seeds in flight finish', async () => {
  const { delivered, done, begin, end } = playedSoak();
  await begin(0, 1, 2);
  await end(1, new Error('lost'));
  await end(0, true);
  await end(2, false);
  await done;
  expect(delivered).toEqual([1, 0, 2]);
});

it('a failed start counts only if the seed was alone', async () => {
  const { started, delivered, done, begin, end } = playedSoak();
  await begin(0, 2);
  await end(2, true);
  await begin(3);
  await end(1, new Error('no free subnet'));
  expect([started, delivered]).toEqual([[0, 1, 2, 3], [2]]);
  await end(3, true);
  await end(0, true);
  await end(1, new Error('no free subnet'));
  await done;
  expect(started).toEqual([0, 1, 2, 3, 1]);
  expect(delivered).toEqual([2, 3, 0, 1]);
});

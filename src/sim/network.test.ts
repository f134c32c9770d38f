/** Traffic shaping in the simulator, seen from the receiver: what arrives, how often, and when. */
import { expect, it } from 'vitest';
import type { LinkShape } from '../core/cluster.ts';
import type { ShapeCounts } from '../core/faults/shape-counts.ts';
import { valueCodec } from '../env/wire/value-codec.ts';
import { SimEnv } from '../runtimes/env/sim-env.ts';
import { SimWorld } from './world.ts';

const COUNT = 200;
const END_NS = 20e9;
const protocol = valueCodec<number>();

interface Seen {
  readonly arrivals: readonly { readonly n: number; readonly atMs: number }[];
  readonly counts: ShapeCounts;
}

/** Sends numbers over a link of this shape, all at once. */
function sendOver(shape: LinkShape): Seen {
  const world = new SimWorld({ seed: 1, nodes: ['n1', 'n2'] });
  const [from, to] = [world.machine('n1'), world.machine('n2')];
  const arrivals: { n: number; atMs: number }[] = [];
  const receiver = world.spawn(to);
  receiver.handler = {
    onMessage: (_: string, n: unknown) => arrivals.push({ n: n as number, atMs: world.nowNs / 1e6 }),
  };
  const link = world.link(from, to);
  link.shape(shape);
  const sender = world.spawn(from);
  const env = new SimEnv<number>(world, sender, protocol);
  world.begin(sender, () => {
    for (let n = 0; n < COUNT; n++) env.send('n2', n);
  });
  let isOver = false;
  world.wakeAt(END_NS, () => {
    isOver = true;
  });
  while (!isOver) world.step();
  return { arrivals, counts: link.unshape() };
}

it('a delay applies to every message, and preserves order', () => {
  const { arrivals, counts } = sendOver({ delayMs: 100, jitterMs: 50 });
  expect(arrivals.map(({ n }) => n)).toEqual(Array.from({ length: COUNT }, (_, n) => n));
  expect(arrivals[0]!.atMs).toBeGreaterThan(100);
  expect(counts).toEqual({ delayed: COUNT, lost: 0, doubled: 0 });
});

it('the reported losses and duplicates match what arrives', () => {
  const { arrivals, counts } = sendOver({ lossRatio: 0.3, duplicateRatio: 0.3 });
  expect(counts.lost).toBeGreaterThan(20);
  expect(counts.doubled).toBeGreaterThan(20);
  expect(arrivals).toHaveLength(COUNT - counts.lost + counts.doubled);
  expect(new Set(arrivals.map(({ n }) => n)).size).toBe(COUNT - counts.lost);
});

it('a bandwidth limit serializes messages, and drops those that would queue too long', () => {
  const { arrivals, counts } = sendOver({ bytesPerSecond: 100 });
  expect(arrivals.length).toBe(COUNT - counts.lost);
  expect(counts.lost).toBeGreaterThan(0);
  expect(arrivals.at(-1)!.atMs).toBeGreaterThan(900);
  expect(arrivals.at(-1)!.atMs).toBeLessThan(1500);
});

it('a delay of seconds is met within 10 %', () => {
  const times = sendOver({ delayMs: 5000 }).arrivals.map(({ atMs }) => atMs);
  expect(Math.min(...times)).toBeGreaterThanOrEqual(5000);
  expect(Math.max(...times)).toBeLessThan(5500);
});

it('late duplicates arrive after newer messages, and delay none of them', () => {
  const { arrivals } = sendOver({ duplicateRatio: 1, duplicateDelayMs: 10_000 });
  const firsts = arrivals.filter(({ n }, i) => arrivals.findIndex((each) => each.n === n) === i);
  expect(arrivals).toHaveLength(2 * COUNT);
  expect(firsts).toEqual(firsts.toSorted((a, b) => a.n - b.n));
  expect(firsts.at(-1)!.atMs).toBeLessThan(1000);
  expect(arrivals.at(-1)!.atMs).toBeGreaterThan(9000);
});

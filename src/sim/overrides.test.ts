/** An override changes one event of a simulation and leaves the rest unchanged. */
import { describe, expect, it } from 'vitest';
import type { WhatIf } from '../core/what-if.ts';
import type { Env } from '../env/env.ts';
import { valueCodec } from '../env/wire/value-codec.ts';
import { SimEnv } from '../runtimes/env/sim-env.ts';
import { SimWorld } from './world.ts';

type Message = { n: number };
const MESSAGES = 5;

interface Arrival {
  readonly n: number;
  readonly atMs: number;
}

function start(world: SimWorld, id: string, make: (env: Env<Message>) => (m: Message) => void): void {
  const process = world.spawn(world.machine(id));
  const env = new SimEnv<Message>(world, process, valueCodec<Message>());
  world.begin(process, () => {
    const take = make(env);
    process.handler = { onMessage: ((_: string, m: Message) => take(m)) as never };
  });
}

/** n1 sends one message every 200 ms; the second and third hit a partition. */
function arrivals(whatIf: WhatIf): Arrival[] {
  const world = new SimWorld({ seed: 4, nodes: ['n1', 'n2'], whatIf });
  const seen: Arrival[] = [];
  start(
    world,
    'n2',
    () =>
      ({ n }) =>
        void seen.push({ n, atMs: world.nowNs / 1e6 }),
  );
  start(world, 'n1', (env) => {
    for (let n = 0; n < MESSAGES; n++) env.after(200 * n, () => env.send('n2', { n }));
    return () => {};
  });
  const link = world.link(world.machine('n1'), world.machine('n2'));
  at(world, 100, () => link.sever(world.nowNs));
  at(world, 500, () => void link.heal());
  at(world, 2000, () => {});
  return seen;
}

function at(world: SimWorld, ms: number, act: () => void): void {
  let isDue = false;
  world.wakeAt(ms * 1e6, () => {
    isDue = true;
  });
  while (!isDue) world.step();
  act();
}

const numbers = (all: readonly Arrival[]) => all.map(({ n }) => n);

describe('what if', () => {
  const asItIs = arrivals({});

  it('dropping a message affects no other', () => {
    expect(numbers(asItIs)).toEqual([0, 3, 4]);
    expect(arrivals({ lost: [3] })).toEqual(asItIs.filter(({ n }) => n !== 3));
  });

  it('a message is delayed', () => {
    const late = arrivals({ late: { numbers: [3], byMs: 40 } });
    expect(numbers(late)).toEqual([0, 3, 4]);
    expect(late[1]!.atMs - asItIs[1]!.atMs).toBeCloseTo(40);
    expect(late[2]).toEqual(asItIs[2]);
  });

  it('a message is delivered through a partition', () => {
    expect(numbers(arrivals({ delivered: [2] }))).toEqual([0, 2, 3, 4]);
  });

  it('a crash retains unsynced writes on the given disk only', () => {
    const world = new SimWorld({ seed: 1, nodes: ['n1', 'n2'], whatIf: { durable: ['n1'] } });
    const sizes = ['n1', 'n2'].map((id) => {
      const machine = world.machine(id);
      machine.storage!.fileOrNew('log').write(0, new Uint8Array(100));
      return [world.crash(machine), machine.storage!.file('log')?.size];
    });
    expect(sizes[0]).toEqual([0, 100]);
    expect(sizes[1]![1]).not.toBe(100);
  });

  it('clocks have no skew, and clock faults have no effect', () => {
    const world = new SimWorld({ seed: 8, nodes: ['n1', 'n2', 'n3'], whatIf: { trueClocks: true } });
    const clocks = world.nodes.map((node) => world.machine(node).clock);
    clocks[0]!.bump(5000);
    clocks[1]!.drift(0, 0.5);
    expect(new Set(clocks.map((clock) => clock.wallMs(1e9))).size).toBe(1);
  });
});

import { describe, expect, it } from 'vitest';
import type { Turn } from '../core/turn.ts';
import type { Env } from '../env/env.ts';
import { valueCodec } from '../env/wire/value-codec.ts';
import { SimEnv } from '../runtimes/env/sim-env.ts';
import { Guard } from './guard.ts';
import { Clock } from './process.ts';
import { LivelockError, SimWorld } from './world.ts';

type Message = { n: number };
const protocol = valueCodec<Message>();

/** Starts a process whose handler is made from its env. */
function start(
  world: SimWorld,
  id: string,
  make: (env: Env<Message>) => (from: string, m: Message) => void,
): void {
  const process = world.spawn(world.machine(id));
  const env = new SimEnv<Message>(world, process, protocol);
  world.begin(process, () => {
    process.handler = { onMessage: make(env) as never };
  });
}

function runUntilNs(world: SimWorld, timeNs: number): void {
  let done = false;
  world.wakeAt(timeNs, () => {
    done = true;
  });
  while (!done) world.step();
}

describe('the simulated world', () => {
  const world = (seed = 1) => new SimWorld({ seed, nodes: ['n1', 'n2'], recordTrace: true });

  function pingPong(each: SimWorld): void {
    start(each, 'n2', (env) => (from, m) => env.send(from, { n: m.n + 1 }));
    start(each, 'n1', (env) => {
      env.send('n2', { n: 0 });
      return (from, m) => env.send(from, { n: m.n + 1 });
    });
  }

  it('has a trace that is determined by the seed', () => {
    const traces = [1, 1, 2].map((seed) => {
      const each = world(seed);
      pingPong(each);
      runUntilNs(each, 1e9);
      return each.trace;
    });
    expect(traces[0]!.length).toBeGreaterThan(100);
    expect(traces[1]!.hash).toBe(traces[0]!.hash);
    expect(traces[0]!.firstDifference(traces[1]!)).toBe(-1);
    expect(traces[2]!.hash).not.toBe(traces[0]!.hash);
  });

  it('names the first event in which two runs differ', () => {
    const [a, b] = [world(), world()];
    pingPong(a);
    pingPong(b);
    runUntilNs(a, 1e8);
    runUntilNs(b, 5e7);
    b.note(4, 0, ['something else']);
    runUntilNs(b, 1e8);
    const at = a.trace.firstDifference(b.trace);
    expect(at).toBeGreaterThan(0);
    expect(b.trace.describe(at)).toMatch(/^fault at 50\.0/);
    expect(a.trace.describe(at)).not.toMatch(/^fault/);
  });

  it('delivers the messages of a link in order, whatever their latencies', () => {
    const each = new SimWorld({ seed: 3, nodes: ['n1', 'n2'] });
    const seen: number[] = [];
    start(each, 'n2', () => (_, m) => void seen.push(m.n));
    start(each, 'n1', (env) => {
      for (let n = 0; n < 200; n++) env.after(n * 0.1, () => env.send('n2', { n }));
      return () => {};
    });
    runUntilNs(each, 5e9);
    expect(seen).toEqual(Array.from({ length: 200 }, (_, n) => n));
  });

  it('drops or delays messages that hit a partition, and counts them', () => {
    const received = new Set<number>();
    for (let seed = 0; seed < 20; seed++) {
      const each = new SimWorld({ seed, nodes: ['n1', 'n2'] });
      let count = 0;
      start(each, 'n2', () => () => void count++);
      start(each, 'n1', (env) => {
        env.after(10 + seed, () => env.send('n2', { n: 1 }));
        return () => {};
      });
      const link = each.link(each.machine('n1'), each.machine('n2'));
      runUntilNs(each, 1e6 + seed);
      link.sever(each.nowNs);
      runUntilNs(each, 1e9);
      expect(count).toBe(0);
      expect(each.heal(link)).toBe(1);
      runUntilNs(each, 2e9);
      received.add(count);
    }
    expect(received).toEqual(new Set([0, 1]));
  });

  it('can kill inside a handler, whose remaining code has no effect', () => {
    const each = world();
    let received = 0;
    start(each, 'n2', () => () => void received++);
    start(each, 'n1', (env) => {
      env.after(5, () => {
        for (let n = 0; n < 10; n++) env.send('n2', { n });
      });
      return () => {};
    });
    runUntilNs(each, 1e6);
    each.killSoon(each.machine('n1'), 4, 1e9);
    runUntilNs(each, 2e9);
    expect(received).toBe(4);
    expect(each.machine('n1').process).toBeNull();
  });

  it('queues events for a paused process, and delivers them on resume', () => {
    const each = world();
    const seen: number[] = [];
    start(each, 'n2', () => (_, m) => void seen.push(m.n));
    start(each, 'n1', (env) => {
      for (let n = 0; n < 5; n++) env.after(10 * (n + 1), () => env.send('n2', { n }));
      return () => {};
    });
    runUntilNs(each, 1e6);
    each.pause(each.machine('n2'));
    runUntilNs(each, 2e9);
    expect(seen).toEqual([]);
    each.resume(each.machine('n2'));
    runUntilNs(each, 3e9);
    expect(seen).toEqual([0, 1, 2, 3, 4]);
  });

  it('records a node that throws, and continues without it', () => {
    const each = world();
    start(each, 'n1', (env) => {
      env.after(1, () => {
        throw new Error('broken on purpose');
      });
      return () => {};
    });
    runUntilNs(each, 1e8);
    expect(each.exits).toMatchObject([{ node: 'n1', reason: 'broken on purpose' }]);
  });

  it.each([Number.NaN, undefined])('ends a node that sets a timer for %s ms, and keeps its time', (ms) => {
    const each = world();
    start(each, 'n1', (env) => {
      env.after(ms, () => {});
      return () => {};
    });
    runUntilNs(each, 1e8);
    expect(each.exits).toMatchObject([{ reason: `env.after needs a delay in milliseconds, not ${ms}` }]);
    expect(each.nowNs).toBe(1e8);
  });

  it('reports each turn with its cause', () => {
    const turns: Turn[] = [];
    const onTurn = (turn: Turn | null) => turn !== null && turns.push(turn);
    const each = new SimWorld({ seed: 1, nodes: ['n1', 'n2'], onTurn });
    start(each, 'n2', (env) => (from, m) => env.after(5, () => env.send(from, m)));
    start(each, 'n1', (env) => {
      env.send('n2', { n: 0 });
      return () => {};
    });
    runUntilNs(each, 1e9);
    expect(turns.map(({ number, on, cause, from }) => [number, on, cause, from])).toEqual([
      [1, 'n2', 0, null],
      [2, 'n1', 0, null],
      [3, 'n2', 2, 'n1'],
      [4, 'n2', 3, null],
      [5, 'n1', 4, 'n2'],
    ]);
  });

  it('ends a livelock', () => {
    const each = world();
    start(each, 'n1', (env) => (from, m) => env.send(from, m));
    start(each, 'n2', (env) => {
      for (let n = 0; n < 50_000; n++) env.send('n1', { n });
      return (from, m) => env.send(from, m);
    });
    expect(() => runUntilNs(each, 60e9)).toThrow(LivelockError);
  });
});

it('fails with an internal error if an event is due in the past', () => {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const process = world.spawn(world.machine('n1'));
  world.callLater(process, 10, () => world.callLater(process, -1, () => {}));
  world.step();
  expect(() => world.step()).toThrow('virtual time never goes back');
});

it('faults move the wall clock, and never the monotonic one', () => {
  const clock = new Clock(0.5, 10);
  expect(clock.monotonicMs(2e6)).toBe(3);
  expect(clock.toTrueNs(3)).toBe(2e6);
  clock.bump(1000);
  expect(clock.wallMs(2e6)).toBe(Clock.EPOCH_MS + 1010 + 3);
  clock.drift(2e6, 2);
  clock.strobe(2e6, { offsetMs: 50, periodMs: 4 });
  expect([2e6, 5e6, 6e6, 9e6, 10e6].map((nowNs) => clock.skewMs(nowNs))).toEqual([
    1050, 1056, 1008, 1014, 1066,
  ]);
  clock.drift(4e6, 0);
  expect(clock.skewMs(6e6)).toBe(1004);
  expect(clock.monotonicMs(4e6)).toBe(6);
  clock.reset();
  expect(clock.wallMs(4e6)).toBe(Clock.EPOCH_MS + 10 + 6);
});

it('the guard rejects the global clock, timers and randomness only while armed', () => {
  const guard = new Guard();
  const uses = [
    () => Date.now(),
    () => Math.random(),
    () => performance.now(),
    () => setTimeout(() => {}, 0),
  ];
  guard.arm();
  const refused = uses.map((use) => {
    try {
      use();
      return 'allowed';
    } catch (error) {
      return (error as Error).message;
    }
  });
  guard.disarm();
  for (const message of refused) expect(message).toMatch(/was called inside the simulator; use the Env/);
  for (const use of uses) expect(use).not.toThrow();
});

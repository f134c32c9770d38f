import { expect, it, vi } from 'vitest';
import { KeyedRandom } from '../../../src/core/random.ts';
import { Machine } from '../../../src/env/durable/testing/machine.ts';
import { StagePart } from '../runtime/stage-part.ts';
import { CachedState } from './cached-state.ts';
import { StageInbox } from './stage-inbox.ts';
import { TimerQueue } from './timer-queue.ts';

const KEYS = Array.from({ length: 150 }, (_, i) => `key ${i}`);

/** Counts, sets a timer at the event's value, which may be in the past, and then forgets some keys. */
const operator = {
  onEvent({ value }, context) {
    context.state = (context.state ?? 0) + 1;
    context.at(value);
  },
  onTimer(timeMs, context) {
    context.emit({ key: context.key, value: context.state, timeMs });
    if (context.state % 2 === 0) context.state = undefined;
  },
};

/** A stage that records its output and its checkpoints. */
function stage(keys?, onBarrier = (_checkpoint, _changes, _resume) => {}) {
  const seen = [];
  const part = new StagePart(operator, { onEmit: (event) => seen.push(event) }, keys);
  const spilled = [];
  const input = {
    onEvent: (event) => part.onEvent(event),
    onWatermark: (timeMs) => part.onWatermark(timeMs),
    onBarrier(checkpoint, resume) {
      const changes = [...part.keys.takeChanges(checkpoint)];
      seen.push(new Map([...spilled.splice(0), ...changes].map(({ key, stored }) => [key, stored])));
      onBarrier(checkpoint, changes, resume);
    },
  };
  return { seen, spilled, part, input };
}

it.each([1, 2, 3, 4])(
  'with keys and timers beyond its memory, acts like the memory backend: seed %i',
  (seed) => {
    const random = new KeyedRandom(seed, 'test').at(0);
    const machine = new Machine(seed);
    const env = machine.boot();
    const committed = new Map();
    const timers = new TimerQueue(env, { name: 'timers', memoryBytes: 2000, onDamage: expect.unreachable });
    const keys = new CachedState({
      ...{ version: 1, timers, bytesMax: () => 2000, onCountChange() {} },
      peek: (key) => (random.chance(0.2) ? (committed.get(key) ?? null) : undefined),
      read: (key, done) => env.after(random.unit(), () => done(committed.get(key) ?? null)),
    });
    const memory = stage();
    const store = (checkpoint, changes, done) =>
      env.after(2, () => {
        for (const { key, stored } of changes) committed.set(key, stored);
        keys.onCommitted(checkpoint);
        done();
      });
    const disk = stage(keys, (checkpoint, changes, resume) => {
      store(checkpoint, changes, () => inbox.retry());
      resume();
    });
    const onOverfull = vi.fn((checkpoint, resume) => {
      const changes = [...keys.takeChanges(checkpoint)];
      disk.spilled.push(...changes);
      store(checkpoint, changes, resume);
    });
    const inbox = new StageInbox(disk.part, keys, { ...disk.input, onOverfull });
    timers.store.create(inbox.resume);
    machine.onTurnEnd = () => inbox.endTurn();
    const send = (method, value) => [memory.input, inbox].map((input) => input[method](value));
    for (let timeMs = -500; timeMs < 500; timeMs++) {
      const value = timeMs + random.pick([-5.5, 3, 200, 400 - timeMs]);
      send('onEvent', { key: random.pick(KEYS), value, timeMs });
      if (random.chance(0.05)) send('onWatermark', timeMs);
      if (random.chance(0.05)) send('onBarrier', 1000 + timeMs);
      for (let left = random.int(4); left > 0; left--) machine.step();
    }
    send('onWatermark', 1000);
    send('onBarrier', 2000);
    machine.settle();
    expect(disk.seen).toEqual(memory.seen);
    expect(onOverfull).toHaveBeenCalled();
    expect(machine.events.map(({ name }) => name)).toContain('tables-compacted');
    expect(KEYS.filter((key) => keys.isResident(key)).length).toBeLessThan(10);
  },
);

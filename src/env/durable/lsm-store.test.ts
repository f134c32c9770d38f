import { expect, it } from 'vitest';
import { scaled } from '../../../test/tiers.ts';
import { KeyedRandom } from '../../core/random.ts';
import { textOfUtf8, utf8Of } from '../wire/utf8.ts';
import { LsmStore } from './lsm-store.ts';
import { Machine } from './testing/machine.ts';

const KEYS = Array.from({ length: 60 }, (_, i) => ['key ', 'é', '\uffff', '😀'][i % 4] + i).concat('');
const textOf = (value) => (value === null ? undefined : textOfUtf8(value));

/** A store, and the content that it must have at each position. */
class Subject {
  machine: Machine;
  store: LsmStore;
  versions = [new Map<string, string>()];
  damage: string[] = [];
  pending = 0;
  readonly random;

  constructor(seed: number) {
    this.machine = new Machine(seed);
    this.random = new KeyedRandom(seed, 'test').at(0);
    this.open(this.machine.restart());
  }

  /** Returns false if the store reports damage. */
  open(env, how = 'open'): boolean {
    let isOpen = false;
    const onDamage = (why) => this.damage.push(why);
    this.store = new LsmStore(env, { name: 'store', bufferBytes: () => 1000, onDamage });
    this.store[how](() => {
      isOpen = true;
    });
    while (!isOpen && this.machine.step());
    this.pending = 0;
    if (isOpen) this.versions.length = 1 + (this.store.position[0] ?? 0);
    return isOpen;
  }

  write(): void {
    const { random, store, versions } = this;
    const next = new Map(versions.at(-1));
    for (let left = 1 + random.int(6); left > 0; left--) {
      const key = random.pick(KEYS);
      const text = random.chance(0.3) ? null : `${versions.length}`.repeat(random.int(30));
      store.put(key, text === null ? null : utf8Of(text));
      if (text === null) next.delete(key);
      else next.set(key, text);
    }
    store.commit([versions.push(next) - 1]);
  }

  get(key: string): void {
    const expected = this.versions.at(-1)!.get(key);
    const known = this.store.peek(key);
    if (known !== undefined) expect(textOf(known)).toBe(expected);
    this.pending++;
    this.store.get(key, (value) => {
      this.pending--;
      expect(textOf(value)).toBe(expected);
    });
  }

  scan(from: string): void {
    const expected = [...this.versions.at(-1)!].filter(([key]) => key >= from);
    expected.sort(([a], [b]) => (a < b ? -1 : 1));
    const [scan, found] = [this.store.scan(from), []];
    const visit = (key, value) => value === null || found.push([key, textOf(value)]);
    const next = (isEnd: boolean) => {
      if (!isEnd) return scan.step(visit, next, 7);
      this.pending--;
      expect(found).toEqual(expected);
    };
    this.pending++;
    next(false);
  }

  /** Reads overlap with writes, flushes and compactions. */
  work(steps: number): void {
    const { random, machine } = this;
    for (let i = 0; i < steps && machine.hasPower; i++) {
      if (random.chance(0.5)) this.write();
      else if (random.chance(0.9)) this.get(random.pick(KEYS));
      else this.scan(random.pick(KEYS));
      for (let left = random.int(20); left > 0; left--) machine.step();
    }
  }

  verify(): void {
    this.scan('');
    for (const key of KEYS) this.get(key);
    this.machine.settle();
    expect(this.pending).toBe(0);
  }
}

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

it('agrees with a map, and after a power failure, kill or close is as of its position', () => {
  let compactions = 0;
  for (const seed of seeds(scaled(10, 25))) {
    const subject = new Subject(seed);
    const { machine, random } = subject;
    for (let round = 0; round < 5; round++) {
      const fault = random.pick(['power', 'kill', 'close']);
      const [durable = 0] = subject.store.position;
      if (fault !== 'close') machine.callsLeft = random.int(400);
      subject.work(random.int(100));
      if (fault === 'close') subject.store.close();
      const env = fault === 'close' ? machine.boot(`boot ${round}`) : machine.restart(fault === 'kill');
      expect(subject.open(env), `seed ${seed}: ${subject.damage}`).toBe(true);
      expect(subject.versions.length).toBeGreaterThan(durable);
      subject.verify();
    }
    compactions += machine.events.filter(({ name }) => name === 'tables-compacted').length;
  }
  expect(compactions).toBeGreaterThan(scaled(20, 50));
});

it('once idle, loses at most a memtable, and has few files, whose size follows the live data', () => {
  const subject = new Subject(1);
  subject.work(2000);
  subject.verify();
  const files = [...subject.machine.files().values()];
  expect(files.length).toBeLessThan(10);
  expect(files.reduce((sum, { length }) => sum + length, 0)).toBeLessThan(4 * KEYS.length * 70);
  const { length } = subject.versions;
  subject.open(subject.machine.restart());
  expect(length - subject.versions.length).toBeLessThan(8);
});

it('reports a damaged or lost file when it opens, and can then be created again', () => {
  for (const seed of seeds(30)) {
    const subject = new Subject(seed);
    const { random } = subject;
    subject.work(60);
    subject.machine.settle();
    const files = subject.machine.files();
    const [name, bytes] = random.pick([...files]);
    const how = random.pick(name.endsWith('manifest') ? ['flip', 'cut'] : ['flip', 'cut', 'lose']);
    if (how === 'flip') bytes[random.int(bytes.length)] ^= 1 << random.int(8);
    else if (how === 'cut') files.set(name, bytes.subarray(0, random.int(bytes.length)));
    else files.delete(name);
    subject.machine = Machine.of(files);
    expect(subject.open(subject.machine.boot())).toBe(false);
    expect(subject.damage).toEqual([expect.stringContaining(name)]);
    expect(subject.open(subject.machine.boot(), 'create')).toBe(true);
    subject.verify();
    expect([...subject.machine.files().keys()]).toEqual([]);
  }
});

it('returns no wrong value from a table that is damaged while it is open', () => {
  for (const seed of seeds(20)) {
    const subject = new Subject(seed);
    const { machine, random } = subject;
    subject.work(60);
    machine.settle();
    const [name, bytes] = random.pick([...machine.files()].filter(([file]) => !file.endsWith('manifest')));
    machine.storage.file(name)!.write(bytes.length - 1, Uint8Array.of(bytes.at(-1)! ^ 1));
    for (const key of KEYS) subject.get(key);
    subject.scan('');
    machine.settle();
    expect(subject.damage).toEqual([expect.stringContaining(`${name} is damaged`)]);
  }
});

it('makes a writer wait until the disk has caught up', () => {
  const subject = new Subject(1);
  while (!subject.store.isFull) subject.write();
  const calls = [];
  subject.store.awaitRoom(() => calls.push(subject.store.isFull));
  expect(calls).toEqual([]);
  subject.verify();
  expect(calls).toEqual([false]);
});

import { expect, it } from 'vitest';
import { type Capture, wholeCapture } from '../../../src/index.ts';
import { transaction } from '../store/requests.ts';
import { Store } from '../store/store.ts';
import { allOf } from '../testing/sim-group.ts';
import { identify, Replaceable, readIdentity, replace, stage } from './replaceable.ts';

const KEYS = 12;

/** A store with small parts, so that a capture has many. */
class Machine extends Replaceable {
  readonly store: Store;

  constructor(value?: string) {
    const store = new Store({ partBytes: 20, blockBytes: 100 });
    super(store);
    this.store = store;
    if (value !== undefined) this.fill(value);
  }

  fill(value: string): void {
    for (let i = 0; i < KEYS; i++)
      this.apply(transaction({ do: [{ f: 'put', key: `k${i}`, value }] }), 1 + i);
  }

  /** The distinct values of its keys. */
  values(): string[] {
    return [...new Set(Object.values(allOf(this.store)))] as string[];
  }
}

function partsOf(capture: Capture): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let part = capture.next(); part !== null; part = capture.next()) parts.push(part.slice());
  return parts;
}

/** The capture of a state in which every key has this value. */
function stateOf(value: string): Uint8Array[] {
  return partsOf(new Machine(value).store.capture(100, 0));
}

function stageAll(machine: Machine, stager: string, parts: readonly Uint8Array[]): void {
  for (const [i, part] of parts.entries()) expect(machine.apply(stage(stager, i, part), 50 + i)).toEqual(YES);
}

const YES = Uint8Array.of(1);
const NO = Uint8Array.of(0);

it('replaces the state atomically, and only after all parts are staged', () => {
  const machine = new Machine('old');
  const parts = stateOf('new');
  stageAll(machine, 'a', parts);
  expect(machine.values()).toEqual(['old']);
  expect(machine.apply(replace('a', parts.length - 1), 98)).toEqual(NO);
  expect(machine.apply(replace('a', parts.length), 99)).toEqual(YES);
  expect(machine.values()).toEqual(['new']);
});

it('stages parts of only one restore at a time', () => {
  const machine = new Machine('old');
  const parts = stateOf('new');
  stageAll(machine, 'a', parts.slice(0, 2));
  stageAll(machine, 'b', parts.slice(0, 2));
  expect(machine.apply(stage('a', 2, parts[2]!), 90)).toEqual(NO);
  expect(machine.apply(stage('b', 3, parts[3]!), 91)).toEqual(NO);
  expect(machine.apply(replace('a', 2), 92)).toEqual(NO);
  expect(machine.values()).toEqual(['old']);
});

it('includes the staged parts and the group name in a capture', () => {
  const machine = new Machine('old');
  const parts = stateOf('new');
  expect(readIdentity(machine.apply(identify('first'), 40))).toEqual({
    group: 'first',
    index: 40,
    isUsed: true,
  });
  stageAll(machine, 'a', parts.slice(0, 3));
  const copy = new Machine();
  for (const part of partsOf(machine.capture(60, 0))) copy.restore(part);
  expect(copy.values()).toEqual(['old']);
  expect(readIdentity(copy.apply(identify('second'), 61)).group).toBe('first');
  for (let i = 3; i < parts.length; i++) expect(copy.apply(stage('a', i, parts[i]!), 60 + i)).toEqual(YES);
  expect(copy.apply(replace('a', parts.length), 99)).toEqual(YES);
  expect(copy.values()).toEqual(['new']);
});

it('completes a running capture with the old state after a replacement', () => {
  const machine = new Machine('old');
  const parts = stateOf('new');
  stageAll(machine, 'a', parts);
  const capture = machine.capture(90, 0);
  const begun = [capture.next()!.slice(), capture.next()!.slice()];
  machine.apply(replace('a', parts.length), 91);
  const copy = new Machine();
  for (const part of [...begun, ...partsOf(capture)]) copy.restore(part);
  expect(copy.values()).toEqual(['old']);
  expect(machine.values()).toEqual(['new']);
});

it('restores a part of the inner state that starts with any byte', () => {
  for (let first = 0; first < 256; first++) {
    const part = Uint8Array.of(first, 0, 54);
    const restored = [];
    const inner = { capture: () => wholeCapture(part), restore: (each) => restored.push([...each]) };
    for (const each of partsOf(new Replaceable(inner).capture(1, 0))) new Replaceable(inner).restore(each);
    expect(restored).toEqual([[...part]]);
  }
});

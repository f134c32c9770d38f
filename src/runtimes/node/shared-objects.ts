/**
 * All programs share the built-in prototypes and a few of Node's modules. What a program changes in them,
 * such as a polyfill, is in place only while that program runs, and ends with it.
 *
 * Comparing every property is too slow for each turn. It happens around the turns that evaluate a module or
 * define a property on a shared object. After the other turns, only the properties that some source text
 * assigns to are compared. Any other change is found later, when its program is unknown, and ends the run.
 */
import { EventEmitter } from 'node:events';
import { IncomingMessage, OutgoingMessage } from 'node:http';
import stream from 'node:stream';
import { inspect } from 'node:util';
import type { Assignment } from './loader/scan.ts';
import type { Patches } from './patches.ts';

type Holder = Record<PropertyKey, unknown>;
type Descriptor = PropertyDescriptor | undefined;

/** A property, and the descriptor that is not in place at the moment. */
interface Change {
  readonly holder: object;
  readonly key: PropertyKey;
  other: Descriptor;
}

/** The changes of one program. */
export type Overlay = Change[];

const { defineProperty, getOwnPropertyDescriptor, getPrototypeOf, ownKeys } = Reflect;

/** State that Node keeps behind accessors, as the properties of an object. */
const HIDDEN: Readonly<Record<string, readonly [() => unknown, (value: never) => unknown]>> = {
  defaultMaxListeners: [
    () => EventEmitter.defaultMaxListeners,
    (n) => (EventEmitter.defaultMaxListeners = n),
  ],
  captureRejections: [() => EventEmitter.captureRejections, (is) => (EventEmitter.captureRejections = is)],
  byteHighWaterMark: [
    () => stream.getDefaultHighWaterMark(false),
    (n) => stream.setDefaultHighWaterMark(false, n),
  ],
  objectHighWaterMark: [
    () => stream.getDefaultHighWaterMark(true),
    (n) => stream.setDefaultHighWaterMark(true, n),
  ],
};
const HIDDEN_STATE = new Proxy(
  {},
  {
    ownKeys: () => Object.keys(HIDDEN),
    get: (_, key: string) => HIDDEN[key]![0](),
    getOwnPropertyDescriptor: (_, key: string) => ({ value: HIDDEN[key]![0](), configurable: true }),
    defineProperty(_, key: string, { value }) {
      HIDDEN[key]![1](value as never);
      return true;
    },
  },
);

/** The properties of each shared object when it was last looked at. */
const known = new Map<object, Map<PropertyKey, PropertyDescriptor>>();
/** As source text refers to them: `Array.prototype`. */
const names = new Map<object, string>();

/** Call before a program gets an object that is not its own. A class includes its prototype. */
export function share(name: string, value: unknown): void {
  const holder = value as Holder;
  if (Object(holder) !== holder || known.has(holder)) return;
  known.set(holder, new Map(ownKeys(holder).map((key) => [key, getOwnPropertyDescriptor(holder, key)!])));
  names.set(holder, name);
  if (typeof value === 'function') share(`${name}.prototype`, value.prototype);
}

/** Shares the classes that a program's module has in common with the real one. */
export function shareClasses(own: object, real: object): void {
  for (const name of Object.getOwnPropertyNames(own)) {
    const value = /^[A-Z]/.test(name) && getOwnPropertyDescriptor(own, name)!.value;
    if (typeof value === 'function' && value === getOwnPropertyDescriptor(real, name)?.value)
      share(name, value);
  }
}

// Programs reach these without naming them.
for (const each of [
  ...[Object, Function, Array, String, Number, Boolean, BigInt, Symbol, RegExp, Promise, Date],
  ...[Error, TypeError, RangeError, SyntaxError, Map, Set, WeakMap, WeakSet],
  ...[ArrayBuffer, DataView, getPrototypeOf(Uint8Array) as typeof Uint8Array, Uint8Array, Buffer],
  ...[URL, URLSearchParams, EventTarget, AbortController, AbortSignal, EventEmitter],
  ...[stream, stream.Readable, stream.Writable, stream.Duplex, stream.Transform],
  ...[IncomingMessage, OutgoingMessage],
])
  share(each.name, each);
for (const [name, holder] of Object.entries({
  JSON,
  Reflect,
  inspect,
  defaultOptions: inspect.defaultOptions,
  '[settings]': HIDDEN_STATE,
  'Iterator.prototype': getPrototypeOf(getPrototypeOf([].values())!),
  'AsyncIterator.prototype': getPrototypeOf(getPrototypeOf(async function* () {}.prototype)!),
}))
  share(name, holder);

function isSame(holder: object, key: PropertyKey, was: Descriptor): boolean {
  const now = getOwnPropertyDescriptor(holder, key);
  if (was === undefined || now === undefined) return was === now;
  return Object.is(now.value, was.value) && now.get === was.get && now.set === was.set;
}

/** The change of one property since it was last looked at, if any. */
function changeOf(holder: object, key: PropertyKey): Change | undefined {
  const properties = known.get(holder)!;
  const other = properties.get(key);
  if (isSame(holder, key, other)) return undefined;
  const now = getOwnPropertyDescriptor(holder, key);
  if (now === undefined) properties.delete(key);
  else properties.set(key, now);
  // Each program's own `Date` is put there for its turns.
  return holder === Date.prototype && key === 'constructor' ? undefined : { holder, key, other };
}

/** The changes since the last call, each with its earlier descriptor. */
function collect(): Change[] {
  const changes: Change[] = [];
  for (const [holder, properties] of known) {
    const keys = ownKeys(holder);
    const add = (key: PropertyKey): void => {
      const change = changeOf(holder, key);
      if (change !== undefined) changes.push(change);
    };
    keys.forEach(add);
    if (properties.size !== keys.length) [...properties.keys()].forEach(add);
  }
  return changes;
}

/** Puts the changes in place, or takes them out again. */
function swap(changes: Overlay): void {
  for (const change of changes) {
    const { holder, key, other } = change;
    change.other = getOwnPropertyDescriptor(holder, key);
    if (other === undefined) {
      delete (holder as Holder)[key];
      known.get(holder)!.delete(key);
    } else {
      defineProperty(holder, key, other);
      known.get(holder)!.set(key, other);
    }
  }
}

function notIn(overlay: Overlay, changes: readonly Change[]): Change[] {
  return changes.filter(
    ({ holder, key }) => !overlay.some((each) => each.holder === holder && each.key === key),
  );
}

export class SharedObjects {
  readonly #onStray: (property: string) => void;
  /** The keys that the programs' source text assigns to, by the name in front of them. */
  readonly #assigned = new Map<string, Set<string>>([['[settings]', new Set(Object.keys(HIDDEN))]]);
  readonly #scanned = new WeakSet<readonly Assignment[]>();
  /** Those of them that belong to a shared object. */
  #suspects: (readonly [object, string])[] = [];
  /** Stays in place between turns, because replacing a prototype's properties slows all code down. */
  #resident: Overlay = [];
  #isArmed = false;
  #isWatching = false;
  readonly #traps: (readonly [object, string, unknown])[] = [];

  /** `reject` ends the run if a program is running. `onStray` gets a change whose program is unknown. */
  constructor(reject: (api: string) => void, onStray: (property: string) => void) {
    this.#onStray = onStray;
    const { assign } = Object;
    const assignTrap = (target: object, ...sources: unknown[]): unknown => {
      if (known.has(target)) this.watch();
      return assign(target, ...sources);
    };
    this.#traps.push([Object, 'assign', assignTrap.bind(undefined)]);
    const trap = (holder: object, name: string, onShared: (target: object, args: unknown[]) => unknown[]) => {
      const real = (holder as Holder)[name] as (...args: unknown[]) => unknown;
      const wrapper = (target: object, a: unknown, b: unknown) =>
        known.has(target) ? real(target, ...onShared(target, [a, b])) : real(target, a, b);
      // Bound, so that it prints as native code, which libraries check for.
      this.#traps.push([holder, name, wrapper.bind(undefined)]);
    };
    // A property that is not configurable could not be taken out again.
    const removable = (target: object, key: unknown, descriptor: unknown): unknown => {
      this.watch();
      const isFixed = getOwnPropertyDescriptor(target, key as string)?.configurable === false;
      return isFixed ? descriptor : Object.create(descriptor as object, { configurable: { value: true } });
    };
    for (const holder of [Object, Reflect])
      trap(holder, 'defineProperty', (target, [key, descriptor]) => [
        key,
        removable(target, key, descriptor),
      ]);
    trap(Object, 'defineProperties', (target, [given]) => {
      const all = { ...(given as Holder) };
      for (const key of ownKeys(all)) all[key] = removable(target, key, all[key]);
      return [all];
    });
    for (const name of ['freeze', 'seal', 'preventExtensions'])
      trap(Object, name, () => {
        reject(`Object.${name} of a built-in object`);
        return [];
      });
  }

  /** Call after all other patches. */
  arm(patches: Patches): void {
    for (const [holder, name, trap] of this.#traps) patches.set(holder, name, trap);
    this.#isArmed = true;
    collect();
  }

  disarm(): void {
    if (!this.#isArmed) return;
    this.#isArmed = false;
    this.enter([]);
    this.#undo(collect());
  }

  /** Call before a turn of the program that has this overlay. */
  enter(overlay: Overlay): void {
    if (this.#isWatching) this.afterTurn();
    if (overlay === this.#resident) return;
    swap(this.#resident);
    for (const { holder, key } of overlay) {
      const stray = changeOf(holder, key);
      if (stray !== undefined) this.#undo([stray]);
    }
    swap(overlay);
    this.#resident = overlay;
  }

  /** What changes in the rest of this turn belongs to the current program, which may load this code. */
  watch(assignments: readonly Assignment[] = []): void {
    if (assignments.length > 0 && !this.#scanned.has(assignments)) {
      this.#scanned.add(assignments);
      for (const [name, key] of assignments)
        this.#assigned.set(name, (this.#assigned.get(name) ?? new Set<string>()).add(key));
    }
    if (this.#isWatching || !this.#isArmed) return;
    this.afterTurn();
    this.#isWatching = true;
    this.#undo(notIn(this.#resident, collect()));
  }

  afterTurn(): void {
    if (this.#isWatching) {
      this.#isWatching = false;
      this.#resident.push(...notIn(this.#resident, collect()));
      this.#suspects = [...names].flatMap(([holder, name]) =>
        [...(this.#assigned.get(name) ?? [])].map((key) => [holder, key] as const),
      );
    } else
      for (const [holder, key] of this.#suspects) {
        const change = changeOf(holder, key);
        if (change !== undefined) this.#resident.push(...notIn(this.#resident, [change]));
      }
  }

  #undo(strays: Change[]): void {
    // Node replaces an accessor with its value at the first use.
    const stray = strays.find(({ other }) => other?.get === undefined);
    swap(strays);
    if (stray !== undefined) this.#onStray(`${names.get(stray.holder)}.${String(stray.key)}`);
  }
}

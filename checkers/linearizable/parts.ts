/**
 * Partitions a history into parts that are checked separately (P-compositionality): by key and, if the object
 * consists of independent parts, by the operations' footprints.
 */
import { type History, type Key, NEMESIS_PROCESS, TYPE } from '../../src/index.ts';
import type { Model } from '../lib/models/model.ts';
import { type Call, OpReader } from './calls.ts';
import { componentsOf } from './footprint.ts';
import { ILLEGAL, Semantics } from './semantics.ts';

export interface Part {
  readonly key: Key | undefined;
  readonly semantics: Semantics;
  /** In invocation order, without failed operations unless the failure is informative. */
  readonly calls: readonly Call[];
  /** The parts of the object that it covers; all by default. */
  readonly names?: ReadonlySet<string>;
  /** Frees memory; the data is rebuilt on demand. */
  forget?(): void;
}

/** The operations of one key. */
export interface KeyCalls extends Part {
  readonly calls: Call[];
  /** Operations seen, including failed ones. */
  operations: number;
  oks: number;
  /** Completed calls that are not legal in every state, and so could contradict the others. */
  observations: number;
}

/** An operation that the model does not support. */
export interface Unknown {
  readonly unknownAt: number;
}

export interface PartitionOptions {
  /** Treat informative failures as observations. */
  readonly failObserves: boolean;
  /** A null read carries no information, as in Knossos; otherwise it observed the initial state. */
  readonly nilIsUnknown?: boolean;
}

export function callsByKey(
  history: History,
  semantics: Semantics,
  { failObserves, nilIsUnknown = false }: PartitionOptions,
): readonly KeyCalls[] | Unknown {
  const { model } = semantics;
  const { type, process, key: keyCodes } = history.columns();
  const reader = new OpReader(history, model);
  const parts = new Map<number, KeyCalls>();
  for (let i = 0; i < type.length; i++) {
    if (type[i] !== TYPE.invoke || process[i] === NEMESIS_PROCESS) continue;
    let part = parts.get(keyCodes[i]!);
    if (!part) {
      part = { key: history.keyAt(i), semantics, calls: [], operations: 0, oks: 0, observations: 0 };
      parts.set(keyCodes[i]!, part);
    }
    const op = reader.at(i);
    const call = reader.call(semantics, i, op);
    if (call === undefined) return { unknownAt: i };
    part.operations++;
    if (op.outcome === 'ok') part.oks++;
    if (nilIsUnknown && op.f === 'read' && op.outcome === 'ok' && (op.output ?? null) === null) continue;
    if (op.outcome === 'fail' && !(failObserves && model.observesFailure?.(op) === true)) continue;
    part.calls.push(call);
    if (op.outcome !== 'info' && dependsOnState(semantics, call.cls)) part.observations++;
  }
  return [...parts.values()];
}

function dependsOnState(semantics: Semantics, cls: number): boolean {
  if (!semantics.hasEffect(cls)) return semantics.kindOf(cls) !== 'blind';
  return semantics.needsOf(cls) !== ILLEGAL || semantics.deniesOf(cls) !== ILLEGAL;
}

/** The independent parts of a key. */
export function partsOf(whole: Part): readonly Part[] {
  const { semantics, calls, key } = whole;
  const { model } = semantics;
  if (!model.footprint || !model.part) return [whole];
  const byClass = new Map<number, ReturnType<NonNullable<Model['footprint']>>>();
  const footprints = calls.map(({ cls }) => {
    const footprint = byClass.get(cls) ?? model.footprint!(semantics.opOf(cls));
    byClass.set(cls, footprint);
    return footprint;
  });
  const { of, names } = componentsOf(footprints);
  const callsOf = names.map((): Call[] => []);
  calls.forEach((call, i) => {
    callsOf[of[i]!]!.push(call);
  });
  const parts = names.map((each, i) => new PartOfMany({ key, semantics, calls: callsOf[i]! }, each));
  return parts.filter((_, i) => callsOf[i]!.length > 0);
}

/** The same calls, in the model that is restricted to `names`. */
export function restrictedPart(whole: Part, names: readonly string[]): Part {
  return new PartOfMany(whole, names);
}

type Meaning = Pick<Part, 'semantics' | 'calls'>;

/**
 * One of possibly millions of parts of an object, few of which are examined twice. Its semantics are computed
 * lazily.
 */
class PartOfMany implements Part {
  readonly key: Key | undefined;
  /** Its calls, in the semantics of the whole object. */
  readonly #whole: Part;
  readonly #names: readonly string[];
  #own: Meaning | undefined;

  constructor(whole: Part, names: readonly string[]) {
    this.key = whole.key;
    this.#whole = whole;
    this.#names = names;
  }

  get names(): ReadonlySet<string> {
    return new Set(this.#names);
  }

  get semantics(): Semantics {
    return this.#made().semantics;
  }

  get calls(): readonly Call[] {
    return this.#made().calls;
  }

  #made(): Meaning {
    if (this.#own !== undefined) return this.#own;
    const { semantics: whole, calls } = this.#whole;
    const semantics = new Semantics(whole.model.part!(this.#names));
    const classes = new Map<number, number>();
    const own = calls.map(({ call, ret, cls }) => {
      if (!classes.has(cls)) classes.set(cls, semantics.addClass(whole.opOf(cls)));
      return { call, ret, cls: classes.get(cls)! };
    });
    this.#own = { semantics, calls: own };
    return this.#own;
  }

  forget(): void {
    this.#own = undefined;
  }
}

/**
 * Explains a dependency between two transactions: which inserted or deleted a row, and which saw or missed
 * it. Prefers the explanation with the fewest assumptions.
 */
import { assert, type Mismatch, NONE, TYPE } from '../../src/index.ts';
import { lacking, surplus } from '../lib/mismatch.ts';
import type { CycleStep } from '../lib/transactions/cycle-kinds.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { Clause, Names } from '../lib/transactions/evidence.ts';
import { keyText, microValue, microValueText, wordText } from '../lib/transactions/txn-text.ts';
import { LAYERS, type Layer } from './graph.ts';
import { type Inference, type Inferences, observedBy, REASONS } from './inferences.ts';
import { lifeOf, type Predicates } from './predicates.ts';

/** A dependency on one record. */
export interface Support {
  /** The first layer whose graph contains it. */
  readonly layer: Layer;
  readonly slot: number;
  /** The read that contains or lacks the record; `NONE` if no read is needed. */
  readonly read: number;
  readonly conclusion?: Inference;
}

export class Explainer {
  readonly #predicates: Predicates;
  readonly #inferences: Inferences;

  constructor(predicates: Predicates, inferences: Inferences) {
    this.#predicates = predicates;
    this.#inferences = inferences;
  }

  /** The first layer that contains all the steps. */
  layerOf(steps: readonly CycleStep[]): Layer {
    const isData = ({ type }: CycleStep) => type === EDGE.ww || type === EDGE.wr || type === EDGE.rw;
    const layers = steps.filter(isData).map((step) => LAYERS.indexOf(this.supportOf(step).layer));
    return LAYERS[Math.max(0, ...layers)]!;
  }

  supportOf(step: CycleStep): Support {
    const support =
      (step.type === EDGE.ww && this.#overwrite(step)) ||
      (step.type === EDGE.wr && this.#observation(step)) ||
      (step.type === EDGE.rw && (this.#overwrittenObservation(step) ?? this.#absence(step))) ||
      this.#concluded(step);
    assert(support !== undefined, `nothing shows that row ${step.from} precedes row ${step.to}`);
    return support;
  }

  /** T1 inserted what T2 deleted. */
  #overwrite({ from, to }: CycleStep): Support | undefined {
    const slot = this.#inserts(from).find((each) => this.#predicates.records.deleter[each] === to);
    return slot === undefined ? undefined : { layer: 'item', slot, read: NONE };
  }

  /** T1 inserted what T2 saw. */
  #observation({ from, to }: CycleStep): Support | undefined {
    const inserts = new Set(this.#inserts(from));
    for (const read of this.#reads(to)) {
      for (const slot of observedBy(this.#predicates, read)) {
        if (inserts.has(slot)) return { layer: 'item', slot, read };
      }
    }
    return undefined;
  }

  /** T1 saw what T2 deleted. */
  #overwrittenObservation({ from, to }: CycleStep): Support | undefined {
    const { records } = this.#predicates;
    for (const read of this.#reads(from)) {
      for (const slot of observedBy(this.#predicates, read)) {
        if (records.deleter[slot] === to && lifeOf(this.#predicates, slot) === 'deletable') {
          return { layer: 'item', slot, read };
        }
      }
    }
    return undefined;
  }

  /** T1 missed a record that T2 inserted and that is never deleted. */
  #absence({ from, to }: CycleStep): Support | undefined {
    const { table, records } = this.#predicates;
    const lasting = this.#inserts(to).filter((slot) => lifeOf(this.#predicates, slot) === 'lasting');
    for (const read of this.#reads(from)) {
      const observed = new Set(observedBy(this.#predicates, read));
      const isOf = (slot: number) => table.key[records.insertAt[slot]!] === table.key[read];
      const slot = lasting.find((each) => isOf(each) && !observed.has(each));
      if (slot !== undefined) return { layer: 'predicate', slot, read };
    }
    return undefined;
  }

  #concluded({ from, to, type }: CycleStep): Support | undefined {
    const fitting = (this.#inferences.get(from) ?? []).filter((each) => each.to === to && each.type === type);
    const depth = (each: Inference) => REASONS.indexOf(each.reason);
    const inference = fitting.sort((a, b) => depth(a) - depth(b))[0];
    if (inference === undefined) return undefined;
    const layer = LAYERS[depth(inference) + 1]!;
    return { layer, slot: inference.slot, read: inference.micro, conclusion: inference };
  }

  /** Slots of the transaction's inserts that count. */
  #inserts(txn: number): number[] {
    const { table, records } = this.#predicates;
    const found: number[] = [];
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      const slot = records.slotOf[micro]!;
      if (slot !== NONE && records.insertAt[slot] === micro && lifeOf(this.#predicates, slot) !== 'passing')
        found.push(slot);
    }
    return found;
  }

  #reads(txn: number): number[] {
    const { table, codes, records } = this.#predicates;
    if (table.outcome[txn] !== TYPE.ok) return [];
    const found: number[] = [];
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      if (table.f[micro] === codes.read && !records.ambiguous.has(table.key[micro]!)) found.push(micro);
    }
    return found;
  }

  clause(step: CycleStep, names: Names): Clause {
    const { table, records } = this.#predicates;
    const support = this.supportOf(step);
    const { slot, read, conclusion: inference } = support;
    const key = table.key[records.insertAt[slot]!]!;
    const record = this.#recordText(slot);
    const did = { inserted: `inserted ${record} into ${keyText(table, key)}`, deleted: `deleted ${record}` };
    const saw = read === NONE ? '' : `read ${microValueText(table, read)}`;
    const about = { key: table.keyAt(key).key };
    if (inference !== undefined) return { ...about, ...this.#conclusionClause(inference, names) };
    if (step.type === EDGE.ww)
      return { ...about, text: `${names.from} ${did.inserted} and ${names.to} ${did.deleted}` };
    if (step.type === EDGE.wr)
      return { ...about, text: `${names.from} ${did.inserted} and ${names.to} ${saw}` };
    const change = support.layer === 'item' ? did.deleted : `inserted ${record}, which is not in it`;
    const elements = [microValue(table, records.insertAt[slot]!)];
    const mismatch = (subject: string): Mismatch =>
      support.layer === 'item'
        ? surplus(subject, elements, table.length[read])
        : lacking(subject, elements, table.length[read]);
    return {
      ...about,
      text: `${names.from} ${saw} of ${keyText(table, key)} and ${names.to} ${change}`,
      read: { micro: read, mismatch },
    };
  }

  #conclusionClause(inference: Inference, names: Names): Pick<Clause, 'text' | 'witnesses'> {
    const { table, records } = this.#predicates;
    const { slot, micro, type, reason, other } = inference;
    const record = this.#recordText(slot);
    const key = keyText(table, table.key[micro]!);
    const isBefore = type === EDGE.rw;
    const witness = isBefore ? records.deleter[slot]! : records.inserter[slot]!;
    const operation = `operation ${table.invoke[witness]}`;
    const lack = `read ${microValueText(table, micro)} of ${key} without ${record}`;
    if (reason === 'own') {
      return {
        text: `${names.from} ${lack}, which ${names.to} inserted and ${names.from} itself deleted later`,
      };
    }
    const saw = reason === 'together' ? `saw ${this.#recordText(other!)}, which ${operation}` : '';
    if (isBefore) {
      const why =
        reason === 'together'
          ? `${names.from} ${saw} deleted, too`
          : `${operation} deleted it only afterwards`;
      return { text: `${names.from} ${lack}, which ${names.to} inserted (${why})`, witnesses: [witness] };
    }
    const why =
      reason === 'together' ? `${names.to} ${saw} inserted, too` : `${operation} had inserted it before`;
    return { text: `${names.from} deleted ${record} and ${names.to} ${lack} (${why})`, witnesses: [witness] };
  }

  #recordText(slot: number): string {
    const { table, records } = this.#predicates;
    return wordText(table, table.words[table.at[records.insertAt[slot]!]!]!);
  }
}

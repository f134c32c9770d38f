/** Makes one pass over a history, notifying each object of its operations in event order. */
import { type CheckContext, type History, type Key, NS_PER_MS, TYPE } from '../../src/index.ts';
import type { Settling } from '../lib/facts.ts';
import { type Findings, malformed } from '../lib/findings.ts';
import { type Healing, healingOf } from '../lib/healing.ts';
import { parseReplica, parseReplicaRead, type ReplicaName } from '../lib/replica-read.ts';
import { Convergence } from './convergence.ts';
import { CounterChecker } from './counter-checker.ts';
import { Explainer } from './explainer.ts';
import type { ObjectChecker, ObjectContext } from './object-checker.ts';
import { isUpdate, type Read, type Update } from './operations.ts';
import { RegisterChecker } from './register-checker.ts';
import { SeenValues } from './seen-values.ts';
import { SetChecker } from './set-checker.ts';
import { type CrdtType, UPDATE_FS } from './types.ts';

/** An object, with the state of its type-independent checks. */
export interface CheckedObject {
  readonly check: ObjectChecker;
  readonly convergence: Convergence;
  readonly seen: SeenValues;
}

export interface SweepOptions {
  readonly history: History;
  readonly types: ReadonlyMap<Key | undefined, CrdtType>;
  readonly findings: Findings;
  readonly faults: CheckContext['faults'];
  readonly convergenceMs: number;
}

export class Sweep {
  readonly objects = new Map<Key | undefined, CheckedObject>();
  /** All replicas that ever responded. */
  readonly replicas = new Set<ReplicaName>();
  readonly counts = { updates: 0, acknowledged: 0, reads: 0 };
  /** Describes the first read that was skipped because its result does not fit its type. */
  malformedRead: string | undefined;
  readonly #healing: Healing;
  readonly #settling: Settling;
  readonly #options: SweepOptions;
  /** By process: its in-flight operation. */
  readonly #open = new Map<number, Update | Read>();

  constructor(options: SweepOptions) {
    this.#options = options;
    this.#healing = healingOf(options.history, options.faults);
    const { healedNs } = this.#healing;
    this.#settling = { healedNs, convergenceNs: NS_PER_MS * options.convergenceMs };
  }

  /** Returns an error message if the history cannot be checked. */
  run(): string | undefined {
    const { history, types } = this.#options;
    const { type, f } = history.columns();
    const isOurs = history.fs.map((name) => name === 'read' || UPDATE_FS.has(name));
    for (let i = 0; i < history.length; i++) {
      if (!isOurs[f[i]!] || !history.isClient(i) || !types.has(history.keyAt(i))) continue;
      if (type[i] !== TYPE.invoke) this.#end(i);
      else {
        const inputError = this.#begin(i);
        if (inputError !== undefined) return malformed({ index: i, f: history.fAt(i) }, inputError);
      }
    }
    return undefined;
  }

  #begin(index: number): string | undefined {
    const { history } = this.#options;
    const outcome = history.outcomeOf(index);
    const f = history.fAt(index);
    if (f === 'read' && outcome !== 'ok') return undefined;
    const object = this.#object(history.keyAt(index));
    if (outcome === 'fail') {
      object.check.failedUpdate({ begin: index, f, value: history.valueAt(index) });
      return undefined;
    }
    const operation = f === 'read' ? this.#readAt(index) : this.#updateAt(index, f);
    this.#open.set(operation.process, operation);
    if (operation.replica !== undefined) this.replicas.add(operation.replica);
    if (!isUpdate(operation)) {
      const inputError = object.check.beginRead(operation);
      if (inputError !== undefined) {
        this.malformedRead ??= malformed({ index, f }, inputError);
        this.#open.delete(operation.process);
      }
      return undefined;
    }
    this.counts.updates++;
    object.convergence.updated(index, operation.beginNs);
    return object.check.beginUpdate(operation);
  }

  #end(index: number): void {
    const { history } = this.#options;
    const process = history.processAt(index) as number;
    const operation = this.#open.get(process);
    if (operation === undefined) return;
    this.#open.delete(process);
    const { check: checker, convergence, seen } = this.#object(history.keyAt(operation.begin));
    if (!isUpdate(operation)) {
      this.counts.reads++;
      checker.endRead(operation);
      convergence.read(operation);
      seen.read(operation);
      return;
    }
    convergence.updated(index, history.timeNsAt(index));
    if (!operation.isOk) return;
    this.counts.acknowledged++;
    checker.endUpdate(operation);
  }

  #updateAt(begin: number, f: string): Update {
    const { history } = this.#options;
    const completion = history.pairOf(begin);
    const isOk = history.outcomeOf(begin) === 'ok';
    return {
      begin,
      end: isOk ? completion : Number.POSITIVE_INFINITY,
      beginNs: history.timeNsAt(begin),
      endNs: isOk ? history.timeNsAt(completion) : Number.POSITIVE_INFINITY,
      process: history.processAt(begin) as number,
      replica: isOk ? parseReplica(history.valueAt(completion)) : undefined,
      f,
      isOk,
      value: history.valueAt(begin) ?? null,
    };
  }

  #readAt(begin: number): Read {
    const { history } = this.#options;
    const end = history.pairOf(begin);
    return {
      begin,
      end,
      beginNs: history.timeNsAt(begin),
      endNs: history.timeNsAt(end),
      process: history.processAt(begin) as number,
      ...parseReplicaRead(history.valueAt(end)),
    };
  }

  #object(key: Key | undefined): CheckedObject {
    let object = this.objects.get(key);
    if (object === undefined) {
      const { history, findings, types } = this.#options;
      const context = { settling: this.#settling, findings, explainer: new Explainer(history, key) };
      const checker = checkerOf(types.get(key)!, context);
      const textOf = (value: unknown) => checker.textOf(value);
      const convergence = new Convergence({ key, healedNs: this.#healing.lastNs, textOf });
      object = { check: checker, convergence, seen: new SeenValues(context, textOf) };
      this.objects.set(key, object);
    }
    return object;
  }
}

function checkerOf(type: CrdtType, context: ObjectContext): ObjectChecker {
  switch (type) {
    case 'g-counter':
    case 'pn-counter':
      return new CounterChecker(context);
    case 'g-set':
    case 'or-set':
      return new SetChecker(context);
    default:
      return new RegisterChecker(context, type === 'mv-register');
  }
}

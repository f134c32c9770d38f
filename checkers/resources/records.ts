/**
 * Partitions the operations of a resource by the server's id. The key of an operation would not do, because a
 * server that reuses ids applies a late request to the id's next owner.
 */
import type { Key } from '../../src/index.ts';
import { partitionPoint } from '../lib/partition-point.ts';
import { NEVER } from '../linearizable/index.ts';
import {
  type Access,
  byInvocation,
  type KeyedAccess,
  type List,
  type Operations,
  provesAbsence,
} from './operations.ts';
import { withoutRepeats } from './shortcuts.ts';

/** A create with its retries, which together may take effect once. */
export interface Creation {
  readonly first: KeyedAccess;
  /** For each id that the create certainly got: the acknowledgement, or an observation of its marks. */
  readonly proofs: { readonly id: string; access: Access }[];
}

export interface RecordHistory {
  readonly id: string;
  readonly owners: Creation[];
  /** Without the creates and the lists, which `Records.accesses` adds. */
  readonly direct: Access[];
  /** Pairs of the position of a list and the position in that list. Lists are most of a long history. */
  readonly listings: number[];
}

export class Records {
  readonly byId = new Map<string, RecordHistory>();
  readonly creations = new Map<Key, Creation>();
  /** The indeterminate creates whose id nothing reveals. */
  readonly unresolved: readonly Access[];
  readonly finalList: List | undefined;
  readonly operations: Operations;
  readonly #byKey = new Map<Key, RecordHistory[]>();
  /** For each list, the last completion among it and the lists before it. */
  readonly #listsEnd: number[] = [];
  /** The keys of the rejected creates, by their marks in contested fields. */
  readonly #rejectedKeys = new Map<unknown, Key[]>();
  #byMark: Map<unknown, Creation[]> | undefined;

  constructor(operations: Operations) {
    const { accesses, lists } = operations;
    this.operations = operations;
    this.finalList = lists.findLast(({ isFinal }) => isFinal);
    for (const { kind, key, fields } of operations.rejected)
      for (const field of kind === 'create' ? operations.contestedFields : [])
        this.#rejectedKeys.set(fields![field], [...(this.#rejectedKeys.get(fields![field]) ?? []), key]);
    for (const access of accesses) if (access.kind === 'create') this.#addCreate(access);
    for (const access of accesses) {
      if (access.kind === 'create' || access.id === undefined) continue;
      const record = this.#link(access.key, access.id);
      record.direct.push(access);
      if (access.kind === 'read') this.#resolve(record, access.fields, access);
    }
    lists.forEach((list, at) => {
      this.#listsEnd.push(Math.max(list.end, this.#listsEnd.at(-1) ?? 0));
      list.records.forEach(({ id, fields }, position) => {
        const record = this.#record(id);
        record.listings.push(at, position);
        this.#resolve(record, fields, list);
      });
    });
    for (const access of accesses) {
      if (access.kind === 'create' || access.id !== undefined) continue;
      const records = this.addressedBy(access.key);
      // A miss proves nothing if it may have been sent to either of two ids.
      if (access.end === NEVER || records.length === 1) for (const { direct } of records) direct.push(access);
    }
    this.unresolved = [...this.creations.values()]
      .filter(({ proofs }) => proofs.length === 0)
      .map(({ first }) => first);
  }

  addressedBy(key: Key): readonly RecordHistory[] {
    return this.#byKey.get(key) ?? [];
  }

  /** The create that tells which record an operation was sent to, if its own completion names no id. */
  addressOf(access: Access | KeyedAccess): Access | undefined {
    return 'key' in access && access.id === undefined ? this.creations.get(access.key)?.first : undefined;
  }

  /** Everything that happened to a record, in the order of invocation. */
  accesses({ id, owners, direct, listings }: RecordHistory): Access[] {
    const all = owners.map(({ first, proofs }): Access => {
      const { access } = proofs.find((proof) => proof.id === id)!;
      return access === first ? first : { ...first, end: access.kind === 'create' ? access.end : NEVER };
    });
    for (const access of direct) all.push(access);
    for (let i = 0; i < listings.length; i += 2) {
      const list = this.operations.lists[listings[i]!]!;
      all.push(this.#listed(list, list.records[listings[i + 1]!]!.fields));
    }
    all.sort(byInvocation);
    const absences = this.#absences(all, listings);
    return withoutRepeats(absences.length === 0 ? all : all.concat(absences).sort(byInvocation));
  }

  /**
   * The complete lists that lack a record. Of those between two consecutive accesses, one says as much as
   * all. Skipping the others keeps the work from growing with the product of lists and deleted records.
   */
  #absences(accesses: readonly Access[], listings: readonly number[]): Access[] {
    const { lists } = this.operations;
    const absences: Access[] = [];
    let [next, listing, busyUntil] = [0, 0, -1];
    for (let at = this.#firstListPast(accesses[0]!.op); at < lists.length; at++) {
      const list = lists[at]!;
      while (listing < listings.length && listings[listing]! < at) listing += 2;
      if (listings[listing] === at || !provesAbsence(list, this.operations) || list === this.finalList)
        continue;
      absences.push(this.#listed(list, null));
      for (; next < accesses.length && accesses[next]!.op < list.op; next++)
        if (accesses[next]!.end !== NEVER) busyUntil = Math.max(busyUntil, accesses[next]!.end);
      if (busyUntil < list.op) at = Math.max(at, this.#firstListPast(accesses[next]?.op ?? NEVER) - 1);
    }
    const { finalList } = this;
    if (
      finalList &&
      provesAbsence(finalList, this.operations) &&
      !accesses.some(({ op }) => op === finalList.op)
    )
      absences.push(this.#listed(finalList, null));
    return absences;
  }

  /** The position of the first list that completed after this history index. */
  #firstListPast(index: number): number {
    return partitionPoint(this.#listsEnd, (end) => end < index);
  }

  #listed(list: List, fields: Access['fields']): Access {
    return { kind: 'list', op: list.op, end: list.end, fields, isFinal: list === this.finalList };
  }

  #record(id: string): RecordHistory {
    let record = this.byId.get(id);
    if (record === undefined) {
      record = { id, owners: [], direct: [], listings: [] };
      this.byId.set(id, record);
    }
    return record;
  }

  #link(key: Key, id: string): RecordHistory {
    const records = this.#byKey.get(key);
    if (records?.[0]?.id === id) return records[0];
    const record = this.#record(id);
    if (records === undefined) this.#byKey.set(key, [record]);
    else if (!records.includes(record)) records.push(record);
    return record;
  }

  #addCreate(access: KeyedAccess): void {
    const creation = this.creations.get(access.key) ?? { first: access, proofs: [] };
    this.creations.set(access.key, creation);
    if (access.end === NEVER) return;
    const proof = creation.proofs.find(({ id }) => id === access.id);
    if (proof === undefined) this.#own(creation, access.id!, access);
    else if (access.end < proof.access.end) proof.access = access;
  }

  #own(creation: Creation, id: string, access: Access): void {
    creation.proofs.push({ id, access });
    this.#link(creation.first.key, id).owners.push(creation);
  }

  /** A mark that only one create wrote reveals the id of that create. */
  #resolve(record: RecordHistory, fields: Access['fields'], source: Access | List): void {
    const known = record.owners[0]?.first.fields;
    for (const field in fields) {
      const mark = fields[field];
      if (known?.[field] === mark) continue;
      const writers = this.#creationsWith(mark)?.filter(({ first }) => first.fields![field] === mark);
      if (writers?.length !== 1) continue;
      const creation = writers[0]!;
      if (record.owners.includes(creation) || source.end < creation.first.op) continue;
      // Neither a response with another record's values nor a rejected rival's record is a second copy.
      if (creation.proofs.length > 0 && isTaken(record)) continue;
      const rivals = this.operations.contestedFields.has(field) ? this.#rejectedKeys.get(mark) : [];
      if (rivals?.some((key) => key !== creation.first.key)) continue;
      this.#own(creation, record.id, 'kind' in source ? source : this.#listed(source, fields));
    }
  }

  #creationsWith(mark: unknown): readonly Creation[] | undefined {
    if (this.#byMark === undefined) {
      this.#byMark = new Map();
      for (const creation of this.creations.values())
        for (const written of Object.values(creation.first.fields!)) {
          const others = this.#byMark.get(written);
          if (others === undefined) this.#byMark.set(written, [creation]);
          else if (others.at(-1) !== creation) others.push(creation);
        }
    }
    return this.#byMark.get(mark);
  }
}

function isTaken({ owners, direct }: RecordHistory): boolean {
  return owners.length > 0 && !direct.some(({ kind }) => kind === 'delete');
}

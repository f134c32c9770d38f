/** What a run knows about the records that it created in one resource, and so which ids it may write to. */
import type { Mark, ReadFields, WrittenFields } from '../../core/resources.ts';
import type { RecordId } from './resource.ts';

export interface OwnRecord {
  readonly key: number;
  readonly createdFields: WrittenFields;
  /** The marks of all writes that were sent to the record. */
  readonly marks: Set<Mark>;
  createsSent: number;
  /** A create has ended without an id, so only a list can show the id. */
  isIndeterminate: boolean;
  id?: RecordId;
  /** The latest response about the id showed a mark of this record. */
  isConfirmed: boolean;
  /** A delete was acknowledged, so the server may give the id to anyone's record. */
  isDeleted: boolean;
  lastRead?: { readonly version: unknown; readonly fields: ReadFields };
}

export class OwnRecords {
  readonly #byKey = new Map<number, OwnRecord>();
  readonly #byId = new Map<string, OwnRecord>();
  /** A mark that several records were sent, as for a contested unique value, maps to null. */
  readonly #byMark = new Map<Mark, OwnRecord | null>();
  readonly #trustsIds: boolean;

  /** Unless `trustsIds` is set, the path of the id may be wrong, so only a read of an id confirms that id. */
  constructor(trustsIds: boolean) {
    this.#trustsIds = trustsIds;
  }

  /** Registers a create before it is sent, because a list may show the record before the response arrives. */
  beginCreate(key: number, createdFields: WrittenFields): OwnRecord {
    const record = this.#byKey.get(key) ?? {
      key,
      createdFields,
      marks: new Set(),
      createsSent: 0,
      isIndeterminate: false,
      isConfirmed: false,
      isDeleted: false,
    };
    this.#byKey.set(key, record);
    record.createsSent++;
    this.addMarks(record, createdFields);
    return record;
  }

  addMarks(record: OwnRecord, fields: WrittenFields): void {
    for (const mark of Object.values(fields)) {
      if (!record.marks.has(mark)) this.#byMark.set(mark, this.#byMark.has(mark) ? null : record);
      record.marks.add(mark);
    }
  }

  /** A record keeps its first id, even if a retry of its create returns another. */
  assignId(record: OwnRecord, id: RecordId, shown: ReadFields): void {
    if (record.id !== undefined) return;
    record.id = id;
    record.isConfirmed = this.#trustsIds && showsRecord(shown, record);
    this.#byId.set(String(id), record);
  }

  /** Returns undefined if the record has no known id, or if a later record has got the same id. */
  addressable(key: number): OwnRecord | undefined {
    const record = this.#byKey.get(key);
    return record?.id !== undefined && this.holderOf(record.id) === record ? record : undefined;
  }

  holderOf(id: RecordId): OwnRecord | undefined {
    return this.#byId.get(String(id));
  }

  hasOwnMark(fields: ReadFields): boolean {
    return marksAmong(fields).some((mark) => this.#byMark.has(mark));
  }

  /** Learns from an item of a list, and returns whether that item is a record of the run. */
  noteListed(id: RecordId, fields: ReadFields): boolean {
    const holder = this.holderOf(id);
    if (Object.keys(fields).length === 0) return holder !== undefined;
    if (holder !== undefined) {
      if (this.#trustsIds) holder.isConfirmed = showsRecord(fields, holder);
      // The checker must also see a record that has lost its marks.
      return !holder.isDeleted || this.hasOwnMark(fields);
    }
    const writers = marksAmong(fields).map((mark) => this.#byMark.get(mark));
    const creator = writers.find((record) => record?.isIndeterminate);
    if (creator) this.assignId(creator, id, fields);
    return this.hasOwnMark(fields);
  }
}

export function showsRecord(fields: ReadFields, record: OwnRecord): boolean {
  return marksAmong(fields).some((mark) => record.marks.has(mark));
}

function marksAmong(fields: ReadFields): Mark[] {
  return Object.values(fields).filter((value) => typeof value === 'number');
}

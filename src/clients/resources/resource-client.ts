/**
 * Performs the workload's operations on one resource, for all processes of a run. An update or a delete goes
 * only to an id under which the server has shown the marks of that record.
 */
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { CreateValue, ListedRecord, ListValue, ReadFields, UpdateValue } from '../../core/resources.ts';
import { mayActTwice, withProvenOutcome } from '../http/indefinite-statuses.ts';
import type { Attempt, Link } from '../link.ts';
import { sleep } from '../timers.ts';
import type { ResourceOperation } from './descriptions.ts';
import { withoutForeignMiss } from './not-found-shapes.ts';
import { type OwnRecord, OwnRecords, showsRecord } from './own-records.ts';
import {
  notSent,
  type RecordId,
  type Resource,
  type ResourceArguments,
  type ResourceAttempt,
} from './resource.ts';

type Send = (operation: ResourceOperation, given?: ResourceArguments) => Promise<ResourceAttempt>;

/** One reading of all pages of a list. */
interface Pass {
  readonly attempt: Attempt;
  /** The records of the run. They are absent if the list failed. */
  readonly records?: readonly ListedRecord[];
  readonly possibleLimit?: number;
}

const FINAL_PASSES_MAX = 5;
/** A list that may lag must stay the same for this long before it is final. */
const SETTLE_MS = 1000;
/** The statuses with which servers reject a unique value that is taken. */
const TAKEN_STATUSES: readonly unknown[] = [400, 409, 422];
const MISSING_ERRORS: readonly unknown[] = ['key-does-not-exist', 'ambiguous-not-found', 'foreign-response'];

export class ResourceClient {
  readonly #resource: Resource;
  readonly #timeoutMs: number;
  readonly #records: OwnRecords;

  constructor(resource: Resource, timeoutMs: number, isChecked: boolean) {
    this.#records = new OwnRecords(isChecked || !resource.description.read);
    this.#resource = resource;
    this.#timeoutMs = timeoutMs;
  }

  /** The value of the completion is that of the invocation, with what the operation found out. */
  async perform(link: Link, op: Invocation, signal: AbortSignal | undefined): Promise<Attempt> {
    const send: Send = async (operation, given = {}) => {
      const limits = { signal, timeoutMs: this.#timeoutMs, isRenewed: operation === 'list' };
      const attempt = await this.#resource.send(link, operation, given, limits);
      return withProvenOutcome(withoutForeignMiss(attempt, this.#resource.description.notFoundShapes));
    };
    const attempt = await this.#dispatch(send, op);
    return withValue(attempt, { ...(op.value as object), ...(attempt.completion.value as object) });
  }

  async #dispatch(send: Send, { f, key, value }: Invocation): Promise<Attempt> {
    if (f === 'list') return this.#list(send, value as ListValue);
    if (f === 'create') return this.#create(send, Number(key), value as CreateValue);
    const record = this.#records.addressable(Number(key));
    if (record === undefined) return notSent('the client knows no id of the record');
    if (f === 'read') return this.#read(send, record);
    if (!record.isConfirmed && !record.isDeleted) {
      const look = await (this.#resource.description.read ? this.#read(send, record) : this.#list(send, {}));
      if (!record.isConfirmed)
        return { ...notSent('the server did not show the record under its id'), exchanges: look.exchanges };
    }
    if (record.isDeleted) return notSent('the record was deleted, so another record may have its id');
    const attempt = await (f === 'delete'
      ? this.#delete(send, record)
      : this.#update(send, record, value as UpdateValue));
    if (MISSING_ERRORS.includes(attempt.completion.error)) record.isConfirmed = false;
    return attempt;
  }

  async #create(send: Send, key: number, { fields, contested }: CreateValue): Promise<Attempt> {
    const record = this.#records.beginCreate(key, fields);
    const attempt = await send('create', { key, fields });
    let completion = this.#createOutcome(attempt, record, contested);
    // The server may reject one of two requests with the same idempotency key because it executes the other.
    if (completion.type === 'fail' && record.createsSent > 1 && attempt.exchanges.at(-1)?.response)
      completion = { ...completion, type: 'info' };
    if (completion.type === 'info') record.isIndeterminate = true;
    return { ...attempt, completion };
  }

  #createOutcome(attempt: ResourceAttempt, record: OwnRecord, contested: string | undefined): Completion {
    const { completion, id, unexpected } = attempt;
    const taken: Completion = { type: 'fail', error: 'precondition-failed' };
    if (completion.type !== 'ok') {
      const isRejected = completion.type === 'fail' && TAKEN_STATUSES.includes(unexpected?.status);
      return contested !== undefined && isRejected ? taken : completion;
    }
    if (id === undefined) return unexpectedResponse('the response to the create has no usable id');
    const shown = this.#resource.fieldsOf(attempt.record);
    if (Object.keys(shown).length > 0 && !this.#records.hasOwnMark(shown))
      return unexpectedResponse('the create returned a record that the run did not create');
    if (contested !== undefined && this.#isRival(id, shown, record, contested)) return taken;
    this.#records.assignId(record, id, shown);
    return { type: 'ok', value: { id: String(id) } };
  }

  /** Some servers respond to a taken unique value with the record that holds the value. */
  #isRival(id: RecordId, shown: ReadFields, record: OwnRecord, contested: string): boolean {
    const { [contested]: mark, ...others } = shown;
    const wanted = record.createdFields[contested];
    if (Object.keys(others).length > 0)
      return (
        mark === wanted && Object.keys(others).every((path) => others[path] !== record.createdFields[path])
      );
    const holder = this.#records.holderOf(id) ?? record;
    return holder !== record && !holder.isDeleted && holder.createdFields[contested] === wanted;
  }

  async #read(send: Send, record: OwnRecord): Promise<Attempt> {
    const attempt = await send('read', argumentsFor(record));
    const id = String(record.id);
    if (attempt.completion.type !== 'ok') return withValue(attempt, { id });
    const shown = this.#resource.fieldsOf(attempt.record);
    record.isConfirmed = showsRecord(shown, record);
    if (attempt.record === null) return withValue(attempt, { id, fields: null });
    if (attempt.id === undefined && Object.keys(shown).length === 0)
      return {
        ...attempt,
        completion: unexpectedResponse('the response has neither an id nor a marked field'),
      };
    // Someone else's record may have got the id of a deleted one.
    if (record.isDeleted && !this.#records.hasOwnMark(shown)) return withValue(attempt, { id, fields: null });
    if (record.isConfirmed && attempt.version !== undefined)
      record.lastRead = { version: attempt.version, fields: shown };
    // A field that has vanished from a record has lost its write.
    const paths = this.#resource.description.fields!;
    const fields = Object.fromEntries(paths.map((path) => [path, shown[path] ?? 'null']));
    return withValue(attempt, { id, fields });
  }

  async #update(send: Send, record: OwnRecord, { fields, isConditional }: UpdateValue): Promise<Attempt> {
    const given = { ...argumentsFor(record), fields };
    const id = String(record.id);
    this.#records.addMarks(record, fields);
    // A server that requires a version has only the conditional update.
    if (!isConditional && this.#resource.description.update) {
      const mayRepeat = this.#resource.steps('update').some(mayActTwice);
      return withValue(await send('update', given), { id, ...(mayRepeat && { mayRepeat }) });
    }
    const { lastRead } = record;
    if (lastRead === undefined) return notSent('the client knows no version of the record');
    const attempt = await send('conditionalUpdate', { ...given, version: lastRead.version });
    const ifMatch = { version: String(lastRead.version), fields: lastRead.fields };
    return withValue(attempt, { id, isConditional: true, ifMatch });
  }

  async #delete(send: Send, record: OwnRecord): Promise<Attempt> {
    const attempt = await send('delete', argumentsFor(record));
    if (attempt.completion.type === 'ok') record.isDeleted = true;
    if (attempt.completion.type === 'info') record.isConfirmed = false;
    return withValue(attempt, { id: String(record.id) });
  }

  async #list(send: Send, { isFinal }: Pick<ListValue, 'isFinal'>): Promise<Attempt> {
    const mustSettle = isFinal && [this.#resource.description.accept].flat().includes('lagging-lists');
    let previous: string | undefined;
    for (let passes = 1; ; passes++) {
      const { attempt, records, possibleLimit } = await this.#pass(send);
      // Under load, a delete can remove the last page after the previous page has announced it.
      if (attempt.unexpected?.isPageGone && !isFinal)
        return { ...attempt, completion: { type: 'fail', error: 'txn-conflict' } };
      if (records === undefined) return attempt;
      // Even an empty second page can hide a record, which a delete has moved to the first page meanwhile.
      const isOnePage = attempt.exchanges.length <= this.#resource.steps('list').length;
      const content = isFinal ? String(records.map((each) => JSON.stringify(each)).sort()) : '';
      const isStable = (isOnePage && !mustSettle) || content === previous;
      if (isStable || !isFinal || passes === FINAL_PASSES_MAX)
        return withValue(attempt, { records, isComplete: isStable, ...(possibleLimit && { possibleLimit }) });
      previous = content;
      if (mustSettle) await sleep(SETTLE_MS);
    }
  }

  async #pass(send: Send): Promise<Pass> {
    const attempt = await send('list');
    if (attempt.completion.type !== 'ok') return { attempt };
    const failed = (message: string): Pass => ({
      attempt: { ...attempt, completion: unexpectedResponse(message) },
    });
    if (attempt.records === undefined) return failed('the response has no list');
    const records: ListedRecord[] = [];
    for (const item of attempt.records) {
      const id = this.#resource.idOf(item);
      const fields = this.#resource.fieldsOf(item);
      if (id === undefined) {
        const isForeign = Object.keys(fields).length > 0 && !this.#records.hasOwnMark(fields);
        if (!isForeign) return failed('a record in the list has no usable id');
      } else if (this.#records.noteListed(id, fields)) records.push({ id: String(id), fields });
    }
    // The server's limit also counts the records of others, and those that count as deleted.
    const { length } = attempt.completion.value as readonly unknown[];
    const { listLimit = Infinity } = this.#resource.description;
    return length < listLimit ? { attempt, records } : { attempt, records, possibleLimit: length };
  }
}

function argumentsFor({ key, id, createdFields }: OwnRecord): ResourceArguments {
  return { key, id, createdFields };
}

function withValue(attempt: Attempt, value: object): Attempt {
  return { ...attempt, completion: { ...attempt.completion, value } };
}

function unexpectedResponse(message: string): Completion {
  return { type: 'info', error: 'client-error', message };
}

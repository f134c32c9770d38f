/** Sends the operations of one explicit description, and interprets the responses. It keeps no records. */
import { messageOf } from '../../core/errors.ts';
import type { Completion } from '../../core/history/op.ts';
import type { ReadFields, WrittenFields } from '../../core/resources.ts';
import type { ClientDescription } from '../../target/client-description.ts';
import type { ResourceDescription, ViewedOperation } from '../../target/resource-description.ts';
import type { ServerNode } from '../../target/server-target.ts';
import type { ResultKind } from '../contracts.ts';
import { ExactNumber } from '../exact-number.ts';
import { type Attempt, type Limits, type Link, type LinkSession, unsent } from '../link.ts';
import type { Step } from '../protocol.ts';
import { single } from '../result.ts';
import type { Section } from '../sections.ts';
import { fillData, isObject, placeholdersIn } from '../template.ts';
import { operationSteps, type ResourceOperation } from './descriptions.ts';
import type { Marks } from './marks.ts';
import { enclosingList, fieldAt, pathsIn, withField } from './paths.ts';

/** An id keeps its JSON type, because a request may have it in its body. */
export type RecordId = string | number | ExactNumber;

type Values = Readonly<Record<string, unknown>>;

/** What resources need from the session that they are part of. */
export interface OuterSession extends Pick<LinkSession, 'variables'> {
  readonly mapping: { readonly description: ClientDescription; readonly sections: readonly Section[] };
  readonly nodes: readonly ServerNode[];
  shown(text: string): string;
  logIn(section: Section, node: ServerNode): Promise<Attempt>;
}

/** What the resources of one session share. */
export interface ResourceContext {
  readonly session: OuterSession;
  readonly section: Section;
  readonly marks: Marks;
  /** The values of placeholders such as `posts.id`. */
  readonly parentValues: Values;
}

export interface ResourceArguments {
  /** The number of the record, from which `{key}` and the idempotency key derive. */
  readonly key?: number | undefined;
  readonly id?: RecordId | undefined;
  readonly fields?: WrittenFields | undefined;
  /** The marks of the create, which `{record}` keeps in the fields that an update does not write. */
  readonly createdFields?: WrittenFields | undefined;
  readonly version?: unknown;
}

export interface ResourceAttempt extends Attempt {
  /** What a create or a read returned. It is null if the record is missing or counts as deleted. */
  readonly record?: unknown;
  readonly id?: RecordId | undefined;
  readonly version?: unknown;
  /** The records on all pages of a list, except those that count as deleted. */
  readonly records?: readonly unknown[];
}

const STATUS_ERRORS: Readonly<Record<number, string>> = {
  409: 'txn-conflict',
  412: 'precondition-failed',
  429: 'rate-limited',
};
/** A proxy sends these statuses when it stops waiting, so the request may still take effect. */
const TIMEOUT_STATUSES: readonly number[] = [408, 499];

export function notSent(message: string): Attempt {
  return unsent({ type: 'fail', error: 'not-sent', message });
}

export class Resource {
  readonly name: string;
  readonly description: ResourceDescription<Step>;
  readonly #context: ResourceContext;

  constructor(context: ResourceContext, name: string, description: ResourceDescription<Step>) {
    this.#context = context;
    this.name = name;
    this.description = description;
  }

  steps(operation: ResourceOperation): Step[] {
    const steps = operationSteps(this.#context.section.protocol, this.description, operation);
    const { idempotencyKey } = this.description;
    if (operation !== 'create' || idempotencyKey === undefined) return steps;
    const write = steps.find(({ request = '' }) => !/^\s*(GET|HEAD)\s/.test(request));
    return steps.map((step) =>
      step === write ? { ...step, headers: { [idempotencyKey]: '{key.uuid}', ...step.headers } } : step,
    );
  }

  /** Never rejects. The caller must know that the id of an update or a delete is that of its own record. */
  async send(
    link: Link,
    operation: ResourceOperation,
    given: ResourceArguments,
    limits: Limits,
  ): Promise<ResourceAttempt> {
    const steps = this.steps(operation);
    if (steps.length === 0) return unsent({ type: 'fail', error: 'not-supported' });
    if (operation !== 'create' && operation !== 'list' && this.#usableId(given.id) === undefined)
      return notSent('the record has no usable id');
    let values: Values;
    try {
      values = this.#values(given, link.node);
    } catch (error) {
      return unsent({ type: 'info', error: 'client-error', message: messageOf(error) });
    }
    const call = { steps, values, result: resultKind(operation, steps) };
    const attempt = await link.call(this.#context.section, [call], limits, ([completion]) => completion!);
    const { type, value } = attempt.completion;
    if (operation === 'read') return this.#withReadRecord(attempt);
    if (operation === 'list') {
      if (type !== 'ok' || !Array.isArray(value)) return attempt;
      return {
        ...attempt,
        records: value
          .filter((record) => !this.#isDeleted(record))
          .map((record) => this.viewed('list', record)),
      };
    }
    if (type !== 'ok') return { ...attempt, completion: rejection(attempt, steps) ?? attempt.completion };
    return operation === 'create' ? this.#withCreatedRecord(attempt, steps, values) : attempt;
  }

  /** The record of an operation, with each field at its own path, and without those that it does not show. */
  viewed(operation: ViewedOperation, record: unknown): unknown {
    let viewed = record;
    for (const [field, place] of isObject(record)
      ? Object.entries(this.description.views?.[operation] ?? {})
      : [])
      viewed = withField(viewed, field, place === false ? undefined : fieldAt(record, place));
    return viewed;
  }

  /** Returns undefined if the record has no id that is safe to send. */
  idOf(record: unknown): RecordId | undefined {
    const id = fieldAt(record, this.description.id ?? 'id');
    // Only in a path does a link stand for its last segment. SQL and GraphQL need an id as it is.
    const isLink = typeof id === 'string' && this.#isLink(id) && this.#hasRestPaths();
    return this.#usableId(isLink ? lastSegment(id) : id);
  }

  /** The result leaves out the fields that the record lacks. */
  fieldsOf(record: unknown): ReadFields {
    const { example, fields = [] } = this.description;
    const { marks, session } = this.#context;
    const entries = fields.flatMap((path) => {
      const value = fieldAt(record, path);
      if (value === undefined) return [];
      return [[path, marks.markIn(fieldAt(example, path), value) ?? session.shown(JSON.stringify(value))]];
    });
    return Object.fromEntries(entries);
  }

  /** The example with the marks in its fields. Throws if one of its placeholders has no value. */
  body(fields: WrittenFields, key = 0, node: ServerNode = this.#context.session.nodes[0]!): unknown {
    const { marks, session, parentValues } = this.#context;
    const { example } = this.description;
    const keys = marks.keyValues(key);
    // A retry and an update of the whole record must repeat the `{uuid}` of the create.
    const variables = session.variables(node, { ...parentValues, ...keys });
    let record = fillData(example, (name) => (name === 'uuid' ? keys['key.uuid'] : variables(name)));
    for (const [path, mark] of Object.entries(fields))
      record = withField(record, path, marks.valueFor(fieldAt(example, path), mark));
    return record;
  }

  #values({ key = 0, id, fields = {}, createdFields, version }: ResourceArguments, node: ServerNode): Values {
    const { marks, parentValues } = this.#context;
    const record = this.body({ ...createdFields, ...fields }, key, node);
    const changes = Object.keys(fields)
      .map((path) => enclosingList(record, path) ?? path)
      .reduce<unknown>((partial, path) => withField(partial, path, fieldAt(record, path)), {});
    const values: Record<string, unknown> = { ...parentValues, ...marks.keyValues(key), record, changes };
    for (const path of pathsIn(record)) values[`changes.${path}`] = fieldAt(changes, path) ?? null;
    return { ...values, id, version };
  }

  #withReadRecord(attempt: Attempt): ResourceAttempt {
    const { type, value = null, error } = attempt.completion;
    if (type !== 'ok' && error !== 'key-does-not-exist') return attempt;
    const record = value === null || this.#isDeleted(value) ? null : this.viewed('read', value);
    const version = attempt.saved.get('version');
    return { ...attempt, completion: { type: 'ok', value }, record, id: this.idOf(record), version };
  }

  #withCreatedRecord(attempt: Attempt, steps: readonly Step[], values: Values): ResourceAttempt {
    // The last response of a create that polls describes the task, which has an id of its own.
    const body = steps.at(-1)!.until === undefined ? attempt.exchanges.at(-1)?.response?.body : undefined;
    const { value: returned = single(body) ?? undefined } = attempt.completion;
    const record = this.viewed('create', returned);
    const source = steps.findLast(({ save }) => save?.id !== undefined)?.save?.id;
    if (source !== undefined) {
      const saved = attempt.saved.get('id');
      const isLocation = typeof source === 'string' && /^header:\s*(content-)?location$/i.test(source);
      return { ...attempt, record, id: this.#usableId(isLocation ? lastSegment(saved) : saved) };
    }
    const chosen = placeholdersIn(steps.map(({ request, sql }) => request ?? sql)).find(
      ({ name }) => name.split('.')[0] === 'key',
    );
    const id = this.idOf(record) ?? this.idOf(values.record) ?? this.#usableId(chosen && values[chosen.name]);
    return { ...attempt, record, id };
  }

  /** A link may also be relative, such as `notes/7` for a record that was posted to `/v1/notes`. */
  #isLink(id: string): boolean {
    if (/^(https?:\/)?\//.test(id)) return true;
    const collection = id.split('/').at(-2);
    return (
      Boolean(collection) &&
      this.steps('create').some(({ request }) => String(request).endsWith(`/${collection}`))
    );
  }

  #hasRestPaths(): boolean {
    return this.steps('create').every(({ sql, graphql }) => (sql ?? graphql) === undefined);
  }

  #isDeleted(record: unknown): boolean {
    return this.description.deleted !== undefined && hasFields(record, this.description.deleted);
  }

  /** A server or a proxy may decode and normalize a path, so escaping an id does not make it safe there. */
  #usableId(id: unknown): RecordId | undefined {
    if (typeof id === 'number' || id instanceof ExactNumber) return id;
    if (typeof id !== 'string' || /^[\s.*]*$/.test(id)) return undefined;
    return /[/\\?#;]/.test(id) && this.#hasRestPaths() ? undefined : id;
  }
}

/** A create may respond without a body, so it must return a record only if a step says where that is. */
function resultKind(operation: ResourceOperation, steps: readonly Step[]): ResultKind | undefined {
  if (operation === 'list') return 'records';
  const isDeclared = operation === 'create' && steps.some(({ result }) => result !== undefined);
  return operation === 'read' || isDeclared ? 'record' : undefined;
}

/** A status of 4xx rejects a write, unless an earlier request of that write may have taken effect. */
function rejection({ completion, unexpected }: Attempt, steps: readonly Step[]): Completion | undefined {
  const status = unexpected?.status ?? 0;
  const isOneRequest = steps.length === 1 && steps[0]!.until === undefined;
  if (!isOneRequest || status < 400 || status >= 500 || TIMEOUT_STATUSES.includes(status)) return undefined;
  return { ...completion, type: 'fail', error: STATUS_ERRORS[status] ?? 'request-aborted' };
}

function lastSegment(location: unknown): string | undefined {
  if (typeof location !== 'string') return undefined;
  try {
    return decodeURIComponent(new URL(location, 'http://host').pathname.split('/').findLast(Boolean) ?? '');
  } catch {
    return undefined;
  }
}

function hasFields(record: unknown, pattern: Values): boolean {
  return Object.entries(pattern).every(([path, expected]) => {
    const actual = fieldAt(record, path);
    if (isObject(expected)) return hasFields(actual, expected);
    if (expected === '*') return actual !== undefined && actual !== null;
    // MySQL and SQLite return a boolean as a number.
    if (typeof expected === 'boolean' && actual === Number(expected)) return true;
    return !isObject(actual) && String(actual) === String(expected);
  });
}

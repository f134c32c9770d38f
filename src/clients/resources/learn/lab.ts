/** The state of the experiments on one resource: its description so far, and the created records. */
import type { WrittenFields } from '../../../core/resources.ts';
import type { Misfit } from '../../../target/described-client.ts';
import type { ResourceDescription } from '../../../target/resource-description.ts';
import type { Attempt, Limits, Link } from '../../link.ts';
import { isRejected, misfitOf } from '../../misfit.ts';
import type { Response, Step } from '../../protocol.ts';
import { PROTOCOLS } from '../../protocols.ts';
import type { Session } from '../../session.ts';
import { placeholdersIn } from '../../template.ts';
import { nowMs, sleep } from '../../timers.ts';
import type { ResourceOperation } from '../descriptions.ts';
import { fieldAt } from '../paths.ts';
import type { RecordId, Resource, ResourceArguments, ResourceAttempt } from '../resource.ts';
import type { ResourceSession } from '../resource-session.ts';
import type { CreateGuard } from './create-guard.ts';
import { leavesIn } from './json-search.ts';
import { SeenAnomalies } from './seen-anomalies.ts';

export type Description = ResourceDescription<Step>;
export type Facts = Partial<Description>;

/** A record that an experiment has created. */
export interface Specimen {
  readonly key: number;
  readonly sent: unknown;
  readonly creation: ResourceAttempt;
  /** The marks that the record should have now. */
  fields: WrittenFields;
  id: RecordId | undefined;
}

/** A request of an experiment, with its result. */
export interface Sent {
  readonly action: ResourceOperation;
  readonly values: ResourceArguments;
  readonly attempt: ResourceAttempt;
  /** The request was a guess, so its path may not exist. */
  readonly isCandidate: boolean;
}

/** Ends the experiments on one resource. */
export class DoesNotFit extends Error {
  readonly misfit: Misfit;

  constructor(misfit: Misfit) {
    super(misfit.problem);
    this.misfit = misfit;
  }
}

/** How long a system may be unavailable, as while it elects its first leader. */
const WARM_UP_MS = 20_000;
const REQUEST_TIMEOUT_MS = 15_000;
const CREATE_TRIES = 3;
const RETRY_MS = 250;
/** The pauses between the reads that wait for a write to show. */
const PAUSES_MS = [50, 250, 900, 2000];
const SHORT_PAUSES_MS = [50, 250];
const BUSY_STATUSES: readonly unknown[] = [408, 425, 502, 503, 504];
const RATE_LIMITED =
  'the rate limit of the system (status 429) lasts longer than the check waits; raise that limit for the test';

export class Lab {
  readonly name: string;
  readonly given: Description;
  readonly resources: ResourceSession;
  readonly limits: Limits;
  readonly notes = new Set<string>();
  readonly anomalies = new SeenAnomalies(this);
  /** The records that the server has accepted, the oldest first. */
  readonly specimens = new Set<Specimen>();
  /** The bodies of the responses to the updates after which a record was gone from its id. */
  readonly moveResponses: unknown[] = [];
  /** All requests but lists, the oldest first. */
  readonly sent: Sent[] = [];
  readonly guard: CreateGuard;
  draft: Description;
  readonly #session: Session;
  /** The first link is the one in use. */
  readonly #links: Link[];
  readonly #pausesMs = new Map<string, readonly number[]>();

  constructor(
    session: Session,
    links: readonly Link[],
    name: string,
    signal: AbortSignal | undefined,
    guardOf: (lab: Lab) => CreateGuard,
  ) {
    this.#session = session;
    this.#links = [...links];
    this.name = name;
    this.resources = session.resources!;
    this.given = this.resources.given[name]!;
    this.draft = this.given;
    this.guard = guardOf(this);
    this.limits = { signal, timeoutMs: REQUEST_TIMEOUT_MS };
  }

  get link(): Link {
    return this.#links[0]!;
  }

  get fields(): readonly string[] {
    return this.draft.fields ?? [];
  }

  get resource(): Resource {
    return this.resources.resource(this.name, this.draft);
  }

  learn(facts: Facts): void {
    this.draft = { ...this.draft, ...facts };
  }

  note(text: string): void {
    this.notes.add(`${this.name}: ${text}`);
  }

  /** The list is empty if the operation is unknown or absent. */
  steps(action: ResourceOperation, description: Description = this.draft): Step[] {
    const { shorthand } = PROTOCOLS[this.resources.section.protocol];
    const steps = [description[action] || []].flat();
    return steps.map((step) => (typeof step === 'string' ? { [shorthand!]: step } : step));
  }

  misfit(field: string, attempts: readonly Attempt[], problem: string): DoesNotFit {
    const place = `${this.resources.section.protocol}.resources.${this.name}.${field}`;
    const { exchanges = [] } = attempts.length > 0 ? misfitOf(this.#session, place, attempts) : {};
    return new DoesNotFit({ place, problem, exchanges, resource: this.name });
  }

  /** The problem and the last requests that show it, without credentials or the user's records. */
  shown(problem: string, attempts: readonly Attempt[]): Pick<Misfit, 'problem' | 'exchanges'> {
    return misfitOf(this.#session, this.name, attempts, problem);
  }

  /** Why the attempt did not succeed, without credentials. */
  reason(attempt: Attempt): string {
    const { message, error } = attempt.completion;
    const { status, isSuccess } = lastResponse(attempt) ?? {};
    if (!isSuccess && status !== undefined && status >= 300) return `the status is ${status}`;
    return this.#session.shown(message ?? (error ? `the outcome is "${error}"` : 'the request succeeded'));
  }

  /** A new mark for each field. The marks differ, so each one shows where its field is in a response. */
  newMarks(fields: readonly string[] = this.fields): WrittenFields {
    return Object.fromEntries(fields.map((field) => [field, this.resources.marks.spare()]));
  }

  /** The tag alone is no proof, because a timestamp or an amount of the user may start with its digits. */
  isOurs(record: unknown): boolean {
    return Object.values(this.marksIn(record)).some((mark) => this.resources.marks.isSpare(mark));
  }

  /** Like `isOurs`, for a value or a record whose fields may be anywhere. */
  hasOurMark(data: unknown): boolean {
    const { marks } = this.resources;
    const examples = this.fields.map((field) => fieldAt(this.draft.example, field));
    return leavesIn(data).some(({ value }) =>
      examples.some((each) => marks.isSpare(marks.markIn(each, value))),
    );
  }

  marksIn(record: unknown): Readonly<Record<string, unknown>> {
    return record ? this.resource.fieldsOf(record) : {};
  }

  shows(record: unknown, fields: WrittenFields): boolean {
    const marks = this.marksIn(record);
    return Object.entries(fields).every(([field, mark]) => marks[field] === mark);
  }

  /** Sends a read or a list, as the description would with the candidate's facts. */
  query(action: 'read' | 'list', specimen?: Specimen, candidate: Facts = {}): Promise<ResourceAttempt> {
    return this.#send(action, specimen ? address(specimen) : {}, candidate);
  }

  /** Sends a step that only reads, and that belongs to no operation yet. */
  probe(step: Step, values: Readonly<Record<string, unknown>>): Promise<Attempt> {
    return this.link.call(this.resources.section, [{ steps: [step], values }], this.limits);
  }

  /** The result is among `specimens` if the server has accepted the record. */
  async tryCreate(
    fields: WrittenFields,
    candidate: Facts = {},
    key: number = this.resources.marks.spare(),
  ): Promise<Specimen> {
    const creation = await this.#send('create', { key, fields }, candidate);
    const sent = isAccepted(creation) ? this.resource.body(fields, key, this.link.node) : undefined;
    const specimen = { key, sent, creation, fields, id: creation.id };
    if (!isAccepted(creation)) return specimen;
    this.specimens.add(specimen);
    await this.guard.checkId(specimen);
    return specimen;
  }

  /** Creates a record with the learned description, and waits until a read shows the record. */
  async create(): Promise<Specimen> {
    const attempts: Attempt[] = [];
    // A system that loses or rejects some creates is for the run to report.
    for (let tries = 1; tries <= CREATE_TRIES; tries++) {
      const specimen = await this.tryCreate(this.newMarks());
      const { creation, fields, id } = specimen;
      if (creation.completion.type !== 'ok' && tries < CREATE_TRIES) continue;
      if (creation.completion.type !== 'ok' || id === undefined)
        throw this.misfit('create', [creation], `a further create failed: ${this.reason(creation)}`);
      const read = await this.readUntil(specimen, ({ record }) => this.shows(record, fields));
      if (this.shows(read.record, fields)) return specimen;
      this.anomalies.addLostCreate(specimen, read);
      attempts.push(creation, read);
    }
    throw this.misfit('read', attempts.slice(-2), 'a read does not show the fields that the create wrote');
  }

  /** Reads one record, through the list if the resource has no `read`. */
  async read(specimen: Specimen): Promise<ResourceAttempt> {
    if (this.draft.read) return this.query('read', specimen);
    const list = await this.query('list');
    if (list.records === undefined) return list;
    return { ...list, record: this.listed(list, specimen.id) ?? null };
  }

  listed({ records }: ResourceAttempt, id: RecordId | undefined): unknown {
    const { resource } = this;
    return records?.find((each) => String(resource.idOf(each)) === String(id));
  }

  readUntil(specimen: Specimen, isDone: (read: ResourceAttempt) => boolean): Promise<ResourceAttempt> {
    return this.eventually('read', () => this.read(specimen), isDone);
  }

  /** Repeats a look at the system, so that a lag is not taken for a fact. It returns the last result. */
  async eventually<Seen>(
    action: 'read' | 'list',
    look: () => Promise<Seen>,
    isDone: (seen: Seen) => boolean,
  ): Promise<Seen> {
    let seen = await look();
    if (isDone(seen)) return seen;
    for (const pauseMs of this.#pausesMs.get(action) ?? PAUSES_MS) {
      await sleep(pauseMs);
      seen = await look();
      if (!isDone(seen)) continue;
      this.#pausesMs.set(action, PAUSES_MS);
      return seen;
    }
    // Each wrong candidate would cost a full wait, so only a system that has shown a lag gets another.
    if (!this.#pausesMs.has(action)) this.#pausesMs.set(action, SHORT_PAUSES_MS);
    return seen;
  }

  /** Updates or deletes a record. It sends nothing unless a read shows one of our marks at that id first. */
  async change(
    action: ResourceOperation,
    specimen: Specimen,
    values: ResourceArguments = {},
    candidate: Facts = {},
  ): Promise<ResourceAttempt | undefined> {
    if (specimen.id === undefined || !this.isOurs((await this.read(specimen)).record)) return undefined;
    return this.#send(action, { ...address(specimen), ...values }, candidate);
  }

  /** Like `change`, for a record that we have just deleted: no other record may have taken its id. */
  async changeDeleted(
    action: ResourceOperation,
    specimen: Specimen,
    values: ResourceArguments = {},
  ): Promise<ResourceAttempt | undefined> {
    if ((await this.read(specimen)).record !== null) return undefined;
    return this.#send(action, { ...address(specimen), ...values }, {});
  }

  async #send(
    action: ResourceOperation,
    values: ResourceArguments,
    candidate: Facts,
  ): Promise<ResourceAttempt> {
    const resource = this.resources.resource(this.name, { ...this.draft, ...candidate });
    const deadlineMs = nowMs() + WARM_UP_MS;
    for (;;) {
      this.limits.signal?.throwIfAborted();
      const attempt = await resource.send(this.link, action, values, this.limits);
      if (attempt.completion.error === 'rate-limited') throw this.misfit(action, [attempt], RATE_LIMITED);
      if (action !== 'list') this.sent.push({ action, values, attempt, isCandidate: action in candidate });
      if (!isUnavailable(attempt)) return attempt;
      if (nowMs() >= deadlineMs)
        throw this.misfit(action, [attempt], `the system stays unavailable: ${this.reason(attempt)}`);
      this.#links.push(this.#links.shift()!);
      await sleep(RETRY_MS);
    }
  }
}

function address({ id, key, fields }: Specimen): ResourceArguments {
  return { id, key, createdFields: fields };
}

/** Whether the user has given only a method and a path, and so has left the body to learn. */
export function lacksBody([step, other]: readonly Step[]): boolean {
  const { json, form, body, graphql, sql } = step ?? {};
  // In `PUT /pages/{record.name}`, the field only names the record, whose other fields still need a body.
  const request = step?.request?.replace(/^(?!GET\s)[^?]*/, (path) => path.replaceAll('{record.', '{'));
  const hasFields = placeholdersIn({ ...step, request }).some(({ name }) => /^(record|changes)\b/.test(name));
  return !hasFields && (other ?? json ?? form ?? body ?? graphql ?? sql) === undefined;
}

export function lastResponse({ exchanges }: Attempt): Response | undefined {
  return exchanges.at(-1)?.response;
}

/** Whether the server has accepted a write, even if the description does not find its result yet. */
export function isAccepted(attempt: Attempt): boolean {
  const { type } = attempt.completion;
  return type === 'ok' || (type === 'info' && lastResponse(attempt)?.isSuccess === true);
}

/** The steps as a description has them: a single step needs no list. */
export function described(steps: readonly Step[]): Step | readonly Step[] {
  return steps.length === 1 ? steps[0]! : steps;
}

/** Adds fields to one step. The fields that the step has already stay as they are. */
export function extended(steps: readonly Step[], index: number, fields: Step): Step[] {
  const step = steps.at(index)!;
  const save = fields.save && { save: { ...fields.save, ...step.save } };
  return steps.with(index, { ...step, ...fields, ...step, ...save });
}

/** Many applications answer a body that they do not expect with 500, so that status is no reason to retry. */
function isUnavailable(attempt: Attempt): boolean {
  const { type, error } = attempt.completion;
  if (type === 'ok' || error === 'not-sent') return false;
  const status = lastResponse(attempt)?.status;
  return status === undefined ? !isRejected(attempt) : BUSY_STATUSES.includes(status);
}

/** The part of a session that serves the workload `resources`: its descriptions, marks and parent records. */
import type { Invocation } from '../../core/history/op.ts';
import type { RecordValue } from '../../core/resources.ts';
import type { SessionOptions } from '../../target/described-client.ts';
import type { LearnedResources, ResourceDescription } from '../../target/resource-description.ts';
import { type Attempt, type Limits, type Link, unsent } from '../link.ts';
import type { Step } from '../protocol.ts';
import type { Section } from '../sections.ts';
import { givenResources, missingPart, parentNames, shortName, withParentsFirst } from './descriptions.ts';
import { ForeignRecordFilter } from './foreign-records.ts';
import { Marks } from './marks.ts';
import { fieldAt, pathsIn } from './paths.ts';
import { type OuterSession, Resource, type ResourceAttempt, type ResourceContext } from './resource.ts';
import { ResourceClient } from './resource-client.ts';
import type { Comparison, Renewal, WatchRequest } from './watch/comparison.ts';

const DEFAULT_TIMEOUT_MS = 5000;
const FUNCTIONS: readonly string[] = ['create', 'read', 'update', 'delete', 'list'];

export class ResourceSession implements ResourceContext {
  readonly session: OuterSession;
  readonly section: Section;
  /** The user's descriptions, which may leave parts to learn. */
  readonly given: LearnedResources<Step>;
  readonly marks: Marks = new Marks();
  readonly filter: ForeignRecordFilter;
  readonly parentValues: Record<string, unknown> = {};
  /** The descriptions that the clients execute. */
  readonly #executed: LearnedResources<Step>;
  /** The check creates each parent itself, once it has learned how. */
  readonly #isForCheck: boolean;
  readonly #clients = new Map<string, ResourceClient>();
  readonly #createdParents = new Set<string>();
  /** The set-up of a real run writes its parents before the run can ask for the watch. */
  readonly #watchesBeforeParents: boolean;
  #compareRecords: ((links: readonly Link[]) => Promise<Comparison>) | undefined;

  constructor(session: OuterSession, options: SessionOptions) {
    const { resources, opTimeoutMs = DEFAULT_TIMEOUT_MS, isReal = false } = options;
    this.#watchesBeforeParents = isReal && resources !== undefined;
    this.session = session;
    this.section = session.mapping.sections[0]!;
    this.given = givenResources(this.section);
    const isChecked = session.mapping.description.check !== false;
    this.#executed = withParentsFirst((resources as LearnedResources<Step> | undefined) ?? this.given);
    this.filter = new ForeignRecordFilter(this.marks, Object.values(this.#executed));
    this.#isForCheck = resources === undefined && isChecked;
    for (const [name, description] of Object.entries(this.#executed))
      if (missingPart(description) === undefined)
        this.#clients.set(name, new ResourceClient(this.resource(name, description), opTimeoutMs, isChecked));
  }

  resource(name: string, description: ResourceDescription<Step>): Resource {
    return new Resource(this, name, description);
  }

  isParent(name: string): boolean {
    return Object.keys(this.#executed).some((child) => parentNames(child, this.#executed).includes(name));
  }

  /** The resources of which the set-up still has to create a record, in order. */
  missingParents(): Resource[] {
    return Object.entries(this.#isForCheck ? {} : this.#executed)
      .filter(([name]) => this.isParent(name) && !this.#createdParents.has(name))
      .map(([name, description]) => this.resource(name, description));
  }

  /** Creates the record that placeholders such as `{posts.id}` refer to. The load never touches it. */
  async createParent(link: Link, resource: Resource, limits: Limits): Promise<ResourceAttempt> {
    if (this.#watchesBeforeParents) await this.watchRecords([link], { step: 'begin' });
    const key = this.marks.spare();
    const fields = Object.fromEntries((resource.description.fields ?? []).map((path) => [path, key]));
    const attempt = await resource.send(link, 'create', { key, fields }, limits);
    const { completion, id } = attempt;
    if (completion.type !== 'ok') return attempt;
    if (id === undefined) {
      const message = 'the response to the create has no usable id';
      return { ...attempt, completion: { type: 'info', error: 'client-error', message } };
    }
    // The response to a create may lack a field that the server derives, such as a slug.
    const read = await resource.send(link, 'read', { key, id, createdFields: fields }, limits);
    for (const record of [resource.body(fields, key, link.node), { id }, attempt.record, read.record])
      for (const path of pathsIn(record))
        this.parentValues[`${shortName(resource.name)}.${path}`] = fieldAt(record, path) ?? undefined;
    this.#createdParents.add(resource.name);
    return attempt;
  }

  /** Serves `WATCH_RECORDS`. */
  async watchRecords(
    links: readonly Link[],
    request: WatchRequest,
    signal?: AbortSignal,
  ): Promise<Comparison | Renewal | null> {
    const { RecordWatch, renewalOf } = await import('./watch/record-watch.ts');
    const { describedSource } = await import('./watch/sources.ts');
    const access = { resources: this, links, signal };
    if (request.step === 'renewal') return renewalOf(access, request.comparison);
    if (request.step === 'compare') return this.#compareRecords?.(links) ?? null;
    if (this.#compareRecords !== undefined) return null;
    const watch = new RecordWatch();
    for (const [name, description] of Object.entries(this.#executed)) {
      const source = describedSource(this, name, description);
      if (source !== undefined) await watch.add(access, source);
    }
    this.#compareRecords = async (later) => {
      const comparison = await watch.compare({ resources: this, links: later }, {});
      return { ...comparison, notes: [...comparison.notes, watch.scopeNote(access)] };
    };
    return null;
  }

  async perform(link: Link, op: Invocation, { signal }: Limits): Promise<Attempt> {
    if (!FUNCTIONS.includes(op.f)) return unsent({ type: 'fail', error: 'not-supported' });
    const { resource } = op.value as RecordValue;
    const message = `the resource ${resource} has no complete description`;
    const client = this.#clients.get(resource);
    return client?.perform(link, op, signal) ?? unsent({ type: 'fail', error: 'not-supported', message });
  }
}

/**
 * The API server's audit log, limited to what the checker needs: each change to a database's members, who
 * made it, and the state of the other members at that moment.
 */
import { type DatabaseCluster, databaseOf, isBeingDeleted, KIND, rosterOf } from '../databases.ts';
import { memberOf, memberOfClaim, type Pod, votersOf } from '../members.ts';
import type { IndexedStore } from './indexed-store.ts';
import { type KubeObject, ofKind } from './objects.ts';
import type { AuditEntry } from './requests.ts';

/** Maps an event's reason to the member change that it reports. */
const EVENT_ACTIONS: Readonly<Record<string, AuditEntry['did']>> = {
  MemberStarted: 'say-added',
  MemberStopped: 'say-removed',
};

/** Number of entries retained. */
const ENTRIES_MAX = 20_000;

interface Mutation {
  readonly object: KubeObject;
  readonly did: 'add' | 'remove';
  readonly by: string;
  /** The previous version of the object. */
  readonly before: KubeObject | undefined;
  readonly revision: number;
}

export class AuditLog {
  steps: AuditEntry[] = [];
  readonly #objects: IndexedStore;

  constructor(objects: IndexedStore) {
    this.#objects = objects;
  }

  record(mutation: Mutation): void {
    const { object, did } = mutation;
    if (object.kind === KIND.lease) this.#recordLease(mutation);
    else if (object.kind === KIND.pod) this.#push(mutation, did, memberOf(object as Pod).name);
    else if (object.kind === KIND.claim) this.#push(mutation, `${did}-volume`, memberOfClaim(object));
    else if (object.kind === KIND.event && did === 'add') {
      const { reason = '', message } = object as { reason?: string; message?: string };
      if (Object.hasOwn(EVENT_ACTIONS, reason))
        this.#push(mutation, EVENT_ACTIONS[reason]!, String(message).split(' ')[0]!);
    }
  }

  #recordLease({ object: { spec }, before, revision }: Mutation): void {
    const [holder, transitions] = [String(spec?.holderIdentity), spec?.leaseTransitions];
    if (before?.spec?.holderIdentity === holder && before.spec.leaseTransitions === transitions) return;
    const noMember = { database: '', ready: [], voters: [], isRetired: false, isFailing: false };
    this.#add({ revision, by: holder, did: 'lead', member: holder, ...noMember });
  }

  #push({ object, by, revision }: Mutation, did: AuditEntry['did'], member: string): void {
    const database = String(databaseOf(object));
    if (database === '') return;
    const ref = { kind: KIND.cluster, namespace: object.metadata.namespace, name: database };
    const cluster = this.#objects.get(ref) as DatabaseCluster | undefined;
    const members = ofKind<Pod>(this.#objects.byIndex(cluster?.metadata.uid ?? ''), KIND.pod).map(memberOf);
    this.#add({
      revision,
      by,
      did,
      database,
      member,
      ready: members.filter(({ name, isReady }) => name !== member && isReady).map(({ name }) => name),
      voters: votersOf(members),
      isRetired: cluster === undefined || isBeingDeleted(cluster) || !rosterOf(cluster).includes(member),
      isFailing: members.some(({ name, isFailing }) => name === member && isFailing),
    });
  }

  #add(step: AuditEntry): void {
    this.steps.push(step);
    if (this.steps.length > 2 * ENTRIES_MAX) this.steps = this.steps.slice(-ENTRIES_MAX);
  }

  restore(steps: readonly AuditEntry[]): void {
    this.steps = [...steps];
  }
}

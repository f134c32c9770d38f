/**
 * The rollout checker relies on the audit log, so it is compared with one that is derived from the events.
 */
import type { ObservedCluster } from '../../../src/index.ts';
import { isSame, type KubeObject, revisionOf } from '../api/objects.ts';
import type { Registry } from '../api/registry.ts';
import type { AuditEntry, WatchEvent } from '../api/requests.ts';
import { DATABASE_LABEL, type DatabaseCluster, KIND, rosterOf } from '../databases.ts';
import { memberOf, memberOfClaim, type Pod } from '../members.ts';
import type { OperatorNode } from '../node.ts';
import type { ChangeListener, Changes } from './changes.ts';
import { isDeleted, reportedVoters } from './facts.ts';

/** Beyond this length, the log may have been truncated. */
const ENTRIES_MAX = 20_000;

export class AuditModel implements ChangeListener {
  readonly #cluster: ObservedCluster<OperatorNode>;
  readonly #changes: Changes;
  /** The entries that must follow the first `#checked`. */
  #expected: Partial<AuditEntry>[] = [];
  #checked = 0;

  constructor(cluster: ObservedCluster<OperatorNode>, changes: Changes) {
    this.#cluster = cluster;
    this.#changes = changes;
  }

  onEvent({ type, object }: WatchEvent, old: KubeObject | undefined): void {
    const isRemoval = old !== undefined && !isDeleted(old) && (type === 'DELETED' || isDeleted(object));
    const { reason, message = '' } = object as { reason?: string; message?: string };
    if (object.kind === KIND.lease && object.spec!.leaseTransitions !== old?.spec?.leaseTransitions)
      this.#expected.push({ did: 'lead', member: String(object.spec!.holderIdentity), isRetired: false });
    if (type !== 'ADDED' && !isRemoval) return;
    const did = isRemoval ? 'remove' : 'add';
    if (object.kind === KIND.pod) this.#expect(object, did, memberOf(object as Pod).name);
    if (object.kind === KIND.claim) this.#expect(object, `${did}-volume`, memberOfClaim(object));
    if (type === 'ADDED' && (reason === 'MemberStarted' || reason === 'MemberStopped'))
      this.#expect(object, reason === 'MemberStarted' ? 'say-added' : 'say-removed', message.split(' ')[0]!);
  }

  #expect(object: KubeObject, did: AuditEntry['did'], member: string): void {
    const database = object.metadata.labels?.[DATABASE_LABEL];
    if (database === undefined) return;
    const owner = this.#changes.objects.get(`${KIND.cluster}/${object.metadata.namespace}/${database}`);
    const members = this.#changes
      .ofKind<Pod>(KIND.pod)
      .filter(
        ({ metadata }) => owner !== undefined && metadata.ownerReferences?.[0]?.uid === owner.metadata.uid,
      )
      .sort((a, b) => revisionOf(a) - revisionOf(b))
      .map(memberOf);
    const isLive = owner !== undefined && (!isDeleted(owner) || owner.spec!.deletionProtection === true);
    this.#expected.push({
      ...{ did, database, member, voters: reportedVoters(members) },
      ready: members.filter((each) => each.isReady && each.name !== member).map(({ name }) => name),
      isRetired: !isLive || !rosterOf(owner as DatabaseCluster).includes(member),
      isFailing: members.some((each) => each.isFailing && each.name === member),
    });
  }

  onLevel({ trail: { steps } }: Registry, hadGap: boolean): void {
    const [actual, expected] = [steps.slice(this.#checked), this.#expected];
    const isComparable = !hadGap && this.#checked < ENTRIES_MAX;
    const merged = expected.map((each, i) => ({ ...actual[i], ...each }));
    this.#checked = steps.length;
    this.#expected = [];
    if (!isComparable || isSame(actual, merged)) return;
    const message = `the audit log has ${JSON.stringify(actual)} for ${JSON.stringify(expected)}`;
    this.#cluster.fail({ invariant: 'accurate-audit', message });
  }
}

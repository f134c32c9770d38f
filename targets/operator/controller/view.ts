/** The operator's cached view: one informer per kind, each of which may lag independently. */
import type { Env } from '../../../src/index.ts';
import type { Informer } from '../api/informer.ts';
import { isOwnedBy, type KubeObject } from '../api/objects.ts';
import { type DatabaseCluster, KIND } from '../databases.ts';
import { type Member, memberOf, type Pod } from '../members.ts';
import { isMajorityReady } from './roster.ts';
import type { Observed } from './steps.ts';

const KINDS = [
  KIND.cluster,
  KIND.backup,
  KIND.migration,
  KIND.pod,
  KIND.claim,
  KIND.budget,
  KIND.secret,
  KIND.service,
] as const;

export class View {
  readonly informers: ReadonlyMap<string, Informer>;
  readonly #env: Pick<Env<never>, 'now' | 'monotonic'>;
  /** By database and pod uid, on the local monotonic clock: timestamps in objects come from other clocks. */
  readonly #unhealthySinceMs = new Map<string, ReadonlyMap<string, number>>();

  constructor(env: Pick<Env<never>, 'now' | 'monotonic'>, informerOf: (kind: string) => Informer) {
    this.#env = env;
    this.informers = new Map(KINDS.map((kind) => [kind, informerOf(kind)]));
  }

  get isSynced(): boolean {
    return [...this.informers.values()].every(({ isSynced }) => isSynced);
  }

  get<T extends KubeObject>(kind: string, name: string): T | undefined {
    return this.informers.get(kind)!.get<T>(kind, name);
  }

  list<T extends KubeObject>(kind: string, database?: string): T[] {
    return this.informers.get(kind)!.list<T>(kind, database);
  }

  /** Returns undefined if the database does not exist. */
  observe(name: string): Omit<Observed, 'busy' | 'slots' | 'image' | 'newKey'> | undefined {
    const cluster = this.get<DatabaseCluster>(KIND.cluster, name);
    const parts = <T extends KubeObject>(kind: string) =>
      this.list<T>(kind, name).filter((each) => cluster && isOwnedBy(each, cluster));
    const members = parts<Pod>(KIND.pod).map(memberOf);
    const unhealthyMs = this.#unhealthy(name, members);
    return (
      cluster && {
        cluster,
        members,
        unhealthyMs,
        claims: parts(KIND.claim),
        budget: parts<NonNullable<Observed['budget']>>(KIND.budget)[0],
        secret: parts(KIND.secret)[0],
        service: parts(KIND.service)[0],
        backups: this.list(KIND.backup, name),
        source: this.get(KIND.backup, cluster.status?.source ?? ''),
        migrations: this.list(KIND.migration, name),
        nowMs: this.#env.now(),
      }
    );
  }

  /** Without a quorum no member is ready, so that time must not count against the last ones to come back. */
  #unhealthy(database: string, members: readonly Member[]): ReadonlyMap<string, number> {
    const nowMs = this.#env.monotonic();
    const before = this.#unhealthySinceMs.get(database);
    const sinceMs = ({ pod }: Member) => before?.get(pod.metadata.uid) ?? nowMs;
    const hasQuorum = isMajorityReady(members);
    const unhealthy = members.filter((each) => !each.isReady && (hasQuorum || each.isFailing));
    if (unhealthy.length === 0) this.#unhealthySinceMs.delete(database);
    else
      this.#unhealthySinceMs.set(
        database,
        new Map(unhealthy.map((each) => [each.pod.metadata.uid, sinceMs(each)])),
      );
    return new Map(unhealthy.map((each) => [each.name, nowMs - sinceMs(each)]));
  }
}

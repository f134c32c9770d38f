/** The operator's work on a declared cluster, as far as the nemeses of a run need it. */
import type { Capability, Faults, NodeHealth } from '../../core/cluster.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { ServerAccess } from '../linux/server/access.ts';
import { Maintenance } from './maintenance.ts';
import type { OperatorHost } from './operator-host.ts';
import { ServerMembers } from './server-members.ts';

export class ServerOperator {
  readonly members: ServerMembers | undefined;
  readonly #maintenance: Maintenance | undefined;
  readonly #host: OperatorHost;
  readonly #closing = new AbortController();

  /** Undefined unless the run has work for an operator. */
  static of(
    { needs, selectedNodes }: ClusterSpec,
    { cluster, readyTimeoutS }: ServerAccess,
    deployment: Omit<OperatorHost, 'cluster' | 'limitMs' | 'selectedNodes'>,
  ): ServerOperator | undefined {
    if (cluster === undefined || !(needs.includes('membership') || needs.includes('maintenance')))
      return undefined;
    return new ServerOperator(
      { ...deployment, cluster, selectedNodes, limitMs: readyTimeoutS * 1000 },
      needs,
    );
  }

  private constructor(host: OperatorHost, needs: readonly Capability[]) {
    const closed = this.#closing.signal;
    this.#host = host;
    this.members = needs.includes('membership') ? new ServerMembers(host, closed) : undefined;
    this.#maintenance = needs.includes('maintenance') ? new Maintenance(host, closed) : undefined;
  }

  get faults(): Pick<Faults, 'members' | 'maintenance'> {
    const [members, maintenance] = [this.members, this.#maintenance];
    return { ...(members && { members }), ...(maintenance && { maintenance }) };
  }

  /** Tries everything once, so that a bad declaration fails before the load. Throws `BadInputError`. */
  async rehearse(): Promise<void> {
    await this.#maintenance?.rehearse();
    await this.members?.rehearse();
  }

  health(): Promise<NodeHealth[]> {
    return (this.members ?? this.#host.supervisor).health();
  }

  close(): void {
    this.#closing.abort();
  }
}

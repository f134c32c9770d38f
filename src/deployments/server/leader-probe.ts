/** Finds the leaders of a cluster as its `leader` declares, and explains a declaration that does not fit. */
import { filledPattern, groupsIfMet, type StepResponse, stepText } from '../../clients/cluster-step.ts';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { listed } from '../../core/wording.ts';
import type { ClusterDeclaration, ClusterStep, LeaderLog } from '../../target/cluster-declaration.ts';
import type { ServerNode } from '../../target/server-target.ts';
import { type DeclaredCluster, LEADER_ROLE } from './declared-cluster.ts';
import { FOLLOWER_ROLE, NO_CLAIM, REQUEST_POLLING, type RoleWatcher, UNKNOWN_ROLE } from './role-watcher.ts';

/** A command starts a process each time, which costs far more than a request. */
const COMMAND_POLLING = { intervalMs: 500, timeoutMs: 5000 } as const;

export class LeaderProbe {
  readonly #leader: NonNullable<ClusterDeclaration['leader']>;
  readonly #cluster: DeclaredCluster;
  readonly #roles: RoleWatcher;
  /** The latest response of each member, or the reason why it has none. */
  readonly #responses = new Map<NodeId, StepResponse | string>();
  readonly #patterns = new Map<NodeId, Record<keyof LeaderLog, RegExp>>();

  constructor(
    leader: NonNullable<ClusterDeclaration['leader']>,
    cluster: DeclaredCluster,
    roles: RoleWatcher,
  ) {
    this.#leader = leader;
    this.#cluster = cluster;
    this.#roles = roles;
    if (!('log' in leader)) return;
    for (const id of cluster.members) {
      const filled = (pattern: string): RegExp => filledPattern(pattern, cluster.variables(id));
      this.#patterns.set(id, { log: filled(leader.log), until: filled(leader.until) });
    }
  }

  /** Starts polling once the nodes are ready. A log needs no polls, but a follower may log nothing. */
  start(nodes: readonly ServerNode[]): void {
    const step = this.#leader;
    if ('log' in step) {
      for (const id of this.#cluster.members) this.#presumeFollower(id);
      return;
    }
    this.#roles.watch(
      nodes.filter(({ id }) => this.#cluster.members.includes(id)),
      {
        ...('run' in step ? COMMAND_POLLING : REQUEST_POLLING),
        ask: ({ id }, stop) => this.#ask(step, id, stop),
      },
    );
  }

  onLine(node: NodeId, text: string): void {
    const patterns = this.#patterns.get(node);
    if (patterns === undefined) return;
    if (patterns.log.test(text)) this.#roles.set(node, LEADER_ROLE);
    else if (patterns.until.test(text)) this.#roles.set(node, FOLLOWER_ROLE);
    else this.#presumeFollower(node);
  }

  #presumeFollower(node: NodeId): void {
    if (this.#roles.roleOf(node) === UNKNOWN_ROLE) this.#roles.set(node, NO_CLAIM);
  }

  /** The statuses or exit codes of the members' latest responses. */
  get statuses(): readonly (number | undefined)[] {
    return this.#cluster.members.map((id) => Object(this.#responses.get(id)).status);
  }

  /** Undefined once the declaration tells a leader from its followers. */
  problem(): string | undefined {
    const { members } = this.#cluster;
    const leaders = this.#cluster.leaders();
    const hasFollower = members.some((id) => this.#roles.roleOf(id) === FOLLOWER_ROLE);
    if (leaders.length > 0 && (hasFollower || members.length === 1)) return undefined;
    const finding =
      leaders.length === 0
        ? 'matches no member'
        : `matches ${listed(leaders)}, and no member is a follower; it must match only a leader`;
    if ('log' in this.#leader) return `leader: the log pattern "${this.#leader.log}" ${finding}`;
    const lines = members.map((id) => {
      const response = this.#responses.get(id) ?? 'no response';
      return `  ${id}: ${this.#cluster.shown(typeof response === 'string' ? response : response.shown)}`;
    });
    return [`leader: "${stepText(this.#leader)}" ${finding}`, ...lines].join('\n');
  }

  async #ask(step: ClusterStep, node: NodeId, stop: AbortSignal): Promise<string> {
    const variables = this.#cluster.variables(node);
    try {
      const response = await this.#cluster.perform(step, node, variables, stop);
      this.#responses.set(node, response);
      if (groupsIfMet(step, response, variables) !== undefined) return LEADER_ROLE;
      // A command also fails if it cannot reach its server.
      return 'run' in step && response.status !== 0 ? NO_CLAIM : FOLLOWER_ROLE;
    } catch (error) {
      this.#responses.set(node, stop.aborted ? 'no response' : messageOf(error));
      throw error;
    }
  }
}

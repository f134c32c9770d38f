/** Runs the steps of a cluster's declaration against its running servers. */

import {
  groupsIfMet,
  performStep,
  type StepResponse,
  type StepTransport,
  stepList,
  stepText,
} from '../../clients/cluster-step.ts';
import { type Surroundings, variablesOf } from '../../clients/node-description.ts';
import { portsIn } from '../../clients/resolve-target.ts';
import { Secrets } from '../../clients/secrets.ts';
import type { Variables } from '../../clients/template.ts';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { clipped } from '../../core/wording.ts';
import {
  type ClusterStep,
  type ClusterSteps,
  type LoadedCluster,
  membersOf,
} from '../../target/cluster-declaration.ts';
import type { ServerNode, ServerTarget } from '../../target/server-target.ts';
import type { RoleWatcher } from './role-watcher.ts';

export const LEADER_ROLE = 'leader';
const RESPONSE_CHARS_MAX = 300;

export interface DeclaredClusterOptions extends StepTransport {
  readonly target: ServerTarget;
  readonly declaration: LoadedCluster;
  readonly nodes: readonly ServerNode[];
  readonly roles: RoleWatcher;
  isUp(node: NodeId): boolean;
}

export interface RunOptions {
  /** Ends the step in flight. */
  readonly stop?: AbortSignal;
  /** The named groups of earlier steps. The steps add theirs. */
  readonly saved?: Map<string, unknown>;
  /** The nodes that are not members now. No step runs on them as a peer or a leader. */
  readonly absent?: readonly NodeId[];
  /** The node that counts as the leader if no member claims to lead. */
  readonly defaultLeader?: NodeId;
  /** The index of the first step, when a retry continues after the steps that have succeeded. */
  readonly from?: number;
}

export interface StepFailure {
  /** The index of the step. */
  readonly index: number;
  /** The status or the exit code. Undefined if the step could not be sent, got no response, or was killed. */
  readonly status: number | undefined;
  /** The last step has succeeded, and only its condition does not hold. */
  readonly isUnmet?: true;
  /** Names the field, the step, its node and the response. */
  readonly message: string;
}

export class DeclaredCluster {
  readonly declaration: LoadedCluster;
  readonly members: readonly NodeId[];
  readonly #options: DeclaredClusterOptions;
  readonly #secrets: Secrets;
  /** Retries try the peers in turn, and the leaders too, because one of those may be cut off. */
  #turn = 0;

  constructor(options: DeclaredClusterOptions) {
    this.#options = options;
    this.declaration = options.declaration;
    this.members = membersOf(options.target, options.nodes).map(({ id }) => id);
    this.#secrets = new Secrets(options.declaration);
  }

  /** The members that claimed to lead when they were last asked. A deposed leader may be among them. */
  leaders(): readonly NodeId[] {
    return this.members.filter((id) => this.#options.roles.roleOf(id) === LEADER_ROLE);
  }

  /** Runs the steps once, for the node that they concern. Resolves to the first step that fails, if any. */
  async run(
    field: string,
    steps: ClusterSteps | undefined,
    node: NodeId,
    options: RunOptions = {},
  ): Promise<StepFailure | undefined> {
    const { stop = new AbortController().signal, saved = new Map(), from = 0 } = options;
    const related = this.#relatedTo(node, options);
    const variables = this.variables(node, (name) => saved.get(name) ?? this.#partOf(name, related));
    for (const [index, step] of stepList(steps).entries()) {
      if (index < from) continue;
      const site = step.on === undefined || step.on === 'node' ? node : related[step.on];
      const failure = (outcome: string, status?: number): StepFailure => {
        const where = site === undefined ? '' : ` on ${site}`;
        const message = `${field}: "${stepText(step)}"${where} ${this.shown(outcome)}`;
        return { index, status, message };
      };
      if (site === undefined) return failure(`needs a ${step.on}, and there is none`);
      try {
        const response = await this.perform(step, site, variables, stop);
        const groups = groupsIfMet(step, response, variables);
        const verdict = response.isSuccess ? 'does not meet its condition' : 'failed';
        const isUnmet = response.isSuccess && index === stepList(steps).length - 1;
        if (groups === undefined)
          return {
            ...failure(`${verdict}, with the ${response.shown}`, response.status),
            ...(isUnmet && { isUnmet }),
          };
        for (const [name, value] of Object.entries(groups)) saved.set(name, value);
      } catch (error) {
        return failure(`failed: ${messageOf(error)}`);
      }
    }
    return undefined;
  }

  perform(step: ClusterStep, site: NodeId, variables: Variables, stop: AbortSignal): Promise<StepResponse> {
    const node = this.#node(site);
    const [port] = this.#surroundings.portsOf(node);
    return performStep(step, { ...node, port }, variables, this.#options, stop);
  }

  /** The placeholders of a node. Those of `first` take precedence. */
  variables(id: NodeId, first: Variables = () => undefined): Variables {
    const own = variablesOf(this.#node(id), this.#node(id), this.#surroundings);
    return (name) => first(name) ?? own(name);
  }

  /** A response on one line, shortened and without credentials. */
  shown(text: string): string {
    const line = this.#secrets.mask(text).replace(/\s+/g, ' ').trim();
    if (line.length <= RESPONSE_CHARS_MAX) return line;
    // A command prints its error last, after any warnings.
    return clipped(line, RESPONSE_CHARS_MAX / 2) + line.slice(-RESPONSE_CHARS_MAX / 2);
  }

  /** All steps of one attempt have the same leader and peer. */
  #relatedTo(node: NodeId, { absent = [], defaultLeader }: RunOptions): Record<string, NodeId | undefined> {
    const turn = this.#turn++;
    const inTurn = (ids: readonly NodeId[]): NodeId | undefined => {
      const present = ids.filter((id) => !absent.includes(id) && this.#options.isUp(id));
      return present[turn % present.length];
    };
    return {
      leader: inTurn(this.leaders()) ?? defaultLeader,
      peer: inTurn(this.members.filter((id) => id !== node)),
    };
  }

  /** The value of a name such as `leader.host`. */
  #partOf(name: string, related: Record<string, NodeId | undefined>): unknown {
    const [owner = '', part] = name.split('.');
    if (part === undefined || !Object.hasOwn(related, owner)) return undefined;
    if (related[owner] === undefined) throw new Error(`{${name}} needs a ${owner}, and there is none`);
    return this.variables(related[owner])(part);
  }

  get #surroundings(): Omit<Surroundings, 'tlsAt'> {
    const { lists, ports } = this.declaration;
    return { lists, portsOf: ports ? ({ role }) => ports[role!] ?? [] : portsIn(this.#options.target) };
  }

  #node(id: NodeId): ServerNode {
    return this.#options.nodes.find((each) => each.id === id)!;
  }
}

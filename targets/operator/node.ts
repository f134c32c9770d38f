/**
 * The node program: an API server, a kubelet, a vault replica and an operator candidate. They communicate by
 * messages as if on separate machines, but messages to the same node bypass the network.
 */

import { type Env, type NodeId, type NodeProgram, scopedEnv } from '../../src/index.ts';
import type { RaftGroup } from '../raft/system.ts';
import { ApiClient } from './api/client.ts';
import { Informer } from './api/informer.ts';
import type { Applied } from './api/machine.ts';
import type { ApiMessage } from './api/messages.ts';
import { NAMESPACE } from './api/objects.ts';
import type { Registry } from './api/registry.ts';
import { ApiServer } from './api/server.ts';
import { Candidate, PARTS, type Parts } from './controller/candidate.ts';
import type { Operator } from './controller/operator.ts';
import { databaseMetrics } from './database-metrics.ts';
import { KIND } from './databases.ts';
import { Failpoints } from './failpoints/failpoints.ts';
import { faultyApi } from './failpoints/faulty-api.ts';
import { Kubelet } from './kubelet/kubelet.ts';
import { NodeController } from './kubelet/node-controller.ts';
import type { Message } from './messages.ts';
import { settingsOf } from './settings.ts';
import { ReplicatedVault } from './vault/replicated-vault.ts';
import { DiskVault } from './vault/vault.ts';

const TICK_MS = 100;
/** Maximum rounds of local message delivery per turn. Any remaining messages wait for the next turn. */
const ROUNDS_MAX = 100;
const KEYS = 0x1_0000_0000_0000;

export class OperatorNode implements NodeProgram<Message> {
  readonly #env: Env<Message>;
  readonly #server: ApiServer;
  readonly #client: ApiClient;
  readonly #informer: Informer;
  readonly #kubelet: Kubelet;
  readonly #nodeController: NodeController;
  readonly #vault: ReplicatedVault;
  readonly #failpoints: Failpoints;
  readonly #candidate: Candidate;
  #toSelf: Message[] = [];
  #hasChanged = false;

  /** `parts` are the components that planted bugs override. */
  constructor(outer: Env<Message>, parts: Partial<Parts> = {}) {
    const env: Env<Message> = {
      ...scopedEnv(outer, { files: '', wrap: (message: Message) => message }),
      send: (to, message) => {
        if (to === outer.id) this.#toSelf.push(message);
        else outer.send(to, message);
      },
    };
    const id = `operator@${env.id}`;
    const settings = settingsOf(env);
    const wrap = (message: ApiMessage): Message => ({ kind: 'api', message });
    const apiEnv = scopedEnv(env, { files: 'api-', wrap });
    const files = new DiskVault(env.disk);
    this.#env = env;
    this.#server = new ApiServer(apiEnv, settings);
    this.#client = new ApiClient(apiEnv, { node: env.id, by: id });
    this.#failpoints = new Failpoints(env.random);
    this.#vault = new ReplicatedVault(env, files);
    const common = { ...settings, env, api: this.#client, namespace: NAMESPACE };
    this.#informer = new Informer({
      ...common,
      kinds: [KIND.pod, KIND.claim, KIND.secret, KIND.backup],
      onChange: (object) => {
        this.#hasChanged = true;
        if (object === undefined || object.kind === KIND.backup) files.clear(this.#informer);
      },
    });
    this.#kubelet = new Kubelet({ ...common, informer: this.#informer, failpoints: this.#failpoints });
    this.#nodeController = new NodeController({ ...common, informer: this.#informer });
    this.#candidate = new Candidate(
      {
        ...common,
        id,
        api: faultyApi(this.#client, this.#failpoints, env),
        vault: this.#vault,
        image: 'faultline',
        slots: env.nodes.length,
        networkOf: () => env,
        newKey: () => env.random.int(KEYS).toString(36),
      },
      { ...PARTS, ...parts },
    );
  }

  onStart(): void {
    this.#server.start();
    this.#informer.start();
    if (this.#env.settings.operators === 'on') this.#candidate.start();
    this.#tick();
  }

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    this.#kubelet.probe();
    this.#nodeController.tick(this.#server.isLeader);
  };

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'api') this.#onApi(from, message.message);
    else if (message.kind === 'pod')
      (message.message.kind === 'reply' ? this.#candidate : this.#kubelet).onMessage(message);
    else if (message.kind === 'set-failpoint') this.#env.send(from, this.#failpoints.take(message));
    else if (message.kind !== 'failpoint-set') this.#vault.onMessage(from, message);
  }

  #onApi(from: NodeId, message: ApiMessage): void {
    this.#nodeController.onContact(from);
    if (message.kind === 'result') this.#client.onResponse(message.id, message.result);
    else this.#server.onMessage(from, message);
  }

  onTurnEnd(): void {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const messages = this.#toSelf;
      this.#toSelf = [];
      for (const message of messages) this.onMessage(this.#env.id, message);
      if (this.#hasChanged) this.#kubelet.sync();
      this.#hasChanged = false;
      this.#kubelet.endTurn();
      this.#server.endTurn();
      if (this.#toSelf.length === 0) return;
    }
  }

  /** For invariants. */
  get apiGroup(): RaftGroup {
    return this.#server.group;
  }

  get registry(): Registry {
    return this.#server.registry;
  }

  get latestWrite(): Applied | null {
    return this.#server.latestWrite;
  }

  get informer(): Informer {
    return this.#informer;
  }

  get operator(): Operator | null {
    return this.#candidate.operator;
  }

  role(): string {
    return this.#candidate.isLeading ? 'leader' : 'follower';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return {
      ...this.#server.status(),
      ...this.#kubelet.status(),
      ...databaseMetrics(this.registry.list([KIND.cluster, KIND.backup]), this.#env.now()),
      isLeading: this.#candidate.isLeading,
    };
  }
}

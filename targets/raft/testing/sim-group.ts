/** A simulated three-node group with a client and a backup operator, for scenario tests. */

import { SimCluster } from '../../../src/deployments/sim/cluster.ts';
import {
  type ClientProgram,
  type Env,
  type NodeId,
  type Settings,
  settingsInForce,
} from '../../../src/index.ts';
import { Operator } from '../backup/operator.ts';
import { identify, readIdentity } from '../backup/replaceable.ts';
import { Caller } from '../caller.ts';
import raft from '../index.ts';
import type { Message } from '../messages.ts';
import { SETTINGS } from '../settings.ts';
import type { ReadOperation, StoreResponse, WriteOperation } from '../store/protocol.ts';
import { reads, transaction } from '../store/requests.ts';
import { readResponse } from '../store/responses.ts';
import type { Store } from '../store/store.ts';

const NODES: readonly NodeId[] = ['n1', 'n2', 'n3'];
const DEFAULTS = settingsInForce(SETTINGS);

class TestClient implements ClientProgram<Message> {
  readonly env: Env<Message>;
  readonly caller: Caller;
  operator: Operator;

  constructor(env: Env<Message>, node: NodeId) {
    this.env = env;
    this.caller = new Caller(env, node);
    this.operator = new Operator(env, node);
  }

  invoke(): void {}

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'reply') return;
    this.caller.onReply(from, message);
    this.operator.onReply(from, message);
  }

  close(): void {}
}

export class SimGroup {
  readonly cluster: SimCluster;
  readonly settings: Settings;
  #client!: TestClient;

  constructor(seed: number, settings: Settings = {}) {
    this.settings = { ...DEFAULTS, ...settings };
    const client = (env: Env<Message>, node: NodeId) => {
      this.#client = new TestClient(env, node);
      return this.#client;
    };
    this.cluster = new SimCluster({
      target: { ...raft, kind: 'env', clients: { test: client } },
      targetPath: '',
      bundle: () => Promise.reject(),
      settings: this.settings,
      workload: 'test',
      nodes: NODES,
      concurrency: 1,
      seed,
      needs: [],
      runDir: '',
      onLog: () => {},
    });
    this.cluster.client(0, 'n2');
  }

  get operator(): Operator {
    return this.#client.operator;
  }

  /** Advances virtual time until the request completes. */
  async until<T>(request: (done: (response: T) => void) => void): Promise<T> {
    let responses: readonly T[] = [];
    request((response) => {
      responses = [response];
    });
    await this.cluster.time.runUntil(() => responses.length > 0);
    return responses[0]!;
  }

  /** The index of the last log entry. */
  async index(): Promise<number> {
    const response = await this.until<Uint8Array | null>((done) =>
      this.#client.caller.command(identify('test'), done),
    );
    return readIdentity(response!).index;
  }

  async write(...operations: readonly WriteOperation[]): Promise<StoreResponse> {
    const command = transaction({ do: operations });
    return readResponse(
      (await this.until<Uint8Array | null>((done) => this.#client.caller.command(command, done)))!,
    );
  }

  async read(...operations: readonly ReadOperation[]): Promise<StoreResponse> {
    const query = reads(operations);
    return readResponse(
      (await this.until<Uint8Array | null>((done) => this.#client.caller.query(query, done)))!,
    );
  }

  /** All keys with their values. */
  async all(): Promise<Record<string, unknown>> {
    return valuesIn(await this.read(ALL));
  }
}

const ALL: ReadOperation = { f: 'range' };

/** All keys and values of an in-memory store. */
export function allOf(store: Store): Record<string, unknown> {
  return valuesIn(readResponse(store.query(reads([ALL]))));
}

function valuesIn({ results }: StoreResponse): Record<string, unknown> {
  return Object.fromEntries(results[0]!.items.map(({ key, value }) => [key, value]));
}

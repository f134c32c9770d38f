/**
 * Test fixture: the bundled Kubernetes in the simulator, with an admin client. The database is named `db`.
 */
import { ActionChecker } from '../../../checkers/rollout/actions.ts';
import type { Invocation, Settings, Target } from '../../../src/index.ts';
import { commandStep, type StoreOperation, type StoreStep, storeClient } from '../../raft/system.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { apiClientOf } from '../api/client.ts';
import { type Fields, type KubeObject, refOf } from '../api/objects.ts';
import { type ApiResponse, type AuditEntry, type Change, isRejected, type Query } from '../api/requests.ts';
import { RolloutClient } from '../clients/rollout.ts';
import type { Parts } from '../controller/candidate.ts';
import { type DatabaseCluster, GROUP, KIND } from '../databases.ts';
import operator from '../index.ts';
import { type Member, memberOf, type Pod } from '../members.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

export const FAST = { leaseMs: 900, podStartMs: 10, nodeGraceMs: 500 } as const;
const POLL_MS = 200;
const POLLS_MAX = 200;

/** Forwards each operation to the API server or to the database. */
const admin: Target<Message>['clients'][string] = (env, node) => {
  const api = apiClientOf(env, node);
  const database = new RolloutClient(
    env,
    node,
    storeClient(({ value }: Invocation) => value as StoreStep),
  );
  return {
    invoke(op, done) {
      const onResponse = (value: ApiResponse) => done({ type: 'ok', value });
      if (op.f === 'query') api.query(op.value as Query, onResponse);
      else if (op.f === 'change') api.change(op.value as Change, onResponse);
      else if (op.f === 'wait') env.after(Number(op.value), () => done({ type: 'ok' }));
      else database.invoke(op, done);
    },
    onMessage(from, sent) {
      if (sent.kind !== 'api') database.onMessage(from, sent);
      else if (sent.message.kind === 'result') api.onResponse(sent.message.id, sent.message.result);
    },
    close() {},
  };
};

export class TestKubernetes extends TestCluster {
  readonly #admin = this.client('n1');
  readonly #alarm = this.cluster.client(1e6, 'n1');

  constructor(partsOf: (node: string) => Partial<Parts> = () => ({}), settings: Settings = FAST) {
    const target: Target<Message> = {
      ...operator,
      clients: { admin },
      program: (env) => new OperatorNode(env, partsOf(env.id)),
    };
    super(target, { nodes: 5, workload: 'admin', settings });
  }

  /** Schedules a callback, independently of any pending operation. */
  after(ms: number, fn: () => void): void {
    this.#alarm.invoke({ f: 'wait', value: ms }, fn);
  }

  async #call(f: 'query' | 'change', value: Query | Change): Promise<ApiResponse> {
    const result = (await this.#admin(f, '', value)).value as ApiResponse;
    return isRejected(result, 'Lost', 'ServiceUnavailable') ? this.#call(f, value) : result;
  }

  async list<T extends KubeObject>(kind: string): Promise<readonly T[]> {
    return ((await this.#call('query', { kind: 'list', kinds: [kind] })) as unknown as { objects: T[] })
      .objects;
  }

  async get<T extends KubeObject>(kind: string, name: string): Promise<T | undefined> {
    return (await this.list<T>(kind)).find(({ metadata }) => metadata.name === name);
  }

  /** Creates the object, or updates these fields of its spec. */
  async apply(kind: string, name: string, spec: Fields): Promise<void> {
    const old = await this.get(kind, name);
    const object = { apiVersion: GROUP, kind, metadata: { name }, ...old, spec: { ...old?.spec, ...spec } };
    const result = await this.#call(
      'change',
      old ? { kind: 'replace', part: 'spec', object } : { kind: 'create', object },
    );
    if (isRejected(result, 'Conflict', 'AlreadyExists')) await this.apply(kind, name, spec);
    else if (result.kind === 'rejection') throw new Error(result.message);
  }

  async delete(kind: string, name: string): Promise<void> {
    const ref = refOf((await this.get(kind, name))!);
    await this.#call('change', { kind: 'delete', ref, uid: '', resourceVersion: '', now: false });
  }

  /** Polls until the predicate holds. On timeout, throws an error with the object's status. */
  async until<T extends KubeObject>(
    kind: string,
    name: string,
    predicate: (object?: T) => unknown,
  ): Promise<T> {
    for (let polls = 0; ; polls++) {
      const object = await this.get<T>(kind, name);
      if (predicate(object)) return object!;
      if (polls === POLLS_MAX) throw new Error(`${kind} ${name} stays ${JSON.stringify(object?.status)}`);
      await this.advance(POLL_MS);
    }
  }

  /** Updates the database's spec, waits for its condition to have this reason, and returns the message. */
  async declare(spec: Fields, reason = 'AsWanted'): Promise<string> {
    await this.apply(KIND.cluster, 'db', spec);
    const { status } = await this.until<DatabaseCluster>(
      KIND.cluster,
      'db',
      (db) =>
        db!.status?.observedGeneration === db!.metadata.generation &&
        db!.status.conditions![0]!.reason === reason,
    );
    return status!.conditions![0]!.message!;
  }

  /** Like `declare`, for a backup or migration of the database and its phase. */
  async request(
    kind: string,
    { name, ...spec }: Fields & { name: string },
    phase = 'Complete',
  ): Promise<unknown> {
    await this.apply(kind, name, { database: 'db', ...spec });
    return (await this.until(kind, name, (object) => object!.status?.phase === phase)).status!.message;
  }

  async destroy(): Promise<void> {
    await this.delete(KIND.cluster, 'db');
    await this.until(KIND.cluster, 'db', (db) => db === undefined);
  }

  async members(): Promise<readonly Member[]> {
    return (await this.list<Pod>(KIND.pod)).map(memberOf).sort((a, b) => a.name.localeCompare(b.name));
  }

  async events(): Promise<readonly string[]> {
    return (await this.list<KubeObject & { message: string }>(KIND.event)).map(({ message }) => message);
  }

  /** Runs a database transaction and returns the values that its last operation read. */
  async transact(operations: readonly StoreOperation[]): Promise<unknown> {
    const step = commandStep({ do: operations }, ({ results }) => ({
      type: 'ok',
      value: results.at(-1)!.items.map(({ value }) => value),
    }));
    return (await this.client('n1')('store', '', step)).value;
  }

  /** Safety violations in the audit log, and the reasons for any node exits. */
  async violations(): Promise<readonly string[]> {
    const checker = new ActionChecker();
    const { steps } = (await this.#call('query', { kind: 'trail' })) as { steps: readonly AuditEntry[] };
    for (const step of steps) checker.take(step);
    return [
      ...checker.violations.map(({ message }) => message),
      ...this.cluster.exits.map(({ reason }) => reason),
    ];
  }
}

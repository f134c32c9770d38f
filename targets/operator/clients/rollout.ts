/**
 * Client for the `rollout` and `migration` workloads. It changes the database's spec and also uses the
 * database.
 */

import type {
  ClientFactory,
  ClientProgram,
  Completion,
  Env,
  Invocation,
  NodeId,
} from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/system.ts';
import { Timers } from '../../shared/timers.ts';
import { type ApiClient, apiClientOf } from '../api/client.ts';
import { NAMESPACE } from '../api/objects.ts';
import { type ApiResponse, isRejected } from '../api/requests.ts';
import { databaseOf, GROUP, KIND } from '../databases.ts';
import type { Message } from '../messages.ts';
import { clientEnv, toSlots } from '../pod-network.ts';
import { settingsOf } from '../settings.ts';
import { failed } from './failed.ts';
import { OBSERVED_KINDS, observed } from './observed.ts';
import { Rebuilder } from './rebuilder.ts';
import { changeTo } from './table.ts';

type Done = (completion: Completion) => void;

const DATABASE = 'db';
const REF = { kind: KIND.cluster, namespace: NAMESPACE, name: DATABASE } as const;
/** Short timeouts, so that a short run exercises rollback and backups. */
const DEFAULT_SPEC = {
  rollBackAfterSeconds: 1,
  backups: { everySeconds: 15, keep: 1 },
} as const;
/** Maximum pending migrations. */
const OPEN_MIGRATIONS_MAX = 2;

export class RolloutClient implements ClientProgram<Message> {
  readonly #api: ApiClient;
  readonly #timers: Timers;
  readonly #rebuilder: Rebuilder;
  readonly #database: ClientProgram<RaftMessage>;
  readonly #slots: readonly NodeId[];
  readonly #defaults: object;

  /** `application` handles the operations on the database's data. */
  constructor(env: Env<Message>, node: NodeId, application: ClientFactory<RaftMessage>) {
    this.#api = apiClientOf(env, node);
    this.#timers = new Timers(env);
    this.#rebuilder = new Rebuilder(this.#api, { database: DATABASE, timers: this.#timers });
    const inner = clientEnv(env, DATABASE, { id: env.id });
    this.#slots = inner.nodes;
    this.#defaults = { replaceAfterSeconds: settingsOf(env).replaceAfterSeconds, ...DEFAULT_SPEC };
    const member = inner.nodes[env.nodes.indexOf(node)]!;
    this.#database = application(inner, member);
  }

  invoke(op: Invocation, done: Done): void {
    if (op.f === 'declare') this.#declare(op.value as object, done);
    else if (op.f === 'observe') this.#observe(done);
    else if (op.f === 'migrate') this.#migrate(done);
    else if (op.f === 'back-up') this.#rebuilder.backUp(done);
    else if (op.f === 'rebuild') this.#rebuilder.rebuild(done);
    else if (op.f === 'trail')
      this.#api.query({ kind: 'trail' }, (result) =>
        done(result.kind === 'trail' ? { type: 'ok', value: result.steps } : failed(result)),
      );
    else this.#database.invoke(op, done);
  }

  /** Like `kubectl apply`: reads the object and changes only the given fields. */
  #declare(spec: object, done: Done): void {
    this.#api.query({ kind: 'get', ref: REF }, (found) => {
      const settle = (result: ApiResponse) => {
        if (isRejected(result, 'Conflict', 'AlreadyExists')) this.#declare(spec, done);
        else done(result.kind === 'object' ? { type: 'ok' } : failed(result));
      };
      if (found.kind === 'object') {
        const object = { ...found.object, spec: { ...found.object.spec, ...spec } };
        this.#api.change({ kind: 'replace', object, part: 'spec' }, settle);
      } else if (isRejected(found, 'NotFound')) {
        const metadata = { name: DATABASE };
        const object = {
          apiVersion: GROUP,
          kind: KIND.cluster,
          metadata,
          spec: { ...this.#defaults, ...spec },
        };
        this.#api.change({ kind: 'create', object }, settle);
      } else done(failed(found));
    });
  }

  #migrate(done: Done): void {
    this.#api.query({ kind: 'list', kinds: [KIND.migration] }, (listed) => {
      const own =
        listed.kind === 'objects' ? listed.objects.filter((each) => databaseOf(each) === DATABASE) : null;
      if (own === null) done(failed(listed));
      else if (own.filter(({ status }) => status?.phase !== 'Complete').length >= OPEN_MIGRATIONS_MAX)
        done({ type: 'fail', error: 'precondition-failed' });
      else {
        const spec = { database: DATABASE, ...changeTo(own.length + 1) };
        const object = {
          apiVersion: GROUP,
          kind: KIND.migration,
          metadata: { name: `to-${spec.version}` },
          spec,
        };
        this.#api.change({ kind: 'create', object }, (result) =>
          done(result.kind === 'object' ? { type: 'ok', value: spec.version } : failed(result)),
        );
      }
    });
  }

  #observe(done: Done): void {
    this.#api.query({ kind: 'list', kinds: OBSERVED_KINDS }, (result) => {
      if (result.kind !== 'objects') done(failed(result));
      else done({ type: 'ok', value: observed(DATABASE, result.objects) });
    });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'pod') this.#database.onMessage(...toSlots(message, this.#slots));
    else if (message.kind === 'api' && message.message.kind === 'result')
      this.#api.onResponse(message.message.id, message.message.result);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#api.close();
    this.#database.close();
  }
}

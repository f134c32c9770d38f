/**
 * Wraps a workload's client, and sends random requests next to its operations: through the admin client, the
 * batching submitter and long polls. No workload has these. The reference model checks what the cluster does
 * with them, and this class what the client libraries send and return.
 */
import {
  BadInputError,
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
  Reader,
  scopedEnv,
  unreachable,
} from '../../../src/index.ts';
import { laneOf, type RaftMessage } from '../../raft/system.ts';
import { difference } from '../../shared/difference.ts';
import { RpcClient } from '../client/rpc-client.ts';
import { Submitter } from '../client/submitter.ts';
import type { Message } from '../messages.ts';
import { type Command, command, rejections } from '../rules/commands.ts';
import { type Query, queryCodec, result } from '../rules/queries.ts';
import type { JobSpec } from '../state/records.ts';
import { OperatorClient } from './operator.ts';
import { RandomRequests } from './random-requests.ts';

type Reply = Extract<RaftMessage, { kind: 'reply' }>;
type Request = Extract<RaftMessage, { kind: 'request' }>;

/** An admin operation, and the request that it stands for; null if it is invalid. */
interface AdminCall {
  readonly f: string;
  readonly argument: unknown;
  readonly request: Command | Query | null;
}

/** Each client has its own sessions. The submitter has the lanes before these. */
const LANE = { workload: 2, operator: 3, watcher: 4 } as const;
const CALLS_PER_OPERATION = 2;

function inLane(env: Env<Message>, lane: number, onRequest?: (request: Request) => void): Env<Message> {
  const wrap = (message: Message) => {
    if (message.kind === 'raft' && message.message.kind === 'request') onRequest?.(message.message);
    return message;
  };
  return { ...scopedEnv(env, { files: '', wrap }), id: lane === 0 ? env.id : `${env.id}.${lane}` };
}

function expectEqual(what: string, actual: unknown, expected: unknown): void {
  const found = difference(actual, expected);
  if (found !== undefined) unreachable('a client library breaks its contract', { difference: what + found });
}

export class Administrator implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #workload: ClientProgram<Message>;
  readonly #operator: CheckedOperator;
  readonly #submitter: CheckedSubmitter;
  readonly #watcher: RpcClient;
  readonly #requests: RandomRequests;
  #isWatching = false;
  #callsLeft = 0;

  constructor(env: Env<Message>, node: NodeId, workload: (env: Env<Message>) => ClientProgram<Message>) {
    this.#env = env;
    this.#workload = workload(inLane(env, LANE.workload));
    this.#operator = new CheckedOperator(env, node);
    this.#submitter = new CheckedSubmitter(env, node);
    this.#watcher = new RpcClient(inLane(env, LANE.watcher), node);
    this.#requests = new RandomRequests(env.random);
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    this.#workload.invoke(op, done);
    this.#callsLeft = CALLS_PER_OPERATION;
    this.#callOperator();
    if (!this.#env.random.chance(0.15)) return;
    const nowS = Math.floor(this.#env.now() / 1000);
    const jobs = [0, 1, 2, 3].map(() => this.#requests.job(nowS).spec);
    for (const job of [...jobs, ...jobs.map((each) => this.#requests.variantOf(each, nowS))])
      this.#submitter.submit(job);
    this.#watch(this.#env.random.chance(0.9) ? { kind: 'job', job: jobs[0]!.id } : { kind: 'shares' });
  }

  #watch(query: Query): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    this.#watcher.watch(query, (response) => {
      this.#isWatching = false;
      expectEqual('the result of a long poll', response, { kind: query.kind });
    });
  }

  #callOperator(): void {
    while (this.#operator.isIdle && this.#callsLeft > 0) {
      this.#callsLeft--;
      this.#operator.call(this.#randomCall());
    }
  }

  #randomCall(): AdminCall {
    const { random, nodes } = this.#env;
    const requests = this.#requests;
    const nowS = Math.floor(this.#env.now() / 1000);
    const written = (f: string, json: object, request: Command): AdminCall =>
      random.chance(0.1)
        ? { f, argument: requests.malformed(json), request: null }
        : { f, argument: json, request };
    const f = random.pick(OPERATIONS);
    if (f === 'submit') {
      const { json, spec } = requests.job(nowS);
      return written(f, json, { kind: f, jobs: [spec] });
    }
    if (f === 'tenant') {
      const { json, spec } = requests.tenant();
      return written(f, json, { kind: f, tenant: spec });
    }
    if (f === 'plan') {
      const { json, spec } = requests.schedule(nowS);
      if (random.chance(0.01)) return { f, argument: { ...json, missed: 'never' }, request: null };
      return written(f, json, { kind: f, schedule: spec });
    }
    const [job, schedule] = [requests.jobId(nowS), requests.scheduleId()];
    if (f === 'cancel' || f === 'retry' || f === 'job')
      return { f, argument: job, request: { kind: f, job } };
    if (f === 'unplan' || f === 'runs') return { f, argument: schedule, request: { kind: f, schedule } };
    if (f === 'shares' || f === 'ledger') return { f, argument: null, request: { kind: f } };
    // Every majority must keep a worker, for the workload's own jobs.
    if (f === 'unknown' || nodes.length < 3 || random.chance(0.2)) return { f, argument: '?', request: null };
    return { f, argument: nodes[0], request: { kind: 'drain', node: 1, isDraining: f === 'drain' } };
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'raft' || message.message.kind !== 'reply') return;
    const lane = laneOf(message.message.session);
    if (lane === LANE.workload) this.#workload.onMessage(from, message);
    else if (lane === LANE.watcher) this.#watcher.onMessage(from, message);
    else if (lane === LANE.operator) {
      this.#operator.onReply(from, message.message);
      this.#callOperator();
    } else this.#submitter.onReply(from, message.message);
  }

  close(): void {
    for (const client of [this.#workload, this.#operator, this.#submitter, this.#watcher]) client.close?.();
  }
}

const OPERATIONS = [
  ...([
    'plan',
    'plan',
    'plan',
    'plan',
    'plan',
    'plan',
    'plan',
    'plan',
    'submit',
    'submit',
    'submit',
  ] as const),
  ...(['tenant', 'tenant', 'cancel', 'retry', 'retry', 'job', 'unplan', 'runs', 'shares', 'ledger'] as const),
  ...(['drain', 'resume', 'resume', 'unknown'] as const),
] as const;

/** The admin client must send the request that its arguments mean, and return what the cluster replies. */
class CheckedOperator {
  readonly #client: OperatorClient;
  #expected: Command | Query | null = null;
  /** The request that awaits its reply. */
  #sent: Request | null = null;
  #outcome: unknown = null;
  #isClosed = false;

  constructor(env: Env<Message>, node: NodeId) {
    const own = inLane(env, LANE.operator, (request) => {
      this.#sent = request;
      const codec = request.f === 'command' ? command : queryCodec;
      if (!this.#isClosed) expectEqual('the request', codec.decode(new Reader(request.body)), this.#expected);
    });
    this.#client = new OperatorClient(own, node);
  }

  get isIdle(): boolean {
    return this.#expected === null;
  }

  call({ f, argument, request }: AdminCall): void {
    this.#expected = request;
    this.#run(() =>
      this.#client.invoke({ f, value: [argument] }, (completion) => {
        this.#outcome = completion;
      }),
    );
    expectEqual(`the outcome of ${f} ${JSON.stringify(argument)}`, this.#outcome, request ? null : 'error');
    expectEqual(`whether ${f} is sent`, this.#sent !== null, request !== null);
  }

  #run(action: () => void): void {
    this.#outcome = null;
    try {
      action();
    } catch (error) {
      if (!(error instanceof BadInputError)) throw error;
      this.#outcome = 'error';
    }
  }

  onReply(from: NodeId, reply: Reply): void {
    const [sent, request] = [this.#sent, this.#expected];
    const isFinal = reply.status === 'ok' && reply.sequence === sent?.sequence;
    const outcome = isFinal ? this.#onResult(sent, reply.body) : null;
    this.#run(() => this.#client.onMessage(from, { kind: 'raft', message: reply }));
    if (reply.status !== 'session-expired')
      expectEqual(`the outcome of ${request?.kind}`, this.#outcome, outcome);
    if (this.#outcome === null) return;
    this.#expected = null;
    this.#sent = null;
  }

  /** Returns the outcome that the caller must get now. `drain` has none until the worker is idle. */
  #onResult({ f }: Request, body: Uint8Array): unknown {
    const request = this.#expected!;
    this.#sent = null;
    if (f === 'query') {
      const value = result.decode(new Reader(body));
      if (value.kind !== 'worker') return { type: 'ok', value };
      return value.leases === 0 ? { type: 'ok', value: 'idle' } : null;
    }
    if (rejections.decode(new Reader(body))[0] !== '') return 'error';
    if (request.kind !== 'drain' || !request.isDraining) return { type: 'ok', value: 'done' };
    this.#expected = { kind: 'worker', node: request.node };
    return null;
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }
}

/** The submitter must send each job once, as soon as a lane is free, and return that job's own result. */
class CheckedSubmitter {
  static readonly #LANES = 2;
  readonly #submitter: Submitter;
  readonly #unsent: { readonly job: JobSpec; result?: string | null }[] = [];
  /** By session: its last request. */
  readonly #batches = new Map<string, { sequence: number; items: readonly { result?: string | null }[] }>();

  constructor(env: Env<Message>, node: NodeId) {
    const own = inLane(env, 0, ({ session, sequence, body }) => {
      if (this.#batches.get(session)?.sequence === sequence) return;
      const { jobs } = command.decode(new Reader(body)) as Extract<Command, { kind: 'submit' }>;
      const items = this.#unsent.splice(0, Math.max(1, jobs.length));
      expectEqual(
        'a batch',
        jobs.length === 0 ? null : jobs,
        items.map(({ job }) => job),
      );
      this.#batches.set(session, { sequence, items });
    });
    this.#submitter = new Submitter(own, node);
  }

  submit(job: JobSpec): void {
    const item: { readonly job: JobSpec; result?: string | null } = { job };
    this.#unsent.push(item);
    this.#submitter.submit(job, (rejection) => {
      item.result = rejection;
    });
    this.#checkLanes();
  }

  onReply(from: NodeId, reply: Reply): void {
    const batch = this.#batches.get(reply.session);
    this.#submitter.onMessage(from, { kind: 'raft', message: reply });
    if (reply.status === 'ok' && reply.sequence === batch?.sequence && batch.items[0]!.result !== null) {
      const results = batch.items.map((item) => item.result);
      expectEqual('the results of a batch', results, rejections.decode(new Reader(reply.body)));
    }
    this.#checkLanes();
  }

  #checkLanes(): void {
    const busy = [...this.#batches.values()].filter(({ items }) => items[0]?.result === undefined).length;
    if (this.#unsent.length > 0) expectEqual('the number of busy lanes', busy, CheckedSubmitter.#LANES);
  }

  close(): void {
    this.#submitter.close();
  }
}

/**
 * The clients of Maelstrom's workloads. Each turns an operation into requests, and the replies into a
 * completion. The interpreter applies the timeout.
 */
import { isDefinite } from '../../core/errors.ts';
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import { isRecord } from '../../core/record.ts';
import type { Env } from '../../env/env.ts';
import { canonical, exact, integerOf, type JsonObject, parseTyped } from '../../target/maelstrom/json.ts';
import { Message, SETUP } from '../../target/maelstrom/message.ts';
import type { ClientFactory, ClientProgram } from '../../target/target.ts';
import { ERROR_CODE, errorNamed } from './error-codes.ts';
import { anything, integer, listOf, mapOf, replyProblem, type Shape, tuple } from './reply-shape.ts';

/** A request, the fields of its successful reply, and what follows from that reply. */
interface Rpc {
  readonly request: JsonObject;
  readonly reply?: Readonly<Record<string, Shape>>;
  /** Default: the operation succeeded with the value of its invocation. */
  readonly onReply?: (reply: JsonObject) => Rpc | Completion;
  /** Overrides the outcome of an error reply. */
  readonly onError?: (code: number) => Completion | undefined;
}

type Translator = (op: Invocation) => Rpc | Completion;

class RpcClient implements ClientProgram<Message> {
  readonly servingNode: NodeId;
  readonly #env: Env<Message>;
  readonly #translate: Translator;
  #msgId: number;
  #pending: { readonly rpc: Rpc; readonly done: (completion: Completion) => void } | null = null;

  constructor(env: Env<Message>, node: NodeId, translate: Translator) {
    this.#env = env;
    this.servingNode = node;
    this.#translate = translate;
    this.#msgId = env.id === SETUP.client ? SETUP.lastMsgId : 0;
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    this.#proceed(this.#translate(op), done);
  }

  onMessage(_: NodeId, { bodyText }: Message): void {
    const body = parseTyped(bodyText) as JsonObject;
    const repliesTo = isRecord(body.in_reply_to) ? Number(body.in_reply_to.$float) : body.in_reply_to;
    if (this.#pending === null || repliesTo !== this.#msgId) return;
    const { rpc, done } = this.#pending;
    this.#pending = null;
    this.#proceed(stepAfter(rpc, body), done);
  }

  close(): void {
    this.#pending = null;
  }

  #proceed(step: Rpc | Completion, done: (completion: Completion) => void): void {
    if (!('request' in step)) {
      done(step);
      return;
    }
    this.#pending = { rpc: step, done };
    const body = { ...step.request, msg_id: ++this.#msgId };
    this.#env.send(this.servingNode, Message.of(this.#env.id, this.servingNode, body));
  }
}

function stepAfter({ request, reply = {}, onReply, onError }: Rpc, body: JsonObject): Rpc | Completion {
  if (body.type === 'error') {
    if (typeof body.code !== 'number') return malformed('the error has no integer "code"');
    const error = errorNamed(body.code);
    return onError?.(body.code) ?? { type: isDefinite(error) ? 'fail' : 'info', error };
  }
  const problem = replyProblem(body, `${request.type}_ok`, reply);
  return problem === undefined ? (onReply?.(body) ?? { type: 'ok' }) : malformed(problem);
}

/** The request may have taken effect. */
function malformed(problem: string): Completion {
  return { type: 'info', error: `malformed reply: ${problem}` };
}

function ok(value: unknown): Completion {
  return { type: 'ok', value };
}

/** A request whose result is one field of the reply. */
function query(request: JsonObject, field: string, shape: Shape): Rpc {
  return { request, reply: { [field]: shape }, onReply: (reply) => ok(reply[field]) };
}

function readList(field: string): Rpc {
  return { ...query({ type: 'read' }, field, listOf(anything)), onReply: (reply) => ok(reply[field] ?? []) };
}

/** Maelstrom treats no error of an add as definite. */
function add(fields: JsonObject): Rpc {
  return {
    request: { type: 'add', ...fields },
    onError: (code) => ({ type: 'info', error: errorNamed(code) }),
  };
}

const counter: Translator = ({ f, value }) =>
  f === 'add' ? add({ delta: value }) : query({ type: 'read' }, 'value', integer);

const linKv: Translator = ({ f, key, value }) => {
  if (f === 'write') return { request: { type: f, key, value } };
  if (f === 'cas') {
    const [from, to] = value as readonly unknown[];
    return { request: { type: f, key, from, to } };
  }
  return {
    ...query({ type: f, key }, 'value', anything),
    onError: (code) => (code === ERROR_CODE.keyDoesNotExist ? ok(null) : undefined),
  };
};

type MicroOp = readonly [f: string, key: unknown, value: unknown];

const transaction =
  (read: Shape): Translator =>
  ({ value }) => ({
    request: { type: 'txn', txn: value },
    reply: { txn: listOf(tuple(anything, anything, anything)) },
    onReply({ txn }) {
      const withoutResults = (ops: unknown) =>
        canonical(((ops ?? []) as MicroOp[]).map(([f, key, value]) => [f, key, f === 'r' ? null : value]));
      const isSame = withoutResults(txn) === withoutResults(value);
      if (!isSame) return malformed('"txn" does not repeat the micro-operations of the request');
      const areReadsValid = (txn as MicroOp[]).every(([f, , result]) => f !== 'r' || read.matches(result));
      return areReadsValid ? ok(txn) : malformed(`a read of "txn" must return ${read.name}`);
    },
  });

type LogEntries = Readonly<Record<string, readonly (readonly [offset: unknown, message: unknown])[] | null>>;

/** A consumer starts each key at offset 0, and commits what it has polled. */
function kafka(): Translator {
  let positions: JsonObject = {};
  const poll = (msgs: LogEntries): Rpc | Completion => {
    const polled = Object.entries(msgs).filter(([, entries]) => entries !== null && entries.length > 0);
    const completion = ok([['poll', Object.fromEntries(polled)]]);
    if (polled.length === 0) return completion;
    const highest = polled.map(([key, entries]) => {
      const offsets = entries!.map(([offset]) => integerOf(offset)!);
      return [key, offsets.reduce((most, offset) => (offset > most ? offset : most), 0n)] as const;
    });
    return {
      request: {
        type: 'commit_offsets',
        offsets: Object.fromEntries(highest.map(([key, offset]) => [key, exact(offset)])),
      },
      onReply() {
        const next = highest.map(([key, offset]) => [key, exact(offset + 1n)]);
        positions = { ...positions, ...Object.fromEntries(next) };
        return completion;
      },
    };
  };
  return ({ f, value }) => {
    if (f === 'send') {
      const [[, key, msg]] = value as [MicroOp];
      return {
        request: { type: f, key: String(key), msg },
        reply: { offset: integer },
        onReply: ({ offset }) => ok([[f, key, [offset, msg]]]),
      };
    }
    if (f === 'poll')
      return {
        request: { type: f, offsets: positions },
        reply: { msgs: mapOf(listOf(tuple(integer, anything))) },
        onReply: ({ msgs }) => poll(msgs as LogEntries),
      };
    const keys = ((isRecord(value) ? value.keys : value) as readonly unknown[]).map(String);
    const assign = (retained: JsonObject): Completion => {
      positions = Object.fromEntries(keys.map((key) => [key, retained[key] ?? 0]));
      return { type: 'ok' };
    };
    // As in Maelstrom, a seek to the beginning needs no request.
    if (isRecord(value)) return assign({});
    return {
      request: { type: 'list_committed_offsets', keys },
      reply: { offsets: mapOf(integer) },
      onReply: () => assign(positions),
    };
  };
}

function client(create: () => Translator): ClientFactory<Message> {
  return (env, node) => new RpcClient(env, node, create());
}

function stateless(translate: Translator): ClientFactory<Message> {
  return client(() => translate);
}

/** By workload. The first is the default. */
export const CLIENTS: Readonly<Record<string, ClientFactory<Message>>> = {
  'lin-kv': stateless(linKv),
  echo: stateless(({ value }) => query({ type: 'echo', echo: value }, 'echo', anything)),
  'unique-ids': stateless(() => ({
    ...query({ type: 'generate' }, 'id', anything),
    // To the checker, null is an id that was not recorded.
    onReply: ({ id }) => ok(id ?? 'null'),
  })),
  broadcast: stateless(({ f, value }) =>
    f === 'read' ? readList('messages') : { request: { type: f, message: value } },
  ),
  'g-set': stateless(({ f, value }) => (f === 'read' ? readList('value') : add({ element: value }))),
  'g-counter': stateless(counter),
  'pn-counter': stateless(counter),
  kafka: client(kafka),
  'txn-list-append': stateless(transaction(listOf(anything))),
  'txn-rw-register': stateless(transaction(anything)),
};

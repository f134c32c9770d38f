/** The services that nodes can use: three key-value stores and a timestamp oracle. They never fail. */
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import type { Env, NodeProgram, ProgramFactory } from '../../env/env.ts';
import { canonical, type JsonObject, stringifyExact } from '../../target/maelstrom/json.ts';
import { Message } from '../../target/maelstrom/message.ts';
import { ERROR_CODE } from './error-codes.ts';

/** How many of its latest states `seq-kv` may serve a request from. */
const SEQ_KV_STATES = 32;
const LWW_REPLICAS = 3;
/** The probability that a request to `lww-kv` makes one replica pull from another. */
const LWW_GOSSIP_RATIO = 0.3;

type Handler = (request: JsonObject, sender: NodeId) => JsonObject;

function failure(code: number, text: string): JsonObject {
  return { type: 'error', code, text };
}

function unsupported({ type }: JsonObject): JsonObject {
  return failure(ERROR_CODE.notSupported, `this service does not support ${canonical(type)}`);
}

/** The reply to a key-value request, and the value that it stores, if any. */
interface Applied {
  readonly reply: JsonObject;
  readonly stored?: unknown;
}

const KV_TYPES: readonly unknown[] = ['read', 'write', 'cas'];

/**
 * `current` is undefined if the key does not exist. An omitted field is null, even the key, as in Maelstrom.
 */
function apply(request: JsonObject, current: unknown): Applied {
  const { type, value, from, to } = request;
  if (!KV_TYPES.includes(type)) return { reply: unsupported(request) };
  if (type === 'write') return { reply: { type: 'write_ok' }, stored: value ?? null };
  if (current === undefined && !(type === 'cas' && request.create_if_not_exists === true))
    return { reply: failure(ERROR_CODE.keyDoesNotExist, 'key does not exist') };
  if (type === 'read') return { reply: { type: 'read_ok', value: current } };
  if (current === undefined || canonical(current) === canonical(from))
    return { reply: { type: 'cas_ok' }, stored: to ?? null };
  const text = `current value ${stringifyExact(current)} is not ${stringifyExact(from ?? null)}`;
  return { reply: failure(ERROR_CODE.preconditionFailed, text) };
}

function linearizableKv(): Handler {
  const values = new Map<string, unknown>();
  return (request) => {
    const key = canonical(request.key);
    const { reply, stored } = apply(request, values.get(key));
    if (stored !== undefined) values.set(key, stored);
    return reply;
  };
}

/**
 * A request is tried on a random past state, no older than the last one that its sender observed. If it
 * changes nothing there, that reply stands. Otherwise it executes on the latest state.
 */
function sequentialKv(random: Random): Handler {
  const values = new Map<string, unknown>();
  /** The latest changes, oldest first, each with the value that it replaced. */
  const undo: { readonly key: string; readonly before: unknown }[] = [];
  const observed = new Map<NodeId, number>();
  let version = 0;
  const changes = (before: unknown, { stored }: Applied) =>
    stored !== undefined && (before === undefined || canonical(before) !== canonical(stored));
  return (request, sender) => {
    const key = canonical(request.key);
    const oldest = Math.max(observed.get(sender) ?? 0, version - undo.length);
    const past = oldest + random.int(version - oldest + 1);
    const undone = undo.slice(undo.length - (version - past)).find((change) => change.key === key);
    const stale = undone === undefined ? values.get(key) : undone.before;
    const attempt = apply(request, stale);
    if (!changes(stale, attempt)) {
      observed.set(sender, past);
      return attempt.reply;
    }
    const before = values.get(key);
    const applied = apply(request, before);
    if (changes(before, applied)) {
      values.set(key, applied.stored);
      if (undo.push({ key, before }) >= SEQ_KV_STATES) undo.shift();
      version++;
    }
    observed.set(sender, version);
    return applied.reply;
  };
}

/** Each request goes to a random replica. Replicas merge at random, and the later write wins. */
function lastWriteWinsKv(random: Random): Handler {
  type Replica = Map<string, { readonly stamp: number; readonly value: unknown }>;
  const replicas = Array.from({ length: LWW_REPLICAS }, (): Replica => new Map());
  let stamp = 0;
  return (request) => {
    const key = canonical(request.key);
    const replica = random.pick(replicas);
    // Merging only the requested key is indistinguishable from merging all, one request at a time.
    const remote = random.chance(LWW_GOSSIP_RATIO) ? random.pick(replicas).get(key) : undefined;
    if (remote !== undefined && remote.stamp > (replica.get(key)?.stamp ?? 0)) replica.set(key, remote);
    const { reply, stored } = apply(request, replica.get(key)?.value);
    if (stored !== undefined) replica.set(key, { stamp: ++stamp, value: stored });
    return reply;
  };
}

function timestampOracle(): Handler {
  let next = 0;
  return (request) => (request.type === 'ts' ? { type: 'ts_ok', ts: next++ } : unsupported(request));
}

function service(create: (random: Random) => Handler): ProgramFactory<Message> {
  return (env: Env<Message>): NodeProgram<Message> => {
    const handle = create(env.random);
    return {
      onStart() {},
      onMessage(_, { src, body }) {
        env.send(src, Message.of(env.id, src, { ...handle(body, src), in_reply_to: body.msg_id }));
      },
    };
  };
}

/** By address. */
export const SERVICES: Readonly<Record<string, ProgramFactory<Message>>> = {
  'lin-kv': service(linearizableKv),
  'seq-kv': service(sequentialKv),
  'lww-kv': service(lastWriteWinsKv),
  'lin-tso': service(timestampOracle),
};

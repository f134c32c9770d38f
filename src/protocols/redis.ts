/** Decodes Redis's commands and replies, with transactions, scripts and subscriptions. */
import { createHash } from 'node:crypto';
import { type ByteStream, expectThat, type Parser } from './byte-stream.ts';
import type { Call, Outcome, RedisValue, Transaction } from './call.ts';
import { EVAL, HANDSHAKE, redisFacts } from './redis-facts.ts';
import { isRedisError, takeRespValue } from './resp.ts';
import { enqueue, PENDING_MAX, type ProtocolDecoder, remember, type Wire } from './wire.ts';

const [ARRAY, PUSH] = [0x2a, 0x3e];
const SUBSCRIPTION = /^([PS]?)(?:UN)?SUBSCRIBE$/;
const PUBLICATION = /^[PS]?MESSAGE$/;
/** After these commands, the server sends a stream in place of replies. */
const STREAMING = /^(P?SYNC|MONITOR)$/;
/** In the arguments of these commands, a credential can follow such a keyword. */
const ADMINISTRATION = /^(HELLO|MIGRATE|ACL|CONFIG|SENTINEL)$/;
const CREDENTIAL_KEYWORD = /auth|pass|setuser/i;

interface Pending {
  readonly call: Call;
  /** The server confirms a subscription once for each argument. */
  confirmations: number;
  /** The reply may repeat a credential. */
  readonly isSecret: boolean;
}

export function* startsRedis(client: ByteStream): Parser<boolean> {
  if (client.byteAt(0) !== ARRAY) return false;
  while (client.lineLength() === 0) yield;
  return /^\*\d+\r\n$/.test(client.peek(client.lineLength()).toString());
}

export class RedisDecoder implements ProtocolDecoder {
  readonly protocol = 'redis';
  readonly #wire: Wire;
  readonly #scripts: Map<string, string>;
  readonly #pending: Pending[] = [];
  #isInHandshake = true;
  /** From this call on, commands and replies no longer come in pairs. */
  #firstUnpaired: Call | undefined;
  #transaction: Transaction | undefined;
  /** The commands that the server has queued for EXEC. */
  #queued: Pending[] = [];
  #subscriptions = { channels: 0, patterns: 0, shards: 0 };
  /** RESP 2 has no type for pushes, so a subscriber recognizes them by their first word. */
  #hasArrayPushes = false;

  constructor(wire: Wire) {
    this.#wire = wire;
    this.#scripts = wire.options.scripts ?? new Map();
  }

  *requests(): Parser {
    const { client } = this.#wire;
    for (;;) {
      client.startMessage();
      while (client.available === 0) yield;
      expectThat(client.byteAt(0) === ARRAY);
      const items = yield* takeRespValue(client, true);
      expectThat(Array.isArray(items) && items.length > 0 && items.every(Buffer.isBuffer));
      this.#onCommand(items);
    }
  }

  *replies(): Parser {
    const wire = this.#wire;
    for (;;) {
      wire.server.startMessage();
      while (wire.server.available === 0) yield;
      const pending = this.#pending[0];
      if (pending === undefined && this.#firstUnpaired !== undefined) {
        if (STREAMING.test(this.#firstUnpaired.command)) wire.extendReply(this.#firstUnpaired);
        return;
      }
      const type = wire.server.byteAt(0);
      const isSubscriber = this.#hasArrayPushes || SUBSCRIPTION.test(pending?.call.command ?? '');
      if (pending === undefined || type === PUSH || (type === ARRAY && isSubscriber))
        this.#onPossiblePush(yield* takeRespValue(wire.server, true), type, pending);
      else {
        wire.extendReply(pending.call);
        this.#complete(pending, yield* takeRespValue(wire.server, wire.keepsValues));
      }
    }
  }

  #onCommand(items: readonly Buffer[]): void {
    const command = items[0]!.toString().toUpperCase();
    const omitsScript = !this.#wire.keepsValues && EVAL.test(command);
    const words = items.map((item, i) => (i === 1 && omitsScript ? '' : item.toString()));
    const source = this.#wire.keepsValues ? this.#scriptSource(command, words) : undefined;
    const isHandshake = this.#isInHandshake && HANDSHAKE.test(command);
    const secretStart = credentialIndex(command, words);
    const shownCount = isHandshake ? 1 : secretStart;
    const facts = redisFacts(words.slice(0, shownCount), source);
    const call = this.#wire.draft('redis', command, facts);
    call.text = source ?? '';
    call.parameters = items.slice(1, shownCount);
    call.isHandshake = isHandshake;
    call.isControl = facts.isHousekeeping;
    // Different scripts share a name, so each one counts as a write.
    call.hasEffect = EVAL.test(command) || facts.kind === 'write' || facts.kind === 'commit';
    this.#isInHandshake &&= call.isControl && facts.kind !== 'begin';
    call.transaction = this.#joinTransaction(call);
    if (STREAMING.test(command) || (command === 'CLIENT' && words[1]?.toUpperCase() === 'REPLY'))
      this.#firstUnpaired ??= call;
    if (this.#firstUnpaired === undefined)
      enqueue(this.#pending, { call, confirmations: words.length - 1, isSecret: secretStart !== undefined });
    this.#wire.options.onRequest?.(call);
  }

  /** Also remembers each script that the server receives. */
  #scriptSource(command: string, [, first = '', second]: readonly string[]): string | undefined {
    if (command.startsWith('EVALSHA')) return this.#scripts.get(first.toLowerCase());
    const source = EVAL.test(command) ? first : undefined;
    const loaded = command === 'SCRIPT' && first.toUpperCase() === 'LOAD' ? second : source;
    if (loaded !== undefined)
      remember(this.#scripts, createHash('sha1').update(loaded).digest('hex'), loaded);
    return source;
  }

  #joinTransaction(call: Call): Transaction | undefined {
    const { kind } = call.facts;
    if (kind === 'begin') this.#transaction ??= { begin: call };
    const transaction = this.#transaction;
    if (transaction !== undefined && (kind === 'commit' || kind === 'rollback' || call.command === 'RESET')) {
      transaction.end = call;
      this.#transaction = undefined;
    }
    return transaction;
  }

  #onPossiblePush(value: RedisValue, type: number, pending: Pending | undefined): void {
    const [first, , count] = Array.isArray(value) ? value : [];
    const word = String(first).toUpperCase();
    const prefix = SUBSCRIPTION.exec(word)?.[1];
    const left =
      prefix === undefined ? undefined : this.#countSubscriptions(prefix, Number(String(count)), type);
    if (left !== undefined && pending?.call.command === word) {
      this.#wire.extendReply(pending.call);
      // Without arguments, the command ends all subscriptions of its kind.
      if (pending.confirmations === 0 ? left === 0 : --pending.confirmations === 0)
        this.#complete(pending, value);
    } else if (pending === undefined || type === PUSH || left !== undefined || PUBLICATION.test(word))
      this.#wire.reportOneWay('server', isRedisError(value) ? 'error' : 'push', value);
    else this.#complete(pending, value);
  }

  /** Returns how many subscriptions of this kind remain. The server counts channels and patterns together. */
  #countSubscriptions(prefix: string, count: number, type: number): number {
    const counts = this.#subscriptions;
    const kind = prefix === 'S' ? 'shards' : prefix === 'P' ? 'patterns' : 'channels';
    counts[kind] = count - { shards: 0, patterns: counts.channels, channels: counts.patterns }[kind];
    this.#hasArrayPushes = type === ARRAY && counts.channels + counts.patterns + counts.shards > 0;
    return counts[kind];
  }

  #complete(pending: Pending, value: RedisValue): void {
    const { call } = pending;
    this.#pending.shift();
    this.#wire.extendReply(call);
    call.outcome = replyOutcome(pending, value);
    if (call.command === 'RESET') {
      this.#subscriptions = { channels: 0, patterns: 0, shards: 0 };
      this.#hasArrayPushes = false;
    }
    if (call.transaction === undefined || call === call.transaction.begin) return;
    if (call === call.transaction.end) {
      const results: readonly RedisValue[] = Array.isArray(value) ? value : [];
      for (const [i, each] of this.#queued.slice(0, results.length).entries())
        each.call.outcome = replyOutcome(each, results[i]!);
      this.#queued = [];
    } else if (!isRedisError(value) && this.#queued.length < PENDING_MAX) this.#queued.push(pending);
  }
}

/** The index of the first word that may be a credential. */
function credentialIndex(command: string, words: readonly string[]): number | undefined {
  if (command === 'AUTH') return 1;
  const keyword = ADMINISTRATION.test(command)
    ? words.findIndex((word) => CREDENTIAL_KEYWORD.test(word))
    : -1;
  return keyword < 0 ? undefined : keyword + 1;
}

function replyOutcome({ isSecret }: Pending, value: RedisValue): Outcome {
  if (!isRedisError(value)) return { value: isSecret && Array.isArray(value) ? [] : value };
  const error = isSecret ? { code: value.code, message: '' } : value;
  return { error, value: error };
}

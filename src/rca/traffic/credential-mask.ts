/**
 * Removes the credentials from decoded calls, before any text is made of them. The decoders already omit
 * logins and the headers with credentials. Each masked value gets an alias such as `***b`, so that equal
 * values stay equal, and different ones different.
 */
import { MASK, SECRET_NAME } from '../../core/credentials.ts';
import type { Call, CallError, HttpMessage, OneWayMessage, RedisValue, Value } from '../../protocols/call.ts';
import { type RedisFacts, redisFacts } from '../../protocols/redis-facts.ts';
import { isRedisError } from '../../protocols/resp.ts';
import { sqlFacts } from '../../protocols/sql/sql-facts.ts';
import { isIdentifier, joinedTokens, type SqlDialect, type Token } from '../../protocols/sql/tokens.ts';
import type { DraftCall } from '../../protocols/wire.ts';
import type { CallMask } from '../steps/dialogue.ts';

const NAME = new RegExp(
  `${SECRET_NAME.source}|sess|pwd|jwt|csrf|crypt|(private|access).?key|\\b(sid|sig|otp)\\b`,
  'i',
);
/** A name and what introduces its value, in JSON, a form, a query, XML or a Redis key. */
const FIELD = /(?<![\w%-])([\w%-]{1,64})\]?\\{0,8}["']?(?:\s{0,8}[:=>]\s{0,8}|\r\n\r\n)/g;
/** A list, an object or a string inside a string is not parsed, so the rest of the text goes with it. */
const FIELD_VALUE = /"(?:[^"\\]|\\.)*"?|'[^']*'?|[[{\\].*|[\w.-]+(?=,\s*"|\s*\})|[^&<"\r\n]+/sy;
export const SELF_EVIDENT =
  /(?<=\b(?:Basic|Bearer) )[\w+/=.~-]{8,}|\beyJ[\w.-]{16,}|(?<=:\/\/[^/:@\s]{0,64}:)[^/@\s]+(?=@)/g;
const HEADER = /^([\w-]{1,64}):(.*)$/gm;
const LONG_WORD = /[\w-]{8,}/g;
const ORDINARY_WORD = /^(?:[a-z_-]+|[A-Z][a-z]+)$/;
/** Ids, amounts and flags, which a diagnosis needs. */
const SMALL_VALUE = /^(?:-?\d{0,5}|[tf]|true|false|OK|QUEUED)$/;
/** The fields of a binary value, such as MessagePack, cannot be told apart, so all of it is masked. */
const BINARY = /[^\t\n\r -\xff]/;
const BINARY_NUMBER_BYTES = 8;
const NUMBER = /^-?[\d.]+$/;
const BEFORE_ALL_COLUMNS = new Set(['SELECT', 'DISTINCT', 'RETURNING', ',', '.']);

export class CredentialMask implements CallMask {
  readonly #aliases = new Map<string, string>();
  /** The distinctive words of credentials. They are masked wherever else they appear. */
  readonly #words = new Set<string>();
  /** The MULTI of each transaction whose reply may have a credential. */
  readonly #secretTransactions = new WeakSet<Call>();

  /** Learns from raw bytes, which have the headers that the decoder omits. */
  learn(data: Uint8Array): void {
    const text = latin1(data);
    if (!NAME.test(text)) return;
    for (const [, name, value] of text.matchAll(HEADER)) if (NAME.test(name!)) this.#learnWords(value!);
    this.#text(text);
  }

  maskCall(call: DraftCall): void {
    if (call.protocol === 'http') this.#maskHttp(call);
    else if (call.protocol === 'redis') this.#maskRedis(call);
    else this.#maskSql(call, call.protocol);
  }

  maskedMessage(message: OneWayMessage): OneWayMessage {
    return { ...message, value: message.value && this.#redisValue(message.value, false) };
  }

  #maskHttp(call: DraftCall): void {
    const path = (text: string): string =>
      this.#text(text).replace(/(?<=\/([^/?]{1,64})\/)[\w.~-]{8,}/g, (segment, name: string) =>
        NAME.test(name) ? this.#alias(segment) : segment,
      );
    // The response of an endpoint such as `/token` may be nothing but a credential.
    const isSecret = NAME.test(call.text.split('?', 1)[0]!);
    call.text = path(call.text);
    call.facts = { ...call.facts, reads: call.facts.reads.map(path), writes: call.facts.writes.map(path) };
    if (call.httpRequest) call.httpRequest = this.#httpMessage(call.httpRequest, isSecret);
    if (call.httpResponse) call.httpResponse = this.#httpMessage(call.httpResponse, isSecret);
  }

  #httpMessage(message: HttpMessage, isSecret: boolean): HttpMessage {
    const headers = [...message.headers].flatMap(([name, value]) =>
      NAME.test(name) ? [] : [[name, this.#text(value)] as const],
    );
    const whole = Buffer.concat(message.body.map(({ data }) => data));
    const masked = this.#value(whole, isSecret)!;
    // A credential may span two chunks, so the first chunk takes all of a masked body.
    const body = whole.equals(masked)
      ? message.body
      : [{ start: message.body[0]!.start, end: message.body.at(-1)!.end, data: masked }];
    return { ...message, headers: new Map(headers), body };
  }

  #maskRedis(call: DraftCall): void {
    const { command, parameters, outcome } = call;
    // The source of a script that is understood is shown only as an outline of its commands.
    const skipped = (call.facts as RedisFacts).script === undefined ? 0 : 1;
    const given = parameters.slice(skipped);
    const isSecret = given.some(isSecretName);
    const masked = this.#redisValue(given, false) as Value[];
    if (masked.some((each, i) => each !== given[i])) {
      call.parameters = [...parameters.slice(0, skipped), ...masked];
      call.facts = redisFacts([command, ...call.parameters.map(String)], call.text || undefined);
    }
    if (outcome?.value === undefined) return;
    const { end, begin } = call.transaction ?? {};
    if (isSecret && begin !== undefined) this.#secretTransactions.add(begin);
    const value = this.#redisValue(
      outcome.value,
      isSecret || (call === end && this.#secretTransactions.has(begin!)),
    );
    call.outcome = { value, error: isRedisError(value) ? value : undefined };
  }

  /** The decoders do not know which value belongs to which column, so one such column masks all values. */
  #maskSql(call: DraftCall, dialect: SqlDialect): void {
    const { tokens } = sqlFacts(call.text, dialect);
    const isSecret =
      tokens.length === 0 ||
      tokens.some((each) => (isIdentifier(each) || /^'[\w.-]+'$/.test(each.text)) && NAME.test(each.text));
    const hasUnnamedColumns = tokens.some(
      ({ key }, i) => key === '*' && BEFORE_ALL_COLUMNS.has(tokens[i - 1]?.key ?? ''),
    );
    const shown = ({ type, text }: Token): string => {
      if (type === 'unreadable') return text && `'${MASK}`;
      if (type !== 'string' && type !== 'number') return text;
      const content = text.replace(/^'|'$/g, '');
      const masked = this.#content(content, isSecret);
      return masked === content ? text : `'${masked.replace(/['\\]/g, '')}'`;
    };
    if (tokens.some((each) => shown(each) !== each.text)) call.text = joinedTokens(tokens, shown);
    call.parameters = call.parameters.map((each) => this.#value(each, isSecret));
    if (call.outcome === undefined) return;
    const { results = [], error } = call.outcome;
    // The fields of a JSON object have names of their own.
    const cell = (value: Value): Value =>
      this.#value(
        value,
        isSecret || (hasUnnamedColumns && !isJsonObject(value) && !NUMBER.test(String(value))),
      );
    call.outcome = {
      ...call.outcome,
      results: results.map((each) => ({ ...each, rows: each.rows?.map((row) => row.map(cell)) })),
      error: error && this.#error(error, isSecret),
    };
  }

  /** In a list, everything after a name such as `password` or `session:7` is masked. */
  #redisValue(value: RedisValue, isSecret: boolean): RedisValue {
    if (value === null || value instanceof Uint8Array) return this.#value(value, isSecret);
    if (isRedisError(value)) return this.#error(value, isSecret);
    const name = value.findIndex(isSecretName);
    return value.map((each, i) =>
      this.#redisValue(each, isSecret || (name >= 0 && i > name && !isOption(each))),
    );
  }

  /** A server may quote the value that it rejects. */
  #error(error: CallError, isSecret: boolean): CallError {
    return {
      ...error,
      message: this.#text(isSecret ? error.message.replace(/["'`(].*/s, MASK) : error.message),
    };
  }

  #value(value: Value, isSecret: boolean): Value {
    if (value === null) return null;
    const text = latin1(value);
    const masked = this.#content(text, isSecret || (text.length > BINARY_NUMBER_BYTES && BINARY.test(text)));
    return masked === text ? value : Buffer.from(masked, 'latin1');
  }

  #content(text: string, isSecret: boolean): string {
    if (SMALL_VALUE.test(text)) return text;
    return isSecret ? this.#alias(text) : this.#text(text);
  }

  #text(text: string): string {
    let [masked, end] = ['', 0];
    for (const { 0: start, 1: name, index } of NAME.test(text) ? text.matchAll(FIELD) : []) {
      FIELD_VALUE.lastIndex = index + start.length;
      const value = index >= end && NAME.test(name!) ? FIELD_VALUE.exec(text)?.[0] : undefined;
      if (value === undefined) continue;
      const [, quote = '', content] = /^(["']?)(.*?)\1?$/s.exec(value)!;
      if (!/^[[{\\]/.test(value)) this.#learnWords(content!);
      masked += text.slice(end, index + start.length) + quote + this.#alias(content!) + quote;
      end = index + start.length + value.length;
    }
    const plain = (masked + text.slice(end)).replace(SELF_EVIDENT, (each) => this.#alias(each));
    if (this.#words.size === 0) return plain;
    return plain.replace(LONG_WORD, (word) => (this.#words.has(word) ? this.#alias(word) : word));
  }

  #learnWords(credential: string): void {
    for (const word of credential.replace(/%[\dA-F]{2}/g, ' ').match(LONG_WORD) ?? [])
      if (!ORDINARY_WORD.test(word)) this.#words.add(word);
  }

  /** An alias has no digits, which a diagnosis would take for a client's value. */
  #alias(credential: string): string {
    if (!this.#aliases.has(credential)) {
      const letters = String(this.#aliases.size).replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!);
      this.#aliases.set(credential, MASK + letters);
    }
    return this.#aliases.get(credential)!;
  }
}

function latin1(data: Uint8Array): string {
  return Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1');
}

function isJsonObject(value: Value): boolean {
  return value !== null && latin1(value.subarray(0, 2)) === '{"';
}

function isSecretName(value: RedisValue): boolean {
  return value instanceof Uint8Array && !isJsonObject(value) && NAME.test(latin1(value));
}

/** Such as `NX`, on which the meaning of a command depends. */
function isOption(value: RedisValue): boolean {
  return value instanceof Uint8Array && /^[NXEP]X$/i.test(latin1(value));
}

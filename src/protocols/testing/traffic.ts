/**
 * Traffic for the decoders, and a transcript of what they make of it. A write is `>` for the client or `<`
 * for the server, and then its bytes in Latin-1. `tools/record-traffic.mjs` records `traffic.json`.
 */
import type { Call, DecoderOptions, OneWayMessage, RedisValue } from '../call.ts';
import { ConnectionDecoder } from '../decoder.ts';
import recorded from './traffic.json' with { type: 'json' };

export const TRAFFIC: Readonly<Record<keyof typeof recorded, readonly string[]>> = recorded;
export const STARTUP = '\0\0\0\x10\0\x03\0\0user\0u\0\0';

export function int32(value: number): string {
  return Buffer.from([value >> 24, value >> 16, value >> 8, value]).toString('latin1');
}

export function postgresPacket(type: string, body = ''): string {
  return type + int32(body.length + 4) + body;
}

export function mysqlPacket(sequence: number, body: string): string {
  return String.fromCharCode(body.length, 0, 0, sequence) + body;
}

export function redisCommand(...words: string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

export interface Decoded {
  readonly decoder: ConnectionDecoder;
  readonly calls: Call[];
  readonly messages: (Call | OneWayMessage)[];
}

export function decode(writes: readonly string[], options: DecoderOptions = {}): Decoded {
  const calls: Call[] = [];
  const messages: Decoded['messages'] = [];
  const decoder = new ConnectionDecoder({
    ...options,
    onRequest: (call) => calls.push(call) && messages.push(call),
    onOneWayMessage: (message) => messages.push(message),
  });
  for (const write of writes)
    decoder.write(write[0] === '>' ? 'client' : 'server', Buffer.from(write.slice(1), 'latin1'));
  return { decoder, calls, messages };
}

/** Cuts the writes into pieces with these sizes, in rotation. */
export function split(writes: readonly string[], sizes: readonly number[]): string[] {
  const pieces: string[] = [];
  for (const write of writes)
    for (let start = 1; start < write.length; start += pieces.at(-1)!.length - 1)
      pieces.push(write[0] + write.slice(start, start + sizes[pieces.length % sizes.length]!));
  return pieces;
}

/** `~` marks a handshake, `|` a call in a transaction, and `*` one with an effect. */
export function transcript({ messages }: Decoded): string[] {
  return messages.map((each) => {
    const parts = 'sender' in each ? [`${each.sender}:`, each.name, format(each.value)] : callParts(each);
    return parts.filter(Boolean).join(' ');
  });
}

function callParts(call: Call): unknown[] {
  const { outcome, parameters, httpRequest, httpResponse } = call;
  return [
    call.isHandshake && '~',
    call.transaction && '|',
    call.hasEffect && '*',
    call.name,
    parameters.length > 0 && format(parameters),
    httpRequest?.body.map(({ data }) => format(data)).join(''),
    outcome && '->',
    outcome?.results?.map(({ count, rows }) => (rows ? format(rows) : count)).join('; '),
    outcome?.isSkipped
      ? 'skipped'
      : format(outcome?.error ?? (call.isHandshake ? undefined : outcome?.value)),
    httpResponse?.body.map(({ data }) => format(data)).join(''),
  ];
}

function format(value: RedisValue | undefined): string {
  if (value === undefined) return '';
  if (value === null) return 'null';
  if (value instanceof Uint8Array) return Buffer.from(value).toString().replaceAll('\r\n', '⏎');
  return 'code' in value ? `!${value.code}` : `[${value.map(format).join(', ')}]`;
}

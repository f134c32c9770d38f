import { expect, it } from 'vitest';
import type { Codec } from './codec.ts';
import { list, record, text, uint, union } from './fields.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

type Message =
  | { readonly kind: 'put'; readonly keys: readonly string[] }
  | { readonly kind: 'get'; readonly keys: readonly string[] }
  | { readonly kind: 'ping' }
  | { readonly kind: 'ack'; readonly id: number };

it('decodes each kind of a union, from a shared record, an empty one or a hand-written codec', () => {
  const keyed = record({ keys: list(text) });
  const ack: Codec<{ id: number }> = {
    encode: ({ id }, to) => uint.encode(id, to),
    decode: (from) => ({ id: uint.decode(from) }),
  };
  const codec = union<Message>({ put: keyed, get: keyed, ping: record({}), ack });
  const messages: Message[] = [
    { kind: 'put', keys: ['a', 'b'] },
    { kind: 'get', keys: [] },
    { kind: 'ping' },
    { kind: 'ack', id: 7 },
  ];
  const writer = new Writer();
  list(codec).encode(messages, writer);
  expect([...writer.bytesView()]).toEqual([4, 0, 2, 1, 97, 1, 98, 1, 0, 2, 3, 7]);
  expect(list(codec).decode(new Reader(writer.bytesView()))).toStrictEqual(messages);
  expect(keyed.decode(new Reader(Uint8Array.of(0)))).toStrictEqual({ keys: [] });
});

import { deepStrictEqual } from 'node:assert';
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../target/maelstrom/json.ts';
import { Message } from '../../target/maelstrom/message.ts';
import { SERVICES } from './services.ts';
import { stubEnv } from './testing/stub-env.ts';

const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);

function open(name: string, seed = 0) {
  const { env, sent } = stubEnv(name, seed);
  const service = SERVICES[name]!(env);
  return (request: JsonObject, src = 'n0'): JsonObject => {
    service.onMessage(src, Message.of(src, name, { ...request, msg_id: 7 }));
    const reply = sent.pop()!;
    // `expect` is too slow for the 20,000 calls of this file.
    deepStrictEqual([reply.src, reply.dest, reply.body.in_reply_to], [name, src, 7]);
    return reply.body;
  };
}

describe('lin-kv', () => {
  it('reads, writes and compares structurally', () => {
    const call = open('lin-kv');
    const key = { a: 1, b: 2 };
    expect(call({ type: 'read', key })).toMatchObject({ type: 'error', code: 20 });
    expect(call({ type: 'cas', key, from: 1, to: 2 })).toMatchObject({ code: 20 });
    expect(call({ type: 'cas', key, from: 1, to: { x: 1, y: null }, create_if_not_exists: true }).type).toBe(
      'cas_ok',
    );
    expect(call({ type: 'cas', key, from: 1, to: 3, create_if_not_exists: true })).toMatchObject({
      code: 22,
    });
    expect(call({ type: 'cas', key: { b: 2, a: 1 }, from: { y: null, x: 1 }, to: 3 }).type).toBe('cas_ok');
    expect(call({ type: 'read', key })).toEqual({ type: 'read_ok', value: 3, in_reply_to: 7 });
    expect(call({ type: 'write', key, value: null }).type).toBe('write_ok');
    expect(call({ type: 'read', key })).toMatchObject({ value: null });
  });

  it('rejects other requests', () => {
    expect(open('lin-kv')({ type: 'delete', key: 1 })).toMatchObject({ code: 10 });
  });

  it('takes an omitted key as null', () => {
    const call = open('lin-kv');
    call({ type: 'write', value: 1 });
    expect(call({ type: 'read', key: null })).toMatchObject({ value: 1 });
  });
});

describe('seq-kv', () => {
  function afterWrites(seed: number) {
    const call = open('seq-kv', seed);
    for (let value = 1; value <= 100; value++) call({ type: 'write', key: 'x', value });
    return { call, read: (src: string) => call({ type: 'read', key: 'x' }, src).value as number };
  }

  it('serves stale reads from its last 32 states, and never goes back', () => {
    const firstReads = SEEDS.map((seed) => {
      const { read } = afterWrites(seed);
      const values = [read('n1'), read('n1'), read('n1')];
      expect(values).toEqual(values.toSorted((a, b) => a - b));
      expect(read('n0')).toBe(100);
      return values[0]!;
    });
    expect(Math.min(...firstReads)).toBeGreaterThanOrEqual(69);
    expect(Math.min(...firstReads)).toBeLessThan(80);
  });

  it('brings a sender up to date when it writes, and applies no stale cas', () => {
    for (const seed of SEEDS) {
      const { call, read } = afterWrites(seed);
      expect(call({ type: 'cas', key: 'x', from: 99, to: 0 }, 'n2')).toMatchObject({ code: 22 });
      call({ type: 'write', key: 'y', value: 1 }, 'n1');
      expect(read('n1')).toBe(100);
    }
  });
});

it('lww-kv serves stale reads, and converges on the last write', () => {
  const firstReads = SEEDS.map((seed) => {
    const call = open('lww-kv', seed);
    for (const value of [1, 2, 3]) call({ type: 'write', key: 'x', value });
    const values = Array.from({ length: 300 }, () => call({ type: 'read', key: 'x' }).value);
    expect(new Set(values.slice(-20))).toEqual(new Set([3]));
    return values[0];
  });
  expect(new Set(firstReads)).toEqual(new Set([undefined, 1, 2, 3]));
});

it('lin-tso counts from zero', () => {
  const call = open('lin-tso');
  expect([call({ type: 'ts' }), call({ type: 'ts' }, 'n1')]).toMatchObject([
    { type: 'ts_ok', ts: 0 },
    { ts: 1 },
  ]);
});

import { describe, expect, it } from 'vitest';
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { JsonObject } from '../../target/maelstrom/json.ts';
import { Message } from '../../target/maelstrom/message.ts';
import { CLIENTS } from './clients.ts';
import { stubEnv } from './testing/stub-env.ts';

/** Returns a function that performs an operation, replying to its requests in turn. */
function open(workload: string) {
  const { env, sent } = stubEnv('c1');
  const client = CLIENTS[workload]!(env, 'n0');
  return (op: Invocation, ...replies: JsonObject[]) => {
    let completion: Completion | undefined;
    sent.length = 0;
    client.invoke(op, (result) => {
      completion = result;
    });
    for (const reply of replies)
      client.onMessage('n1', Message.of('n1', 'c1', { in_reply_to: sent.at(-1)!.body.msg_id, ...reply }));
    return { completion, requests: sent.map(({ body }) => body) };
  };
}

const WRITE = { f: 'write', key: 1, value: 2 };
const READ = { f: 'read', value: null };

describe('a client', () => {
  it('records definite errors as fail, and all others as info', () => {
    const typeOf = (code: number) => open('lin-kv')(WRITE, { type: 'error', code }).completion!.type;
    expect([1, 10, 11, 12, 14, 20, 21, 22, 30].map(typeOf)).toEqual(Array(9).fill('fail'));
    expect([0, 13, 1000].map(typeOf)).toEqual(Array(3).fill('info'));
    expect(open('g-counter')({ f: 'add', value: 1 }, { type: 'error', code: 22 }).completion!.type).toBe(
      'info',
    );
  });

  it('ignores a reply to another request', () => {
    expect(open('lin-kv')(WRITE, { type: 'write_ok', in_reply_to: 99 }).completion).toBeUndefined();
  });

  it('reads a missing key as null, and a null list as empty', () => {
    expect(open('lin-kv')({ ...READ, key: 1 }, { type: 'error', code: 20 }).completion).toEqual({
      type: 'ok',
      value: null,
    });
    expect(open('broadcast')(READ, { type: 'read_ok', messages: null }).completion).toEqual({
      type: 'ok',
      value: [],
    });
  });

  it.each([
    [{ type: 'read' }, 'its type is "read", not "read_ok"'],
    [{ type: 'read_ok' }, 'read_ok has no "value"'],
    [{ type: 'read_ok', value: '1' }, '"value" of read_ok must be an integer'],
    [{ type: 'read_ok', value: 1, delta: 1 }, 'read_ok has the unexpected field "delta"'],
    [{ type: 'read_ok', value: 1, msg_id: null }, '"msg_id" of read_ok must be an integer'],
    [{ type: 'error' }, 'the error has no integer "code"'],
  ])('treats the reply %j as indeterminate', (reply, problem) => {
    expect(open('g-counter')(READ, reply).completion).toEqual({
      type: 'info',
      error: `malformed reply: ${problem}`,
    });
  });

  it('rejects a transaction that comes back changed', () => {
    const { completion } = open('txn-rw-register')(
      { f: 'txn', value: [['w', 1, 2]] },
      { type: 'txn_ok', txn: [['w', 1, 3]] },
    );
    expect(completion).toMatchObject({ type: 'info', error: expect.stringContaining('does not repeat') });
  });

  it('of kafka commits what it polled, and advances only then', () => {
    const perform = open('kafka');
    const poll = { f: 'poll', value: [['poll']] };
    const polled = {
      type: 'poll_ok',
      msgs: {
        0: [
          [3, 9],
          [5, 8],
        ],
        1: null,
      },
    };
    perform({ f: 'assign', value: ['0', '1'] }, { type: 'list_committed_offsets_ok', offsets: {} });
    expect(perform(poll, polled, { type: 'error', code: 11 }).completion!.type).toBe('fail');
    expect(perform(poll, polled, { type: 'commit_offsets_ok' })).toMatchObject({
      requests: [{ offsets: { 0: 0, 1: 0 } }, { type: 'commit_offsets', offsets: { 0: 5 } }],
      completion: { type: 'ok', value: [['poll', { 0: polled.msgs[0] }]] },
    });
    expect(perform(poll).requests).toMatchObject([{ offsets: { 0: 6, 1: 0 } }]);
    const seek = perform({ f: 'assign', value: { keys: ['0'], seek: 'beginning' } });
    expect(seek).toEqual({ completion: { type: 'ok' }, requests: [] });
    expect(perform(poll).requests[0].offsets).toEqual({ 0: 0 });
  });
});

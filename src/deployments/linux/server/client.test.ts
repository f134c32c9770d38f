import { describe, expect, it } from 'vitest';
import type { AsyncClient } from '../../../core/client.ts';
import type { Completion } from '../../../core/history/op.ts';
import { ServerClientProcess } from './client.ts';

function completionOf(open: () => AsyncClient, errors = {}) {
  const client = new ServerClientProcess({ node: 'n1', open, errors, onError() {}, onDone() {} });
  return new Promise<Completion>((done) => client.invoke({ f: 'write', key: 1, value: 2 }, done));
}

const withCode = (code: string) => Object.assign(new Error(code), { code });
const throwing = (error: unknown) => () => ({ invoke: () => Promise.reject(error) });

describe('an error thrown by a client', () => {
  it.each(['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'constructor'])(
    'is indefinite if its code %s is not declared',
    async (code) => {
      for (const error of [withCode(code), new TypeError('fetch failed', { cause: withCode(code) })])
        expect(await completionOf(throwing(error))).toEqual({
          type: 'info',
          error: 'client-error',
          message: expect.any(String),
        });
    },
  );

  it('has the declared meaning, also as the cause of another error', async () => {
    const error = new TypeError('fetch failed', { cause: withCode('ECONNREFUSED') });
    const completion = await completionOf(throwing(error), { ECONNREFUSED: 'connection-refused' });
    expect(completion).toEqual({ type: 'fail', error: 'connection-refused' });
  });

  it('is definite while connecting, because the operation was never sent', async () => {
    const completion = await completionOf(() => {
      throw withCode('ETIMEDOUT');
    });
    expect(completion).toEqual({
      type: 'fail',
      error: 'connection-refused',
      message: expect.stringContaining('no connection: '),
    });
  });
});

it.each([
  [undefined, 'n1'],
  ['n3', 'n3'],
])('a client whose servingNode is %s is recorded as served by %s', async (servingNode, expected) => {
  const open = (): AsyncClient => ({ servingNode, invoke: async () => ({ type: 'ok' }) });
  const client = new ServerClientProcess({ node: 'n1', open, errors: {}, onError() {}, onDone() {} });
  await new Promise((done) => client.invoke({ f: 'read' }, done));
  expect(client.servingNode).toBe(expected);
});

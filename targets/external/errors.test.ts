/** What the history records for each error of a client library, over mock connections. */
import { MongoClient, MongoNetworkError, MongoServerSelectionError } from 'mongodb';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ServerClientProcess } from '../../src/deployments/linux/server/client.ts';
import mongodb from './mongodb/index.ts';
import postgres from './postgres-replica/index.ts';
import { RedisClient } from './redis/client.ts';
import redis from './redis/index.ts';
import { OPERATIONS } from './redis/operations.ts';
import { SqlClient, WORK } from './shared/sql.ts';

const APPEND = { f: 'txn', value: [['append', 1, 1]] };
const UNAVAILABLE = { type: 'fail', error: 'unavailable' };
const CONFLICT = { type: 'fail', error: 'txn-conflict' };
const INDETERMINATE = { type: 'info', error: 'client-error', message: expect.any(String) };

function completionOf({ errors }, open, op = APPEND) {
  const process = new ServerClientProcess({ node: 'n1', open, errors, onError() {}, onDone() {} });
  return new Promise((resolve) => process.invoke(op, resolve));
}

describe('an SQL transaction', () => {
  it.each([
    ['40001', /UPDATE/, CONFLICT],
    ['40P01', /UPDATE/, CONFLICT],
    ['23505', /INSERT/, CONFLICT],
    ['40001', /COMMIT/, CONFLICT],
    ['42P01', /UPDATE/, UNAVAILABLE],
    ['57P01', /UPDATE|ROLLBACK/, UNAVAILABLE],
    ['57P01', /COMMIT/, INDETERMINATE],
    ['ER_CHECKREAD', /UPDATE/, CONFLICT],
    ['ER_LOCK_WAIT_TIMEOUT', /UPDATE/, CONFLICT],
    ['ER_LOCK_DEADLOCK', /COMMIT/, CONFLICT],
    ['ER_LOCK_WAIT_TIMEOUT', /BEGIN/, UNAVAILABLE],
    ['ER_UNKNOWN_COM_ERROR', /UPDATE/, UNAVAILABLE],
    ['ER_UNKNOWN_COM_ERROR', /./, UNAVAILABLE],
    ['ER_ERROR_DURING_COMMIT', /COMMIT/, INDETERMINATE],
  ])('with the error %s at %s', async (code, statements, expected) => {
    const run = async (text) => {
      if (statements.test(text)) throw Object.assign(new Error('refused'), { code });
      return { rows: [], changed: 0 };
    };
    const open = () => new SqlClient({ run, close() {} }, WORK.append);
    expect(await completionOf(postgres, open)).toEqual(expected);
  });
});

describe('a Redis transaction', () => {
  const reply = (message, fields) => Object.assign(new Error(message), { name: 'ReplyError', ...fields });
  const aborted = (...reasons) =>
    reply('EXECABORT Transaction discarded because of previous errors.', {
      previousErrors: reasons.map((reason) => reply(reason)),
    });

  it.each([
    ['is refused by a replica', aborted('READONLY no writes'), { type: 'fail', error: 'not-leader' }],
    ['lacks replicas', aborted('NOREPLICAS too few'), UNAVAILABLE],
    ['is refused at EXEC', reply('EXECABORT Transaction discarded because of: LOADING data'), UNAVAILABLE],
    ['has an undeclared error', aborted('ERR unknown command'), INDETERMINATE],
    ['loses its connection', new Error('Connection is closed.'), INDETERMINATE],
  ])('that %s', async (_, error, expected) => {
    const connection = { multi: () => ({ rpush() {}, exec: () => Promise.reject(error) }), disconnect() {} };
    expect(await completionOf(redis, () => new RedisClient(connection, OPERATIONS.append))).toEqual(expected);
  });
});

describe('a MongoDB write', () => {
  const stepDown = Object.assign(new Error('shutting down'), { code: 91 });

  it.each([
    ['finds no primary', new MongoServerSelectionError('timed out', {}), UNAVAILABLE],
    ['finds none after an error', new MongoServerSelectionError('', { error: stepDown }), UNAVAILABLE],
    ['loses its connection', new MongoNetworkError('closed'), INDETERMINATE],
  ])('that %s', async (_, error, expected) => {
    const collection = () => ({ updateOne: () => Promise.reject(error) });
    const connect = vi.spyOn(MongoClient, 'connect');
    connect.mockResolvedValue({ db: () => ({ collection }), on() {}, close() {} });
    onTestFinished(() => connect.mockRestore());
    const open = () => mongodb.clients.set({ nodes: [], settings: {} });
    expect(await completionOf(mongodb, open, { f: 'add', key: 0, value: 1 })).toEqual(expected);
  });
});

import { expect, it } from 'vitest';
import { redisCommand as command, postgresPacket as packet, STARTUP, TRAFFIC } from '../testing/traffic.ts';
import { type StepEvent, StepWatcher } from './step-watcher.ts';

/** A write starts with `>` for the client or `<` for the server. */
function watch(writes: readonly string[]) {
  const [events, handshakes]: [StepEvent[], StepEvent[]] = [[], []];
  const watcher = new StepWatcher(
    () => ({ node: 'api', isFromClient: false }),
    (event) => (event.step.isHandshake ? handshakes : events).push(event),
  );
  const client = { isActiveOpen: true, peer: null, readByteCount: 0, reconnectedNs: -1 };
  const server = { isActiveOpen: false, peer: client, readByteCount: Infinity, reconnectedNs: -1 };
  for (const write of writes)
    watcher.onWrite(write[0] === '>' ? client : server, Buffer.from(write.slice(1), 'latin1'));
  return { watcher, events, handshakes };
}

/** An asterisk marks a request with an effect. */
function names(...writes: string[]): string[] {
  const { events } = watch(writes.map((each) => `>${each}`));
  return events.map(({ step }) => (step.hasEffect ? `* ${step.name}` : step.name));
}

const queries = (...all: string[]) => names(STARTUP, ...all.map((sql) => packet('Q', `${sql}\0`)));
const summary = ({ at, step, offset }: StepEvent) => `${at} ${step.name} @${offset}`;

it('names a COMMIT by the last write of its transaction, which has no effect before it', () => {
  expect(queries('BEGIN', 'SELECT n FROM t1 FOR UPDATE', 'UPDATE t1 SET n = 2', 'COMMIT')).toEqual([
    'BEGIN',
    'SELECT n FROM t1 FOR UPDATE',
    'UPDATE t1 SET n = ?',
    '* COMMIT after UPDATE t1',
  ]);
  expect(queries('BEGIN', 'DELETE FROM a', 'ROLLBACK', 'BEGIN', 'COMMIT').at(-1)).toBe('COMMIT');
  expect(queries('BEGIN', 'ROLLBACK', 'DELETE FROM a').at(-1)).toBe('* DELETE FROM a');
});

it.each([
  ["INSERT INTO t VALUES (1, -2.5,\n 'it''s')", '* INSERT INTO t VALUES (?)'],
  ["ALTER USER u PASSWORD 'secret", '* ALTER USER u PASSWORD ?'],
  ['SELECT $tag$ secret $tag$, $$ secret $$', 'SELECT ?'],
  ['/* request 7f3a */ SELECT a FROM t WHERE id IN ($1, $2)', 'SELECT a FROM t WHERE id IN (?)'],
  ['SAVEPOINT trx12', 'SAVEPOINT ?'],
  ['release savepoint "s140_x3"; RELEASE sp_a', 'release savepoint ?; RELEASE ?'],
  ['ROLLBACK WORK TO SAVEPOINT active_record_1', 'ROLLBACK WORK TO SAVEPOINT ?'],
  ['DECLARE "c_7f" NO SCROLL CURSOR FOR SELECT a FROM t', 'DECLARE ? NO SCROLL CURSOR FOR SELECT a FROM t'],
  ['FETCH FORWARD 100 FROM c_7f; CLOSE c_7f; CLOSE ALL', 'FETCH FORWARD ? FROM ?; CLOSE ?; CLOSE ALL'],
  ['DELETE FROM t WHERE CURRENT OF c_7f', '* DELETE FROM t WHERE CURRENT OF ?'],
  [
    'PREPARE s4 AS SELECT a FROM t; DEALLOCATE PREPARE s4',
    'PREPARE ? AS SELECT a FROM t; DEALLOCATE PREPARE ?',
  ],
  ["PREPARE TRANSACTION 'tx-9'", '* PREPARE TRANSACTION ?'],
  ['EXECUTE add_order(7)', '* EXECUTE add_order(?)'],
])('leaves out the values of %j', (sql, name) => {
  expect(queries(sql)).toEqual([name]);
});

it('names Redis commands by the prefix of their key, and leaves out credentials', () => {
  const pipeline = command('MULTI') + command('lpush', 'jobs', '7') + command('EXEC');
  const writes = [
    command('AUTH', 'secret'),
    command('GET', 'user:7'),
    pipeline,
    command('EVAL', 'x', '1', 'lock:a'),
  ];
  expect(names(...writes)).toEqual(['GET user:*', '* LPUSH jobs', '* EXEC', '* EVAL lock:*']);
});

it('names HTTP requests without their keys and bodies, and any other protocol as data', () => {
  const writes = [
    'POST /v1/orders/17/items?token=a HTTP/1.1\r\nContent-Length: 7\r\n\r\n',
    '{"a":1}',
    'GET / HTTP/1.1\r\n\r\n',
  ];
  expect(names(...writes)).toEqual(['* POST /v1/orders/*', 'GET /']);
  expect(names('\x16\x03\x01')).toEqual(['* data']);
});

it('reports each reply of a pipeline in the write in which it begins', () => {
  const pipeline = command('GET', 'a') + command('INCR', 'b') + command('BLPOP', 'c', '0');
  const { events } = watch([`>${pipeline}`, '<$-1\r\n:1', '<7\r\n']);
  expect(events.slice(3).map(summary)).toEqual(['reply GET a @0', 'reply INCR b @5']);
});

it('keeps handshakes apart from the other steps', () => {
  const { watcher, handshakes, events } = watch(TRAFFIC.mysql.slice(0, 3));
  expect(handshakes.map(summary)).toEqual(['reply greeting @0', 'request login @0', 'reply login @0']);
  expect([events, watcher.steps]).toEqual([[], []]);
  expect(watcher.handshakeSteps).toMatchObject([{ name: 'greeting' }, { name: 'login', protocol: 'mysql' }]);
});

it('takes an opaque write for the reply to the requests before it', () => {
  expect(watch(['<hello', '>a', '<b', '<c']).events.map(summary)).toEqual([
    'request data @0',
    'reply data @0',
  ]);
  const replica = [`>${command('PSYNC', '?')}`, '<\n', `>${command('REPLCONF', 'ACK')}`, '<stream'];
  expect(watch(replica).events.map(summary)).toEqual([
    'request PSYNC @0',
    'reply PSYNC @0',
    'request REPLCONF ACK @0',
    'reply REPLCONF ACK @0',
  ]);
});

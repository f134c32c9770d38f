import { expect, it } from 'vitest';
import { RequestNamer } from './request-namer.ts';

const int32 = (value) => Buffer.from([value >> 24, value >> 16, value >> 8, value]);
const packet = (type, body) => Buffer.concat([Buffer.from(type), int32(body.length + 4), Buffer.from(body)]);
const command = (...words) =>
  `*${words.length}\r\n${words.map((each) => `$${each.length}\r\n${each}\r\n`).join('')}`;

function postgres() {
  const namer = new RequestNamer();
  namer.onWrite(Buffer.concat([int32(8), int32(80877103)]));
  namer.onWrite(Buffer.concat([int32(16), int32(3 << 16), Buffer.from('user\0u\0\0')]));
  return namer;
}

/** An asterisk marks a request with an effect. */
function namesOf(namer, ...writes) {
  return writes
    .flatMap((data) => namer.onWrite(Buffer.from(data)))
    .map(({ name, hasEffect }) => (hasEffect ? `* ${name}` : name));
}

const queries = (...all) => namesOf(postgres(), ...all.map((sql) => packet('Q', `${sql}\0`)));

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
  ["ALTER USER u PASSWORD 'secret", 'ALTER USER u PASSWORD ?'],
  ['SELECT $tag$ secret $tag$, $$ secret $$', 'SELECT ?'],
  ['/* request 7f3a */ SELECT a FROM t WHERE id IN ($1, $2)', 'SELECT a FROM t WHERE id IN (?)'],
])('leaves out the values of %j', (sql, name) => {
  expect(queries(sql)).toEqual([name]);
});

it('names each execution of a prepared statement', () => {
  const bind = packet('B', '\0add\0\0\0');
  const first = Buffer.concat([packet('P', 'add\0INSERT INTO t VALUES ($1)\0\0\0'), bind, packet('S', '')]);
  expect(namesOf(postgres(), first, bind)).toEqual(Array(2).fill('* INSERT INTO t VALUES (?)'));
});

it("recognizes MySQL by its server's greeting", () => {
  const namer = new RequestNamer();
  namer.onGreeting(Buffer.from('\x05\0\0\0\n11.4'));
  const writes = [
    '\x05\0\0\x01login',
    '\x09\0\0\0\x03SELECT 1',
    '\x0e\0\0\0\x16DELETE FROM t',
    '\x05\0\0\0\x17\x01\0\0\0',
  ];
  expect(namesOf(namer, ...writes)).toEqual(['SELECT ?', '* DELETE FROM t']);
});

it('names Redis commands by the prefix of their key, and leaves out credentials', () => {
  const pipeline = command('MULTI') + command('lpush', 'jobs', '7') + command('EXEC');
  const writes = [
    command('AUTH', 'secret'),
    command('GET', 'user:7'),
    pipeline,
    command('EVAL', 'x', '1', 'lock:a'),
  ];
  expect(namesOf(new RequestNamer(), ...writes)).toEqual([
    'GET user:*',
    '* LPUSH jobs',
    '* EXEC',
    '* EVAL lock:*',
  ]);
});

it('names HTTP requests without their keys and bodies, and any other protocol as data', () => {
  const writes = ['POST /v1/orders/17/items?token=a HTTP/1.1\r\n\r\n', '{"a":1}', 'GET / HTTP/1.1\r\n\r\n'];
  expect(namesOf(new RequestNamer(), ...writes)).toEqual(['* POST /v1/orders/*', 'GET /']);
  expect(namesOf(new RequestNamer(), '\x16\x03\x01')).toEqual(['* data']);
});

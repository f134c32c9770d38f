import { expect, it } from 'vitest';
import { fileDescriber } from './database-files.ts';
import { fileSteps } from './file-steps.ts';

const WAL = 'pg_wal/000000010000000000000001';
const SELECT = '*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n';

function write(path, text = '{"a":1}', offset = 0) {
  const data = Buffer.from(text, 'latin1');
  return { kind: 'file', node: 'n1', timeNs: 0, stack: [], call: 'write', paths: [path], data, offset };
}

it.each([
  [`/pg/${WAL}`, "PostgreSQL's write-ahead log", write('/pg/global/pg_control')],
  ['base/5/16384', "PostgreSQL's data file", write('global/pg_control')],
  ['db/ib_logfile0', "InnoDB's redo log", write('db/ibdata1')],
  ['#innodb_redo/#ib_redo9', "InnoDB's redo log", write('ibdata1')],
  ['appendonly.aof', "Redis's append-only file", write('appendonly.aof', SELECT, 90)],
  ['a.db-wal', "SQLite's write-ahead log", write('a.db', 'SQLite format 3\0')],
  ['a.db-wal', "SQLite's write-ahead log", write('a.db-wal', '\x37\x7f\x06\x82\x00\x2d\xe2\x18')],
])('calls %s %s, but never by its name alone', (path, description, evidence) => {
  const described = (...actions) => fileDescriber([...actions, write(path)])('n1', path);
  expect(described(evidence)).toBe(description);
  expect(described()).toBeUndefined();
  expect(described({ ...evidence, node: 'n2' })).toBeUndefined();
  expect(described({ ...evidence, paths: [`other/${evidence.paths[0]}`] })).toBeUndefined();
});

it('follows a rename, and ignores magic bytes in the middle of a file', () => {
  const rename = { kind: 'file', node: 'n1', call: 'rename', paths: ['temp', 'dump'] };
  const described = (offset) => fileDescriber([write('temp', 'REDIS0010\xfa', offset), rename])('n1', 'dump');
  expect([0, 512].map(described)).toEqual(["Redis's snapshot", undefined]);
});

it('names the file in the steps of a write and of its loss', () => {
  const written = write('a.aof', SELECT);
  const losses = [{ path: 'a.aof', before: written.data, after: written.data.subarray(0, 3) }];
  const actions = [written, { kind: 'power-loss', node: 'n1', timeNs: 1, losses }];
  expect(fileSteps(actions, new Set(), [], fileDescriber(actions)).steps.map(({ title }) => title)).toEqual([
    "loses the last 20 bytes of Redis's append-only file a.aof (3 remain)",
    "write Redis's append-only file a.aof",
  ]);
});

it.each([
  ['a.db-journal', "SQLite's rollback journal"],
  ['a.db-wal', "SQLite's write-ahead log"],
])('does not call %s a database when a recovery reads the first page from it', (path, description) => {
  const page = write('a.db', 'SQLite format 3\0');
  const read = { ...page, call: 'read', paths: [path], offset: undefined };
  expect(fileDescriber([page, read])('n1', path)).toBe(description);
});

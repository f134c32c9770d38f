/** Described clients against real servers, whose libraries round values or need commands by default. */
import { expect, it, onTestFinished } from 'vitest';
import { resolveClients } from '../../src/clients/described-client.ts';
import { mariadb, postgres } from '../../src/roles/index.ts';
import { describedClientOf } from '../../src/target/described-client.ts';
import { isInstalled } from '../installed.ts';
import { scaled } from '../tiers.ts';
import { freePort, RealServer } from './real-server.ts';

const NODE = { id: 'n1', host: '127.0.0.1', nodes: [], settings: {}, installFolder: '' };

/** The add changes the row only if every saved value has gone back unchanged. */
const SQL = {
  setUp: [
    'CREATE TABLE c (id bigint, seen timestamp(6), price decimal(30, 20), doc json, n int)',
    `INSERT INTO c VALUES
       (9007199254740993, '2020-01-02 03:04:05.678901', 0.10000000000000000001, '{"id":9007199254740993}', 0)`,
  ],
  add: [
    { sql: 'SELECT * FROM c', save: { id: 'id', seen: 'seen', price: 'price', inner: 'doc.id' } },
    'UPDATE c SET n = {value} WHERE id = {id} AND seen = {seen} AND price = {price} AND id = {inner}',
  ],
  read: 'SELECT n FROM c',
};

const CASES = [
  [
    'PostgreSQL gets saved values back unchanged',
    'psql',
    (port) => postgres({ port }).command(NODE),
    'postgres',
    SQL,
  ],
  [
    'Redis needs no INFO command',
    'redis-server',
    (port) => ({
      run: `redis-server --bind ${NODE.host} --port ${port} --rename-command INFO hidden`.split(' '),
    }),
    'redis',
    { add: 'INCRBY n {value}', read: 'GET n' },
  ],
];
const MARIADB = [
  'MariaDB gets saved values back unchanged',
  'mariadb-install-db',
  (port) => mariadb({ port }).command(NODE),
  'mysql',
  { ...SQL, database: 'test' },
];

for (const [title, program, command, protocol, section] of scaled(CASES, [...CASES, MARIADB])) {
  if (!isInstalled(program)) {
    it.skip(`NOT TESTED, it needs ${program}: ${title}`, () => {});
    continue;
  }
  it(title, { timeout: 180_000 }, async () => {
    const port = await freePort();
    const server = new RealServer(await command(port));
    const clients = resolveClients({ counter: { [protocol]: { ...section, port } } }, () => []);
    const session = describedClientOf({ clients }, 'counter').open({});
    const client = session.client(NODE);
    onTestFinished(async () => {
      client.close();
      await server.kill();
    });
    await server.start();
    await expect.poll(() => session.setUp([NODE]), { interval: 100, timeout: 60_000 }).toBeUndefined();
    expect(await client.invoke({ f: 'add', value: 7 })).toEqual({ type: 'ok' });
    expect(await client.invoke({ f: 'read' })).toEqual({ type: 'ok', value: 7 });
  });
}

import { describe, expect, it } from 'vitest';
import { addressAt, urlOf, withRolesResolved } from '../target/server-target.ts';
import { mariadb, postgres, redis } from './index.ts';

const NODE = {
  id: 'db-1',
  role: 'db',
  host: '10.0.0.1',
  nodes: [],
  settings: { sync: 'off' },
  installFolder: '',
};

describe.each([postgres, mariadb])('$name', (role) => {
  it('passes the values of a user as arguments and files, and never in a script', () => {
    const value = `$(touch x); 'a' "b"`;
    const plain = role({ schema: 'SELECT 1' }).command(NODE);
    const odd = role({ schema: value, database: 'shop', config: { comment: value } }).command(NODE);
    expect(odd.run.slice(0, 3)).toEqual(plain.run.slice(0, 3));
    expect(odd.run.at(-1)).toMatch(/comment=\$\(touch x\); 'a' "b"$/);
    expect(odd.files['initialize.sh']).toBe(plain.files['initialize.sh']);
    expect(odd.files['schema/inline.sql']).toBe(value);
  });

  it('prepares the same disk whatever the configuration and the address', () => {
    const { run, ...first } = role({ schema: 'SELECT 1' }).command(NODE);
    const other = role({ schema: 'SELECT 1', config: { a: 1 } }).command({ ...NODE, host: '10.0.0.2' });
    expect({ ...other, run }).toEqual({ ...first, run });
  });
});

it('lets a configuration replace a default, in any spelling, and read the settings', () => {
  const config = ({ settings }) => ({ synchronous_commit: settings.sync, fsync: true });
  expect(postgres({ config }).command(NODE).run.slice(-3)).toEqual([
    'synchronous_commit=off',
    '-c',
    'fsync=on',
  ]);
  const { run } = mariadb({ config: { innodb_log_file_size: '8M' } }).command(NODE);
  expect(run.filter((word) => word.includes('log-file-size'))).toEqual(['--innodb-log-file-size=8M']);
  const { files } = redis({ port: 7000, config: { appendfsync: 'everysec', save: ['9 1', '3 10'] } }).command(
    NODE,
  );
  expect(files['redis.conf']).toBe(
    'bind 10.0.0.1\nport 7000\nprotected-mode no\nappendonly yes\nappendfsync everysec\nsave 9 1\nsave 3 10\n',
  );
});

it.each([
  [() => postgres({ shema: '' }), /the postgres role: .*"shema".*schema/],
  [() => postgres('CREATE TABLE a ()'), /options must be an object/],
  [() => postgres({ schema: 'db/schema.sql' }), /give "db\/schema.sql" as schemaFile/],
  [() => mariadb({ schemaFile: '/missing/a.sql' }), /cannot read schemaFile: .*\/missing\/a.sql/],
  [() => mariadb({ database: 'a`b' }), /database must be a name/],
  [() => redis({ schema: '' }), /the redis role: .*"schema"/],
  [() => redis({ port: 0 }), /port must be an integer/],
  [() => redis({ config: { port: 1 } }).command(NODE), /as the option "port"/],
  [() => redis({ config: { bind: '0.0.0.0' } }).command(NODE), /cannot change bind/],
  [() => redis({ config: { save: '\nbind *' } }).command(NODE), /save in config must be .* one line/],
  [() => postgres({ config: ({ settings }) => ({ a: settings.typo }) }).command(NODE), /a in config must be/],
])('rejects %s', (create, message) => {
  expect(create).toThrow(message);
});

it('gives a target the installations and the URLs of its roles', () => {
  const roles = {
    db: mariadb({ database: 'shop' }),
    cache: redis(),
    api: { command: () => ({ run: ['api'] }) },
  };
  const given = { name: 'shop', install: { from: 'app', programs: ['api'] }, roles, clients: {} };
  const target = { ...withRolesResolved(given), kind: 'server' };
  expect(target.install).toEqual({
    from: 'app',
    programs: ['api', 'mariadb-install-db', 'mariadb', 'redis-server'],
    packages: ['mariadb-server', 'redis-server'],
  });
  const nodes = Object.keys(roles).map((role, i) =>
    addressAt(target, { id: `${role}-1`, role }, `10.0.0.${i}`),
  );
  expect(urlOf({ nodes }, 'db')).toBe('mysql://root@10.0.0.0:3306/shop');
  expect(urlOf({ nodes }, 'cache-1')).toBe('redis://10.0.0.1:6379');
  expect(() => urlOf({ nodes }, 'api')).toThrow('the role "api" has no url');
  expect(() => urlOf({ nodes }, 'cach')).toThrow(/"cach".*cache/);
});

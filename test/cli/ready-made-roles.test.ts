/** Ready-made roles in a YAML target, as far as no server must run. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { addressAt, layoutOf } from '../../src/target/server-target.ts';
import { InProcessUser } from './in-process.ts';

const CLIENTS = "clients: { set: { redis: { add: 'SADD s {value}', read: SMEMBERS s } } }";

async function commandsOf(text: string, files = {}) {
  const user = new InProcessUser({ 'target.yaml': `${text}\n${CLIENTS}`, ...files });
  const { plugin } = await new Catalog().target(path.join(user.dir, 'target.yaml'));
  const nodes = layoutOf(plugin, 1).map((node, i) => addressAt(plugin, node, `10.0.0.${i}`));
  const commandOf = (node) =>
    plugin.command({ ...node, nodes, settings: { sync: 'off' }, installFolder: '' });
  return Object.fromEntries(nodes.map((node) => [node.id, commandOf(node)]));
}

it('fills the placeholders of a configuration, leaves a schema alone, and passes the URL on', async () => {
  const text = `settings: { sync: 'on' }
clientRole: api
roles:
  db:
    use: postgres
    schemaFile: tables.sql
    schema: SELECT '{env.unset}'
    port: 5000
    config: { synchronous_commit: '{settings.sync}' }
  api: { run: 'api {db.url} {db.port}', ports: [80] }`;
  const commands = await commandsOf(text, { 'tables.sql': 'SELECT 1' });
  expect(commands['api-1'].run).toEqual(['api', 'postgres://postgres@10.0.0.0:5000/postgres', '5000']);
  expect(commands['db-1'].run.at(-1)).toBe('synchronous_commit=off');
  expect(commands['db-1'].files).toMatchObject({
    'schema/tables.sql': 'SELECT 1',
    'schema/inline.sql': "SELECT '{env.unset}'",
  });
});

it('takes one role at the top of the file', async () => {
  const commands = await commandsOf('use: redis\nconfig: { appendonly: false }');
  expect(commands['redis-1'].files['redis.conf']).toContain('\nappendonly no\n');
});

it.each([
  ['use: postgress', /line 1: .*one of postgres, mariadb, redis/],
  ['use: redis\nschema: SELECT 1', /line 2: schema: the redis role: unknown option "schema"/],
  ['use: redis\nconfg: {}', /line 2: .*"confg".*config/],
  ['roles:\n  db:\n    use: mariadb\n    schemaFile: no.sql', /line 4: roles\.db\.schemaFile: .*cannot read/],
  ["use: redis\nconfig: { save: '{settings.save}' }", /line 2: .*placeholder "settings\.save"/],
  ["roles:\n  a: { run: 'a {a.url}', ports: [80] }", /line 2: .*placeholder "a\.url"/],
])('rejects %j with its line', async (text, message) => {
  await expect(commandsOf(text)).rejects.toThrow(message);
});

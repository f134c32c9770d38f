/** Described clients on real servers in the simulator, where `step` can lose the reply to a COMMIT. */
import { describe, expect, it } from 'vitest';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { User } from '../cli/user.ts';
import { isInstalled } from '../installed.ts';

const FAULTS =
  '--on sim --nemesis step,kill --nemesis-interval 1 -t 6 --rate 30 --op-timeout 1 --recovery 5 --seed 1';

const SCHEMA = `
CREATE TABLE registers (id int PRIMARY KEY, n int);
CREATE TABLE lists (id int PRIMARY KEY, elements text);
CREATE TABLE seen (id int PRIMARY KEY);
CREATE TABLE shipments (n int);`;

/** `ok` must also undo the first statement of a repeated submission. */
const sqlClients = (protocol, duplicate, upsert, database) => ({
  effects: {
    [protocol]: {
      database,
      submit: [
        'INSERT INTO shipments VALUES ({value})',
        { sql: 'INSERT INTO seen VALUES ({value})', ok: duplicate },
      ],
      effects: 'SELECT n FROM shipments',
    },
  },
  register: {
    [protocol]: {
      database,
      read: 'SELECT n FROM registers WHERE id = {key}',
      write: `INSERT INTO registers VALUES ({key}, {value}) ${upsert} n = {value}`,
      cas: 'UPDATE registers SET n = {value} WHERE id = {key} AND n = {expected}',
    },
  },
  append: {
    [protocol]: {
      database,
      isolation: 'serializable',
      read: 'SELECT elements FROM lists WHERE id = {key}',
      append: [
        {
          sql: `UPDATE lists SET elements = CONCAT(elements, ' ', CAST({value|string} AS char(9))) WHERE id = {key}`,
          ok: { rows: 1 },
        },
        'INSERT INTO lists VALUES ({key}, {value|string})',
      ],
    },
  },
});

const moduleOf = (role, options, clients) => `import { ${role} } from 'faultline';
const roles = { db: ${role}(${JSON.stringify(options)}) };
export default { name: '${role}', roles, clients: ${JSON.stringify(clients)} };`;

const MOSQUITTO = `run: mosquitto -c broker.conf
ports: [1883]
files: { broker.conf: "listener {port} {host}\\nallow_anonymous true\\nuser root\\n" }
clients: { queue: { mqtt: {} } }`;

const FILES = {
  'postgres.ts': moduleOf(
    'postgres',
    { schema: SCHEMA, config: { deadlock_timeout: '20ms' } },
    sqlClients('postgres', '23505', 'ON CONFLICT (id) DO UPDATE SET'),
  ),
  'mariadb.ts': moduleOf(
    'mariadb',
    { schema: SCHEMA },
    sqlClients('mysql', 'ER_DUP_ENTRY', 'ON DUPLICATE KEY UPDATE', 'test'),
  ),
  'redis.ts': moduleOf(
    'redis',
    {},
    { counter: { redis: { add: ['MULTI', 'INCRBY c{key} {value}', 'EXEC'], read: 'GET c{key}' } } },
  ),
  'mosquitto.yaml': MOSQUITTO,
};

describe.each([
  [
    'postgres.ts',
    'psql',
    [
      ['effects', FAULTS, 0],
      ['register', FAULTS, 0],
      ['append', FAULTS, 0],
    ],
  ],
  [
    'mariadb.ts',
    'mariadb',
    [
      ['effects', FAULTS, 0],
      ['append', '--on sim -t 3 --rate 30 --seed 1', 0],
    ],
  ],
  ['redis.ts', 'redis-server', [['counter', FAULTS, 0]]],
  // Without persistence, the broker keeps its messages only as long as it runs.
  [
    'mosquitto.yaml',
    'mosquitto',
    [
      ['queue', FAULTS.replace('step,kill', 'reset,pause'), 0],
      ['queue', `${FAULTS.replace('step,', '')} --backlog 500`, 1],
    ],
  ],
])('%s', { timeout: 600_000 }, (file, program, runs) => {
  const obstacle = whyNoAddon() ?? (isInstalled(program) ? undefined : `it needs ${program}`);
  if (obstacle !== undefined) {
    it.skip(`NOT TESTED, ${obstacle}`, () => {});
    return;
  }

  it.each(runs)('%s with %s exits with %i', async (workload, options, expected) => {
    const { exitCode, stdout, stderr } = await new User(FILES).run(
      `test ./${file} -w ${workload} ${options} --no-report`,
    );
    expect(exitCode, stdout + stderr).toBe(expected);
    if (options === FAULTS) expect(stdout).toMatch(/info [1-9]/);
    if (expected === 1) expect(stdout).toMatch(/lost.*same trace hash/s);
  });
});

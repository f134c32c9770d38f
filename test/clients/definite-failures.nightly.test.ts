import { mariadb, postgres } from '../../src/roles/index.ts';
import { testDefiniteFailures } from './definite-failures.ts';
import { freePort } from './real-server.ts';

const schema = 'CREATE TABLE a (n int); CREATE TABLE b (n int);';
const STATEMENT = { add: 'INSERT INTO a VALUES ({value})', read: 'SELECT n FROM a' };
const TRANSACTION = {
  isolation: 'serializable',
  add: ['SELECT 1', 'INSERT INTO b VALUES ({value})'],
  read: 'SELECT n FROM b',
};

testDefiniteFailures({
  name: 'PostgreSQL',
  program: 'psql',
  command: (node, port) => postgres({ port, schema }).command(node),
  workload: 'set',
  descriptions: [{ postgres: STATEMENT }, { postgres: TRANSACTION }],
});

testDefiniteFailures({
  name: 'MariaDB',
  program: 'mariadb-install-db',
  command: (node, port) => mariadb({ port, schema }).command(node),
  workload: 'set',
  descriptions: [STATEMENT, TRANSACTION].map((each) => ({ mysql: { ...each, database: 'test' } })),
});

testDefiniteFailures({
  name: 'Mosquitto',
  program: 'mosquitto',
  command: ({ host }, port) => ({
    run: ['mosquitto', '-c', 'broker.conf'],
    files: {
      'broker.conf': `listener ${port} ${host}\nallow_anonymous true\npersistence true\nautosave_on_changes true\nautosave_interval 1\n`,
    },
  }),
  workload: 'queue',
  descriptions: [
    { mqtt: { topic: 'a' }, wait: 0.3 },
    {
      mqtt: { topic: 'b', qos: 2, enqueue: { json: { n: '{value}' } }, dequeue: { result: 'n' } },
      wait: 0.3,
    },
  ],
});

/** Debian's `rabbitmq-server` on PATH is a wrapper for the system's own broker. */
const RABBITMQ = '/usr/lib/rabbitmq/bin/rabbitmq-server';

testDefiniteFailures({
  name: 'RabbitMQ',
  program: RABBITMQ,
  command: async ({ host }, port) => ({
    // Its own port mapper stays in the process group, and ends with it.
    run: [
      'sh',
      '-c',
      `export RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins; epmd & exec ${RABBITMQ}`,
    ],
    environment: {
      ERL_EPMD_ADDRESS: host,
      ERL_EPMD_PORT: String(await freePort()),
      RABBITMQ_DIST_PORT: String(await freePort()),
      RABBITMQ_NODENAME: 'test@localhost',
      RABBITMQ_NODE_IP_ADDRESS: host,
      RABBITMQ_NODE_PORT: String(port),
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:
        '+S 1 +sbwt none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    },
  }),
  workload: 'queue',
  descriptions: [{ amqp: {}, wait: 0.3 }],
});

/** A single Redis server from Debian, with an append-only file. */
import { redis as redisRole, type ServerNode, type ServerTarget } from '../../../src/index.ts';
import { ERRORS, type Operation, RedisClient } from './client.ts';
import { connect } from './connection.ts';
import { OPERATIONS } from './operations.ts';

// The server is the system under test, so no restart policy covers up its exits.
const { install, ports, command, ready } = redisRole({
  config: ({ settings }) => ({ appendfsync: settings.appendfsync! }),
});

const client = (operation: Operation) => async (node: ServerNode) =>
  new RedisClient(await connect(node.host), operation);

const redis: ServerTarget = {
  name: 'redis',
  summary: 'a single Redis server from Debian, with an append-only file',
  nodeCount: 1,
  install,
  ports,
  command,
  ready,
  clients: {
    register: client(OPERATIONS.register),
    set: client(OPERATIONS.set),
    append: client(OPERATIONS.append),
  },
  errors: ERRORS,
  settings: {
    appendfsync: {
      doc: 'when the append-only file is synced: before each reply, every second, or when the kernel flushes it',
      default: 'everysec',
      choices: ['always', 'everysec', 'no'],
    },
  },
};

export default redis;

/** A single Redis server from Debian, with an append-only file. */
import type { ClientDescription, ServerTarget } from '../../../src/index.ts';
import { redis as redisRole } from '../../../src/server-sdk.ts';
import { ERRORS, RedisClient } from './client.ts';
import { connect } from './connection.ts';
import { OPERATIONS, SWAP } from './operations.ts';

// The server is the system under test, so no restart policy covers up its exits.
const { install, ports, command, ready } = redisRole({
  config: ({ settings }) => ({ appendfsync: settings.appendfsync! }),
});

const redis: ServerTarget<ClientDescription> = {
  name: 'redis',
  summary: 'a single Redis server from Debian, with an append-only file',
  nodeCount: 1,
  install,
  ports,
  command,
  ready,
  clients: {
    // These descriptions are known to fit, and their check would start the server once more.
    register: {
      redis: {
        read: 'GET register:{key}',
        write: 'SET register:{key} {value}',
        cas: { command: ['EVAL', SWAP, 1, 'register:{key}', '{expected}', '{value}'] },
      },
      check: false,
    },
    set: { redis: { add: 'SADD set:{key} {value}', read: 'SMEMBERS set:{key}' }, check: false },
    append: async ({ host }) => new RedisClient(await connect(host), OPERATIONS.append),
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

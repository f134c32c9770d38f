/** A single Redis server from Debian, with an append-only file. */
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { ERRORS, type Operation, RedisClient } from './client.ts';
import { connect, PORT, withConnection } from './connection.ts';
import { OPERATIONS } from './operations.ts';

function command({ host, settings }: ServerNode): ServerCommand {
  const options = {
    bind: host,
    port: PORT,
    'protected-mode': 'no',
    save: '',
    appendonly: 'yes',
    appendfsync: settings.appendfsync!,
  };
  return {
    run: [
      'redis-server',
      ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ],
  };
}

const client = (operation: Operation) => async (node: ServerNode) =>
  new RedisClient(await connect(node.host), operation);

const redis: ServerTarget = {
  name: 'redis',
  summary: 'a single Redis server from Debian, with an append-only file',
  nodeCount: 1,
  install: { programs: ['redis-server'], packages: ['redis-server'] },
  ports: [PORT],
  command,
  setUp: async (nodes) => {
    for (const node of nodes) await withConnection(node, (each) => each.ping());
  },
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

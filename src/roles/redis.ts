/** The ready-made role for Redis. */
import type { ServerCommand, ServerNode } from '../target/server-target.ts';
import {
  checkOptions,
  configOf,
  type Dialect,
  type ReadyMadeRole,
  ROLE_OPTIONS,
  type RoleOptions,
} from './options.ts';
import { converse } from './probe.ts';

const DIALECT: Dialect = {
  role: 'redis',
  defaults: { 'protected-mode': false, appendonly: true, appendfsync: 'always', save: '' },
  reserved: ['bind', 'daemonize', 'requirepass'],
  booleans: ['no', 'yes'],
  canonical: (name) => name.toLowerCase(),
};

/** A role that runs Redis with an append-only file, which it syncs before each reply. */
export function redis(options: RoleOptions = {}): ReadyMadeRole {
  checkOptions(DIALECT.role, options, ROLE_OPTIONS);
  const { port = 6379 } = options;
  const command = (node: ServerNode): ServerCommand => {
    const lines = [['bind', node.host], ['port', String(port)], ...configOf(DIALECT, options, node)];
    return {
      // Sentinel and CONFIG REWRITE need a file.
      files: { 'redis.conf': lines.map(([name, value]) => `${name} ${value || '""'}\n`).join('') },
      run: ['redis-server', 'redis.conf'],
    };
  };
  return {
    install: { programs: ['redis-server'], packages: ['redis-server'] },
    ports: [port],
    command,
    ready: (node) => ping(node, port),
    restart: 'always',
    url: ({ host }) => `redis://${host}:${port}`,
  };
}

/** Redis accepts connections while it loads its data, and responds with LOADING. */
function ping(node: ServerNode, port: number): Promise<void> {
  return converse(node, port, {
    opening: Buffer.from('*1\r\n$4\r\nPING\r\n'),
    onReceived(bytes) {
      const [, type, text] = /^(.)(.*)\r\n/.exec(bytes.toString()) ?? [];
      if (type !== undefined && type !== '+') throw new Error(text);
      return type === '+';
    },
  });
}

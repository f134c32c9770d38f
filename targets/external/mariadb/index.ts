/** A single MariaDB server from Debian. */
import type { ClientDescription, RoleConfig, ServerNode, ServerTarget } from '../../../src/index.ts';
import { mariadb as mariadbRole } from '../../../src/server-sdk.ts';
import { SCHEMA, sqlClients } from '../postgres/clients.ts';

export function config({ settings }: ServerNode): RoleConfig {
  return {
    'max-connections': 200,
    'innodb-flush-log-at-trx-commit': settings.flushLogAtCommit!,
    'innodb-snapshot-isolation': settings.snapshotIsolation!,
  };
}

// The server is the system under test, so no restart policy covers up its exits.
const { install, ports, command, ready } = mariadbRole({ schema: SCHEMA, config });

const mariadb: ServerTarget<ClientDescription> = {
  name: 'mariadb',
  summary: 'a single MariaDB server from Debian',
  nodeCount: 1,
  install,
  ports,
  command,
  ready,
  clients: sqlClients('mysql'),
  settings: {
    isolation: {
      doc: 'transaction isolation level',
      default: 'repeatable read',
      choices: ['serializable', 'repeatable read', 'read committed'],
    },
    snapshotIsolation: {
      doc: 'innodb_snapshot_isolation: whether repeatable read aborts a write to a row changed since the snapshot',
      default: 'OFF',
      choices: ['ON', 'OFF'],
    },
    flushLogAtCommit: {
      doc: '1: write and sync the log at commit; 2: write at commit, sync every second; 0: do both every second',
      default: 1,
      choices: [0, 1, 2],
    },
  },
};

export default mariadb;

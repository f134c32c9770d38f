/** The ready-made role for PostgreSQL. Its scripts are constant, and get a user's values as arguments. */
import type { CommandLine, ServerCommand, ServerNode } from '../target/server-target.ts';
import {
  checkOptions,
  configOf,
  DATABASE_OPTIONS,
  type DatabaseRoleOptions,
  type Dialect,
  type ReadyMadeRole,
  schemaFiles,
} from './options.ts';
import { converse } from './probe.ts';

const USER = 'postgres';
const PROTOCOL_VERSION = 3 << 16;
const HEADER_BYTES = 5;
/** Debian keeps each major version in a directory of its own, outside PATH. */
const DEBIAN_SERVER = '/usr/lib/postgresql/[1-9][0-9]/bin/postgres';

const DIALECT: Dialect = {
  role: 'postgres',
  // At every start, the server opens as many files as it may, to count them.
  defaults: { unix_socket_directories: '', max_files_per_process: 100 },
  reserved: ['listen_addresses'],
  booleans: ['off', 'on'],
  canonical: (name) => name.toLowerCase().replaceAll('-', '_'),
};

/** Variables such as PGPORT and PGSSLMODE describe the user's own databases, not the one under test. */
const PRELUDE = `
case $(export -p) in *' PG'*) unset $(env | sed -n 's/^\\(PG[A-Z_]*\\)=.*/\\1/p') PGDATA ;; esac
for server in ${DEBIAN_SERVER}; do PATH=\${server%/*}:$PATH; done
command -v postgres >/dev/null || { echo 'cannot find PostgreSQL' >&2; exit 1; }
`;

/**
 * A crash can leave the lock file empty or torn. No process outlives its node, so any lock is stale.
 * On Linux, one `syncfs` spares the recovery from a crash one sync per file.
 */
const START = `${PRELUDE}
rm -f pg/postmaster.pid
read -r version <pg/PG_VERSION
[ -d /proc/self ] && [ "$version" -ge 14 ] && set -- -c recovery_init_sync_method=syncfs "$@"
exec postgres -D pg "$@"`;

/**
 * $1: the database, $2: libraries to preload, then the schema's files. psql runs them, because only it
 * divides any script into statements correctly. The path of a Unix socket has at most about 100 bytes.
 */
const INITIALIZE = `${PRELUDE}
initdb -D pg -U ${USER} --auth=trust --encoding=UTF8 --no-locale --no-sync >/dev/null || exit
echo 'host all,replication all all trust' >> pg/pg_hba.conf
database=$1 libraries=$2
shift 2
if [ $# -gt 0 ] || [ "$database" != postgres ]; then
  sockets=$PWD
  case $PWD in *[!A-Za-z0-9/._-]*) isOdd=yes ;; *) isOdd= ;; esac
  if [ \${#PWD} -gt 80 ] || [ "$isOdd" ]; then sockets=$(mktemp -d /tmp/faultline-pg.XXXXXX); fi
  postgres -D pg -F -h '' -k "$sockets" -c "shared_preload_libraries=$libraries" 2>server.log &
  server=$!
  stop() { kill -INT $server 2>/dev/null; wait $server; [ "$sockets" = "$PWD" ] || rmdir "$sockets"; }
  fail() { stop; echo "$1" >&2; exit 1; }
  until pg_isready -q -h "$sockets" -U ${USER}; do
    kill -0 $server 2>/dev/null || fail "$(grep FATAL server.log || tail -n 1 server.log)"
    sleep 0.05
  done
  [ "$database" = postgres ] || createdb -h "$sockets" -U ${USER} "$database" ||
    fail 'cannot create the database'
  for file; do
    psql -X -q -v ON_ERROR_STOP=1 -h "$sockets" -U ${USER} -d "$database" -f "$file" >/dev/null 2>psql.log ||
      fail "error in the schema, $(
        sed -n -E 's,^psql:schema/(.*):([0-9]+): (ERROR|FATAL|error): +,\\1 line \\2: ,p' psql.log |
        tail -n 1 | grep . || tail -n 1 psql.log)"
  done
  stop
  rm -f server.log psql.log
fi
sync -f pg
`;

/** Runs one of PostgreSQL's programs on a node, whichever version is installed there. */
export function withPostgres(argv: CommandLine): CommandLine {
  return ['sh', '-c', `${PRELUDE}exec "$@"`, 'sh', ...argv];
}

/** A role that runs PostgreSQL with its durable defaults. Its user `postgres` needs no password. */
export function postgres(options: DatabaseRoleOptions = {}): ReadyMadeRole {
  checkOptions(DIALECT.role, options, DATABASE_OPTIONS);
  const { port = 5432, database = 'postgres' } = options;
  const schema = schemaFiles(DIALECT.role, options);
  const command = (node: ServerNode): ServerCommand => {
    const config = configOf(DIALECT, options, node);
    // A schema can create an extension that must be preloaded. No other setting changes the prepared disk.
    const libraries = new Map(config).get('shared_preload_libraries') ?? '';
    const flags = config.flatMap(([name, value]) => ['-c', `${name}=${value}`]);
    return {
      files: { 'initialize.sh': INITIALIZE, ...schema },
      prepare: [['sh', 'initialize.sh', database, libraries, ...Object.keys(schema)]],
      run: ['sh', '-c', START, 'postgres', '-h', node.host, '-p', String(port), ...flags],
      refusesRoot: true,
      runtime: 'native',
    };
  };
  return {
    install: { programs: [`${DEBIAN_SERVER}|postgres`], packages: ['postgresql'] },
    ports: [port],
    command,
    ready: (node) => selectOne(node, port, database),
    restart: 'always',
    url: ({ host }) => `postgres://${USER}@${host}:${port}/${database}`,
  };
}

/** PostgreSQL accepts connections while it recovers, and then rejects them. */
function selectOne(node: ServerNode, port: number, database: string): Promise<void> {
  const parameters = Buffer.from(`user\0${USER}\0database\0${database}\0\0`);
  let hasQueried = false;
  return converse(node, port, {
    opening: packet('', Buffer.concat([int32(PROTOCOL_VERSION), parameters])),
    onReceived(bytes, send) {
      const packets = completePackets(bytes);
      const error = packets.find(({ type }) => type === 'E');
      if (error !== undefined) throw new Error(/\0M([^\0]*)/.exec(error.body.toString())?.[1]);
      const readyCount = packets.filter(({ type }) => type === 'Z').length;
      if (readyCount === 1 && !hasQueried) send(packet('Q', Buffer.from('SELECT 1\0')));
      hasQueried = readyCount > 0;
      if (readyCount === 2) send(packet('X', Buffer.alloc(0)));
      return readyCount === 2;
    },
  });
}

/** The simulator loads a target's roles again for each run, and the shared decoder is too large for that. */
function completePackets(bytes: Buffer): { type: string; body: Buffer }[] {
  const end = bytes.length < HEADER_BYTES ? Infinity : 1 + bytes.readInt32BE(1);
  if (end < HEADER_BYTES || end > bytes.length) return [];
  const first = { type: bytes.toString('latin1', 0, 1), body: bytes.subarray(HEADER_BYTES, end) };
  return [first, ...completePackets(bytes.subarray(end))];
}

function packet(type: string, body: Buffer): Buffer {
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

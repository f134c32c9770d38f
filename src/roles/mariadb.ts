/** The ready-made role for MariaDB. Its scripts are constant, and get a user's values as arguments. */
import type { ServerCommand, ServerNode } from '../target/server-target.ts';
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

const USER = 'root';
/** The default of 96 MB would be most of a prepared disk. */
const LOG_FILE_SIZE = '16M';

const DIALECT: Dialect = {
  role: 'mariadb',
  // A starting server deletes the temporary tables in its tmpdir, even those of another server.
  defaults: { 'skip-name-resolve': true, 'innodb-log-file-size': LOG_FILE_SIZE, tmpdir: '.' },
  reserved: ['bind-address', 'datadir', 'skip-networking'],
  booleans: ['OFF', 'ON'],
  canonical: (name) => name.toLowerCase().replaceAll('_', '-'),
};

/** The variables describe the user's own databases, not the one under test. */
const PRELUDE = `
unset MYSQL_HOST MYSQL_PWD MYSQL_TCP_PORT MYSQL_UNIX_PORT
PATH=$PATH:/usr/sbin
command -v mariadbd >/dev/null || { echo 'cannot find MariaDB' >&2; exit 1; }
`;

const START = `${PRELUDE}exec mariadbd --no-defaults --datadir=./db --socket=./socket "$@"`;

/** root needs no password: the server exists only for the run. */
const GRANTS = `CREATE USER ${USER}@'%';
GRANT ALL ON *.* TO ${USER}@'%' WITH GRANT OPTION;
`;

/** $1: the database, then the schema's files. The client runs them, because only it knows DELIMITER. */
const INITIALIZE = `${PRELUDE}
options='--no-defaults --datadir=./db --tmpdir=. --innodb-log-file-size=${LOG_FILE_SIZE}'
mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db >server.log 2>&1 ||
  { grep -i -m 1 error server.log >&2; exit 1; }
mariadbd $options --socket=./socket --skip-networking 2>server.log &
server=$!
stop() { kill $server 2>/dev/null; wait $server; }
fail() { stop; echo "$1" >&2; exit 1; }
client() {
  mariadb --no-defaults --protocol=socket --socket=db/socket --user=${USER} "$@" >/dev/null 2>client.log
}
until [ -e db/socket ] && client --execute='SELECT 1'; do
  kill -0 $server 2>/dev/null || fail "$(grep -m 1 ERROR server.log || tail -n 1 server.log)"
  sleep 0.05
done
client <set-up.sql || fail "$(tail -n 1 client.log)"
database=$1
shift
for file; do
  client --default-character-set=utf8mb4 --database="$database" <"$file" ||
    fail "error in the schema, \${file#schema/} $(
      sed -n -E 's/^ERROR [^:]* at line ([0-9]+):/line \\1:/p' client.log | grep . || tail -n 1 client.log)"
done
stop
rm -f server.log client.log
sync -f db
`;

/** A role that runs MariaDB with its durable defaults. Its user `root` needs no password. */
export function mariadb(options: DatabaseRoleOptions = {}): ReadyMadeRole {
  checkOptions(DIALECT.role, options, DATABASE_OPTIONS);
  const { port = 3306, database = 'test' } = options;
  const schema = schemaFiles(DIALECT.role, options);
  const setUp = `CREATE DATABASE IF NOT EXISTS \`${database}\` CHARACTER SET utf8mb4;\n${GRANTS}`;
  const command = (node: ServerNode): ServerCommand => {
    const flags = configOf(DIALECT, options, node).map(([name, value]) => `--${name}=${value}`);
    return {
      files: { 'initialize.sh': INITIALIZE, 'set-up.sql': setUp, ...schema },
      prepare: [['sh', 'initialize.sh', database, ...Object.keys(schema)]],
      run: ['sh', '-c', START, 'mariadbd', `--bind-address=${node.host}`, `--port=${port}`, ...flags],
      refusesRoot: true,
      runtime: 'native',
    };
  };
  return {
    install: { programs: ['mariadb-install-db', 'mariadb'], packages: ['mariadb-server'] },
    ports: [port],
    command,
    ready: (node) => selectOne(node, port, database),
    restart: 'always',
    url: ({ host }) => `mysql://${USER}@${host}:${port}/${database}`,
  };
}

const HEADER_BYTES = 4;
const ERROR_PACKET = 0xff;
const COM_QUIT = 1;
const COM_QUERY = 3;
/** CLIENT_CONNECT_WITH_DB, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION and CLIENT_PLUGIN_AUTH. */
const CAPABILITIES = 0x8 | 0x200 | 0x8000 | 0x8_0000;
const UTF8MB4 = 45;
/** The greeting, the response to the login, and a result: its column count, column, EOF, row and EOF. */
const PACKET_COUNT = 7;

function selectOne(node: ServerNode, port: number, database: string): Promise<void> {
  const fixed = Buffer.alloc(32);
  fixed.writeUInt32LE(CAPABILITIES);
  fixed.writeUInt8(UTF8MB4, 8);
  const login = Buffer.concat([fixed, Buffer.from(`${USER}\0\0${database}\0mysql_native_password\0`)]);
  const requests = [packet(1, login), packet(0, Buffer.from([COM_QUERY, ...Buffer.from('SELECT 1')]))];
  let sentCount = 0;
  return converse(node, port, {
    onReceived(bytes, send) {
      const bodies = bodiesOf(bytes);
      const error = bodies.find(([first]) => first === ERROR_PACKET);
      if (error !== undefined) throw new Error(error.toString('utf8', 3).replace(/^#\w{5}/, ''));
      if (sentCount < Math.min(bodies.length, requests.length)) send(requests[sentCount++]!);
      if (bodies.length === PACKET_COUNT) send(packet(0, Buffer.of(COM_QUIT)));
      return bodies.length === PACKET_COUNT;
    },
  });
}

function packet(sequence: number, body: Buffer): Buffer {
  const header = Buffer.of(0, 0, 0, sequence);
  header.writeUIntLE(body.length, 0, 3);
  return Buffer.concat([header, body]);
}

/** The bodies of the complete packets. */
function bodiesOf(bytes: Buffer): Buffer[] {
  if (bytes.length < HEADER_BYTES) return [];
  const end = HEADER_BYTES + bytes.readUIntLE(0, 3);
  return end > bytes.length ? [] : [bytes.subarray(HEADER_BYTES, end), ...bodiesOf(bytes.subarray(end))];
}

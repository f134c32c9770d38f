/** Runs PostgreSQL's programs on a node, whichever major version Debian has installed there. */
import type { CommandLine } from '../../../src/index.ts';

/** Debian keeps each major version in a directory of its own, outside PATH. */
export const SERVER_PATTERN = '/usr/lib/postgresql/*/bin/postgres';

/** Variables such as PGPORT and PGSSLMODE describe the user's own databases, not the one under test. */
const PRELUDE = `
unset $(env | sed -n 's/^\\(PG[A-Z_]*\\)=.*/\\1/p') PGDATA
newest=$(printf '%s\\n' ${SERVER_PATTERN} | sort -V | tail -n 1)
PATH=\${newest%/*}:$PATH
exec "$@"`;

/** A power failure during startup can leave the lock file empty, and the server then refuses to start. */
const REMOVE_EMPTY_LOCK = 'test -s pg/postmaster.pid || rm -f pg/postmaster.pid';

export function withPostgres(argv: CommandLine): CommandLine {
  return ['sh', '-c', PRELUDE, 'sh', ...argv];
}

export function startPostgres(flags: readonly string[]): CommandLine {
  return ['sh', '-c', REMOVE_EMPTY_LOCK + PRELUDE, 'sh', 'postgres', '-D', 'pg', ...flags];
}

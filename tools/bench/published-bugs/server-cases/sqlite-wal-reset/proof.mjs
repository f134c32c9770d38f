// A checkpoint is delayed in its munmap, after it has read the WAL's header. A commit then resets the WAL.
import { prove, start, strace, until } from '../prove.mjs';

const TABLES = ['a', 'b', 'c', 'd'];

function connection() {
  const shell = start('sqlite3', ['-batch', '-bail', '-init', '/dev/null', 'db']);
  async function run(sql) {
    shell.output = '';
    shell.stdin.write(`${sql};\nSELECT 'done';\n`);
    await until(sql, () => shell.output.endsWith('done\n'));
    return shell.output.slice(0, -'done\n'.length).trim();
  }
  return Object.assign(run, { shell });
}

const forEachTable = (statement) => TABLES.map(statement).join(';');
const [writer, checkpointer] = [connection(), connection()];
await writer(`PRAGMA journal_mode = WAL; ${forEachTable((table) => `CREATE TABLE ${table} (n)`)}`);
await writer('CREATE TABLE filler (n); PRAGMA wal_checkpoint(TRUNCATE)');
await checkpointer('PRAGMA mmap_size = 1000000; SELECT * FROM filler');
await writer(`${'INSERT INTO filler VALUES (0);'.repeat(10)} PRAGMA wal_checkpoint`);
const tracer = await strace(checkpointer.shell, [
  '-e',
  'trace=munmap',
  '-e',
  'inject=munmap:delay_enter=1s:when=1',
]);
const checkpoint = checkpointer('PRAGMA wal_checkpoint');
await until('the munmap', () => tracer.output.includes('munmap('));
await writer('INSERT INTO filler VALUES (0)');
await checkpoint;
await writer(forEachTable((table) => `INSERT INTO ${table} VALUES (1)`));
await writer(`${'INSERT INTO filler VALUES (0);'.repeat(10)} PRAGMA wal_checkpoint(TRUNCATE)`);
const rows = await connection()(
  `SELECT ${TABLES.map((table) => `(SELECT count(*) FROM ${table})`).join('+')}`,
);
prove(Number(rows) < TABLES.length, `${rows} of ${TABLES.length} committed rows remain`);

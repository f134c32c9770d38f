// Two transactions each insert a row and miss the other's, which no serial order explains.
import { startPostgres } from '../postgres.mjs';
import { prove } from '../prove.mjs';

const SERIALIZATION_FAILURE = '40001';

const session = await startPostgres();
const [first, second, updater] = [await session(), await session(), await session()];
await first('CREATE TABLE a (n int); CREATE TABLE b (n int)');
for (const each of [first, second, updater]) await each('BEGIN ISOLATION LEVEL SERIALIZABLE');
const seen = await first('SELECT n FROM b');
await second('INSERT INTO b VALUES (1)');
await first('INSERT INTO a VALUES (1); COMMIT');
await updater('UPDATE a SET n = 2');
try {
  seen.push(...(await second('SELECT n FROM a')));
  await second('COMMIT');
} catch (error) {
  if (error.code !== SERIALIZATION_FAILURE) throw error;
  prove(false, 'the second transaction was aborted');
}
prove(seen.length === 0, `both transactions committed, and saw ${seen.length} of each other's rows`);

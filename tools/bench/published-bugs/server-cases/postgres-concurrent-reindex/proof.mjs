// An index on a slow expression is rebuilt while all rows are updated in a column that it does not cover.
import { startPostgres } from '../postgres.mjs';
import { prove } from '../prove.mjs';

const ROWS = 200;

const session = await startPostgres();
const [operator, writer] = [await session(), await session()];
await operator(`
  CREATE FUNCTION slow(id int) RETURNS int IMMUTABLE LANGUAGE plpgsql
    AS 'BEGIN PERFORM pg_sleep(current_setting(''proof.delay'')::float); RETURN id; END';
  SET proof.delay = 0;
  CREATE TABLE items (id int, n int) WITH (fillfactor = 10);
  INSERT INTO items SELECT generate_series(1, ${ROWS}), 0;
  CREATE INDEX by_id ON items (slow(id));
  SET proof.delay = 0.005`);
await writer('SET proof.delay = 0');
let isBuilding = true;
const build = operator('REINDEX INDEX CONCURRENTLY by_id').finally(() => (isBuilding = false));
while (isBuilding) await writer('UPDATE items SET n = n + 1');
await build;
await writer('SET enable_seqscan = off');
const { length } = await writer('SELECT id FROM items WHERE slow(id) > 0');
prove(length < ROWS, `the index finds ${length} of ${ROWS} rows`);

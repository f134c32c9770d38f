# One PostgreSQL server from PATH. The ready-made role would prefer the version that Debian has installed.
install: { programs: [initdb, postgres, psql] }
refusesRoot: true
prepare:
  - initdb -D pg -U postgres --auth=trust --encoding=UTF8 --no-locale
  - [sh, -c, 'echo host all all all trust >> pg/pg_hba.conf']
# A crash can leave the lock file torn. No process outlives its node, so any lock is stale.
run: [sh, -c, 'rm -f pg/postmaster.pid; exec postgres -D pg -h {host} -k "" -c max_files_per_process=100']
ports: [5432]
environment: { PGHOST: '{host}', PGUSER: postgres }
maintenance:
  checkpoint: psql -X -c CHECKPOINT
  vacuum: psql -X -c 'VACUUM ANALYZE items'
  vacuum-full: psql -X -c 'VACUUM FULL items'
  reindex: psql -X -c 'REINDEX TABLE CONCURRENTLY items'
clients:
  append:
    postgres:
      isolation: serializable
      setUp: CREATE TABLE items (id int PRIMARY KEY, list text)
      append: >-
        INSERT INTO items VALUES ({key}, {value}::text)
        ON CONFLICT (id) DO UPDATE SET list = items.list || ' ' || excluded.list
      read: SELECT list FROM items WHERE id = {key}
  register:
    postgres:
      setUp: CREATE TABLE items (id int PRIMARY KEY, n int)
      write: INSERT INTO items VALUES ({key}, {value}) ON CONFLICT (id) DO UPDATE SET n = excluded.n
      cas: UPDATE items SET n = {value} WHERE id = {key} AND n = {expected}
      read: SELECT n FROM items WHERE id = {key}

# MySQL 8.4 or later. Its mysqld must come before that of MariaDB in your PATH.
settings:
  flush: { default: '1', choices: ['0', '1', '2'], doc: The value of innodb_flush_log_at_trx_commit. }
# With tmpdir in {data}, "prepare" changes no other directory, so the simulator can cache its result.
# The Unix socket is off: a power failure can leave its lock file empty, and MySQL then does not start.
# The binary log stays on: without it, InnoDB shows a commit to other clients before that commit is durable.
files:
  my.cnf: |
    [mysqld]
    datadir = {data}/db
    tmpdir = {data}
    socket =
    mysqlx = 0
    performance-schema = 0
    skip-name-resolve
    innodb-redo-log-capacity = 8M
  init.sql: |
    CREATE DATABASE app;
    CREATE TABLE app.tags (n int PRIMARY KEY);
    CREATE USER app IDENTIFIED BY 'only-for-this-example';
    GRANT ALL ON app.* TO app;
prepare: ['mysqld --defaults-file=my.cnf --initialize-insecure --init-file={data}/init.sql']
run: mysqld --defaults-file=my.cnf --bind-address={host} --innodb-flush-log-at-trx-commit={settings.flush}
refusesRoot: true
ports: [3306]
clients:
  set:
    mysql:
      user: app
      password: only-for-this-example
      database: app
      add: INSERT IGNORE INTO tags VALUES ({value})
      read: SELECT n FROM tags

# Install postgresql 18.6 (conda-forge) in the PATH.
# A publisher, and a subscriber that is its synchronous standby.
# Promise (https://www.postgresql.org/docs/18/logical-replication.html, .../replication-origins.html): the subscriber
# applies each committed transaction once, in order, and its progress is crash safe. Its table has no key, so a repeat shows.
# Each submission is large enough to be streamed to a parallel apply worker while it is in progress.
# --set commit=off is the unsafe control.
settings: { commit: 'on' }
roles:
  pub:
    prepare:
      - &initdb initdb -D db -U postgres -A trust --wal-segsize=1 --locale=C -E UTF8
      - sh -c "cat extra.conf >> db/postgresql.conf; echo host all all all trust >> db/pg_hba.conf"
    run: postgres -D db -h {host} -c synchronous_standby_names=s -c synchronous_commit={settings.commit}
    refusesRoot: true
    ports: [5432]
    files:
      extra.conf: &conf |
        unix_socket_directories = ''
        shared_buffers = 8MB
        max_files_per_process = 100
        recovery_init_sync_method = syncfs
        wal_level = logical
        logical_decoding_work_mem = 64kB
        wal_sender_timeout = 5s
        wal_receiver_timeout = 5s
        wal_receiver_status_interval = 1s
        wal_retrieve_retry_interval = 500ms
  sub:
    prepare:
      - *initdb
      - sh -c "cat extra.conf >> db/postgresql.conf; echo host all all all trust >> db/pg_hba.conf"
    run: postgres -D db -h {host}
    refusesRoot: true
    ports: [5432]
    files:
      extra.conf: *conf
members: [sub, pub]
init:
  - run: [psql, -h, '{pub.host}', -U, postgres, -c, "SET synchronous_commit = local; CREATE TABLE t (v int, pad text); CREATE PUBLICATION p FOR TABLE t; CREATE EXTENSION dblink; CREATE SERVER sub FOREIGN DATA WRAPPER dblink_fdw OPTIONS (host '{sub.host}'); CREATE USER MAPPING FOR postgres SERVER sub OPTIONS (user 'postgres')"]
  - run: [psql, -h, '{sub.host}', -U, postgres, -c, 'CREATE TABLE t (v int, pad text)']
  - run: [psql, -h, '{sub.host}', -U, postgres, -c, "CREATE SUBSCRIPTION s CONNECTION 'host={pub.host} user=postgres connect_timeout=2' PUBLICATION p WITH (streaming = parallel, synchronous_commit = local)"]
  # Until the initial copy of the table has ended, the subscriber confirms commits that it has not applied.
  - { run: [psql, -h, '{sub.host}', -U, postgres, -Atc, 'SELECT srsubstate FROM pg_subscription_rel'], contains: r }
maintenance:
  checkpoint: psql -h {host} -U postgres -c CHECKPOINT
  rewrite: psql -h {host} -U postgres -c "VACUUM FULL t"
clientRole: pub
clients:
  effects:
    postgres:
      submit: INSERT INTO t SELECT CASE WHEN g = 1 THEN {value}::int END, repeat('x', 1500) FROM generate_series(1, CASE WHEN {value}::int % 5 = 0 THEN 50 ELSE 1 END) g
      effects: SELECT v FROM dblink('sub', 'SELECT v FROM t WHERE v IS NOT NULL') AS r(v int)
    repeats: false

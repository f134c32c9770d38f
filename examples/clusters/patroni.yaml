# PostgreSQL with automatic failover. With --set sync=false, a failover loses commits, as Patroni documents.
install: { programs: [patroni, etcd], packages: [patroni, python3-etcd, etcd-server, postgresql-15] }
settings: { sync: { default: 'true', choices: ['true', 'false'] } }
roles:
  etcd: { ports: [2379],
    run: 'etcd --listen-client-urls http://{host}:2379 --advertise-client-urls http://{host}:2379 --listen-peer-urls http://{host}:2380' }
  db:
    count: 3
    after: [etcd]
    refusesRoot: true
    run: /usr/bin/patroni patroni.yml
    ports: [8008, 5432]
    ready: GET /health
    readyTimeoutS: 120
    files:
      patroni.yml: |
        scope: c
        name: {id}
        restapi: { listen: '{host}:8008', connect_address: '{host}:8008' }
        etcd3: { host: '{etcd.host}:2379' }
        watchdog: { mode: 'off' }
        bootstrap:
          dcs: { ttl: 20, loop_wait: 2, retry_timeout: 5, synchronous_mode: {settings.sync}, synchronous_mode_strict: {settings.sync},
            postgresql: { use_pg_rewind: true, parameters: { shared_buffers: 16MB, unix_socket_directories: '' } } }
          initdb: [data-checksums, { wal-segsize: '1' }]
          pg_hba: [host all all all trust, host replication all all trust]
          post_init: psql -c 'CREATE ROLE app LOGIN' -c 'CREATE DATABASE app OWNER app'
        postgresql: { listen: '{host}:5432', connect_address: '{host}:5432', data_dir: '{data}/pg', pgpass: '{data}/pgpass',
          bin_dir: /usr/lib/postgresql/15/bin, basebackup: { checkpoint: fast },
          authentication: { superuser: { username: postgres }, replication: { username: rep, password: rep } } }
clientRole: db
leader: { request: GET /primary }
followLeader: true
clients:
  set:
    postgres:
      user: app # a superuser's waiting commits would use up the connections that Patroni needs
      setUp: CREATE TABLE IF NOT EXISTS s (v int PRIMARY KEY)
      add: INSERT INTO s VALUES ({value}) ON CONFLICT (v) DO UPDATE SET v = excluded.v # DO NOTHING would not wait for a standby
      read: SELECT v FROM s FOR SHARE # a standby rejects a locking read

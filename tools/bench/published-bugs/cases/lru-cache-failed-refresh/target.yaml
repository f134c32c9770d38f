roles:
  db:
    use: postgres
    schema: |
      CREATE TABLE tags (post int, tag int, PRIMARY KEY (post, tag));
      CREATE TABLE flags (name text PRIMARY KEY, enabled boolean);
      INSERT INTO flags VALUES ('tagging', true);
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
clientRole: api
clients:
  set:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false

/**
 * Records the traffic that the tests of `src/protocols` decode: `node tools/record-traffic.mjs`. It starts
 * PostgreSQL, MariaDB and Redis from PATH on Unix sockets in a temporary directory, and runs real drivers
 * through a proxy.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { tmpdir } from 'node:os';
import Redis from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';

const NOBODY = 65534;
const host = '127.0.0.1';
const password = 'hunter2';
const directory = mkdtempSync(`${tmpdir()}/traffic-`);
// The databases refuse to run as root.
const owner = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY, cwd: directory } : { cwd: directory };
const servers = [];
const traffic = {};
const ignore = () => {};

function start(program, args, readyText) {
  const server = spawn(program, args, owner);
  servers.push(server);
  return new Promise((resolve, reject) => {
    let log = '';
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', (data) => {
        log += data;
        if (log.includes(readyText)) resolve();
      });
    server.on('close', () => reject(new Error(`${program} exited:\n${log}`)));
  });
}

/** Each write is stored as `>` for the client or `<` for the server, and then its bytes in Latin-1. */
async function record(name, socket, run) {
  traffic[name] = [];
  const proxy = net.createServer((client) => {
    const server = net.connect(`${directory}/${socket}`);
    client.on('data', (data) => traffic[name].push(`>${data.toString('latin1')}`));
    server.on('data', (data) => traffic[name].push(`<${data.toString('latin1')}`));
    client.on('error', ignore).pipe(server).on('error', ignore).pipe(client);
  });
  await once(proxy.listen(0, host), 'listening');
  await run(proxy.address().port);
  await once(proxy.close(), 'close');
}

async function usePostgres(port) {
  const client = new pg.Client({ host, port, user: 'app', password, database: 'postgres' });
  await client.connect();
  const query = (...args) => client.query(...args).catch(ignore);
  await query('CREATE TABLE t (id int PRIMARY KEY, v text); LISTEN news');
  await query('BEGIN');
  for (const id of [1, 2]) await query({ name: 'add', text: 'INSERT INTO t VALUES ($1, $2)' }, [id, null]);
  await query('COMMIT');
  // With `rows`, the driver sends Flush and executes the portal repeatedly.
  await query({ text: 'SELECT id FROM t', rows: 2 });
  await query("NOTIFY news, 'hello'");
  await query('COPY t TO STDOUT');
  const copy = new pg.Query({ text: 'COPY t FROM STDIN', name: 'copy' });
  copy.handleCopyInResponse = (connection) => {
    connection.sendCopyFromChunk(Buffer.from('3\tc\n'));
    connection.endCopyFrom();
    connection.sync();
  };
  await once(client.query(copy), 'end');
  const pipeline = new pg.Query('');
  pipeline.submit = (connection) => {
    for (const text of ['SELECT 7', 'INSERT INTO t VALUES (1)', 'DELETE FROM t']) {
      connection.parse({ text });
      connection.bind({});
      connection.describe({ type: 'P' });
      connection.execute({});
    }
    connection.sync();
  };
  await once(client.query(pipeline), 'error');
  await query('SELECT v FROM missing WHERE id = $1', [1]);
  await query('UPDATE t SET v = $1', ['é']);
  await client.end();
}

async function useMysql(port) {
  const client = await mysql.createConnection({
    host,
    port,
    user: 'app',
    password,
    multipleStatements: true,
  });
  await client.query('CREATE DATABASE d; USE d');
  await client.query('CREATE TABLE t (id int PRIMARY KEY, v text, at datetime)');
  const insert = await client.prepare('INSERT INTO t VALUES (?, ?, ?)');
  const select = await client.prepare('SELECT * FROM t WHERE id < ?');
  await client.beginTransaction();
  await insert.execute([-1, 'a', null]);
  await insert.execute([2, null, '2020-01-02 03:04:05']);
  await client.commit();
  await select.execute([9]);
  await select.close();
  await insert.execute([2, 'b', null]).catch(ignore);
  await client.ping();
  await client.query('SELECT v FROM t; SELECT 7');
  await client.query('SET autocommit = 0');
  await client.query('DELETE FROM t');
  await client.commit();
  await client.end();
}

async function useRedis(port) {
  const client = new Redis({ host, port, password, protocol: 2, enableReadyCheck: false });
  await client.pipeline().set('user:1', 'a\r\n*1\r\n').get('user:2').lpop('user:1').exec();
  await client.multi().lpush('jobs', 7).lrange('jobs', 0, -1).exec();
  client.defineCommand('bump', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });
  await client.bump('n:1');
  await client.bump('n:1');
  await client.subscribe('a', 'b');
  const publisher = new Redis({ path: `${directory}/redis`, password });
  await Promise.all([once(client, 'message'), publisher.publish('a', 'hello')]);
  await client.unsubscribe();
  await client.get('n:1');
  await Promise.all([client.quit(), publisher.quit()]);
}

async function useResp3(port) {
  const lines = [
    `HELLO 3 AUTH default ${password}`,
    'SUBSCRIBE a',
    'PUBLISH a hi',
    'HSET h f 1',
    'HGETALL h',
  ];
  const client = net.connect(port, host).resume();
  for (const words of [...lines, 'GET none', 'QUIT'].map((line) => line.split(' ')))
    client.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  await once(client, 'close');
}

async function useHttp(port) {
  const send = async (path, options) => {
    await (await fetch(`http://${host}:${port}${path}`, options)).text();
    // The connection returns to the pool in a later turn of the event loop.
    await new Promise(setImmediate);
  };
  await send('/v1/orders/17/items?a=b', { method: 'POST', body: '{}', headers: { authorization: password } });
  await send('/stream', { method: 'PUT', body: new Blob(['abc']).stream(), duplex: 'half' });
  await send('/missing');
  await send('/', { method: 'HEAD' });
}

function respond(request, response) {
  if (request.url === '/missing') response.statusCode = 404;
  if (request.url === '/stream') {
    response.writeEarlyHints({ link: '</a>; rel=preload' });
    response.write('not ');
    response.addTrailers({ checksum: '1' });
  } else response.setHeader('content-length', 4);
  request.resume().on('end', () => response.end('done'));
}

const web = http.createServer(respond).listen(`${directory}/http`);
try {
  chmodSync(directory, 0o777);
  writeFileSync(`${directory}/password`, password);
  execFileSync('initdb', ['-N', '-U', 'app', '-A', 'scram-sha-256', '--pwfile=password', 'pg'], owner);
  await start('postgres', ['-D', 'pg', '-k', directory, '-h', ''], 'ready to accept');
  await record('postgres', '.s.PGSQL.5432', usePostgres);
  const paths = [`--datadir=${directory}`, `--socket=${directory}/mariadb`];
  await start(
    'mariadbd',
    ['--no-defaults', '--skip-grant-tables', '--skip-networking', ...paths],
    'ready for',
  );
  await record('mysql', 'mariadb', useMysql);
  await start(
    'redis-server',
    ['--port', '0', '--unixsocket', 'redis', '--requirepass', password],
    'to accept',
  );
  await record('redis', 'redis', useRedis);
  await record('resp3', 'redis', useResp3);
  await record('http', 'http', useHttp);
  const file = new URL('../src/protocols/testing/traffic.json', import.meta.url);
  writeFileSync(file, `${JSON.stringify(traffic, null, 2)}\n`);
} finally {
  web.close();
  await Promise.all(servers.map((server) => server.kill() && once(server, 'close')));
  rmSync(directory, { recursive: true });
}

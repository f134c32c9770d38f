/**
 * A Node program for the simulator: `client.js SERVER SECONDS PREFIX`. It adds unique elements to a set, at
 * 100 a second, then reads the set. It prints the number of elements added, and fails if one is missing.
 */
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const WORKERS = 5;
const PAUSE_MS_MAX = 100;
const ACCOUNTS = 5;
const CONNECT_TRIES = 300;
const DEADLOCK = '40P01';

export type ClientArguments = [server: string, seconds: string, prefix: string];

const [server, seconds, prefix] = process.argv.slice(2) as ClientArguments;

interface RemoteSet {
  /** False if the server has aborted it. */
  add(element: string): Promise<boolean>;
  read(): Promise<readonly string[]>;
}

async function redis(): Promise<RemoteSet> {
  const socket = net.connect(6379, '10.0.0.1');
  await once(socket, 'connect');
  let [text, onReply] = ['', (_: string[]): void => {}];
  socket.on('data', (bytes) => {
    text += bytes;
    const lines = text.split('\r\n');
    if (lines.length < 2 + (text.startsWith('*') ? 2 * Number(lines[0]!.slice(1)) : 0)) return;
    text = '';
    onReply(lines);
  });
  const send = (command: string): Promise<string[]> =>
    new Promise((resolve) => {
      onReply = resolve;
      socket.write(`${command}\r\n`);
    });
  return {
    add: async (element) => (await send(`SADD s ${element}`))[0] === ':1',
    read: () => send('SMEMBERS s'),
  };
}

async function etcd(worker: number): Promise<RemoteSet> {
  const post = (method: string, body: object): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = {
        host: `10.0.0.${1 + (worker % 3)}`,
        port: 2379,
        path: `/v3/kv/${method}`,
        method: 'POST',
      };
      const request = http.request(options, (response) => {
        let text = '';
        response.on('data', (bytes) => (text += bytes));
        response.on('end', () => (response.statusCode === 200 ? resolve(text) : reject(new Error(text))));
      });
      request.on('error', reject).end(JSON.stringify(body));
    });
  return {
    add: (element) => post('put', { key: btoa(element), value: btoa(element) }).then(() => true),
    async read() {
      const { kvs = [] } = JSON.parse(
        await post('range', { key: btoa(prefix), range_end: btoa(`${prefix}~`) }),
      );
      return kvs.map(({ key }: { key: string }) => atob(key));
    },
  };
}

/** Each addition is a transaction that also updates two contended rows. */
async function postgres(): Promise<RemoteSet> {
  const { default: pg } = await import('pg');
  const client = new pg.Client({ host: '10.0.0.1', user: 'bench', database: 'postgres' });
  await client.connect();
  if (seconds === '0')
    await client.query(
      `create table s (v text primary key); create table a as select generate_series(1, ${ACCOUNTS}) id, 0 balance`,
    );
  const move = (amount: number): Promise<unknown> =>
    client.query(
      `update a set balance = balance + ${amount} where id = ${Math.ceil(Math.random() * ACCOUNTS)}`,
    );
  return {
    async add(element) {
      try {
        await client.query('begin');
        await move(1);
        await move(-1);
        await client.query(`insert into s values ('${element}'); commit`);
        return true;
      } catch (error) {
        if (Object(error).code !== DEADLOCK) throw error;
        await client.query('rollback');
        return false;
      }
    },
    read: async () => (await client.query('select v from s')).rows.map(({ v }) => v),
  };
}

const open = { redis, etcd, postgres }[server]!;

async function work(worker: number, added: string[]): Promise<void> {
  const endMs = performance.now() + 1000 * Number(seconds);
  const set = await open(worker);
  for (let i = 0; performance.now() < endMs; i++) {
    const [pause, element] = [sleep(Math.random() * PAUSE_MS_MAX), `${prefix}${worker}-${i}`];
    if (await set.add(element)) added.push(element);
    await pause;
  }
}

/** The server may still be starting. */
async function readSet(): Promise<Set<string>> {
  for (let tries = 1; ; tries++)
    try {
      return new Set(await (await open(0)).read());
    } catch (error) {
      if (tries === CONNECT_TRIES) throw error;
      await sleep(PAUSE_MS_MAX);
    }
}

async function main(): Promise<void> {
  const added: string[] = [];
  if (seconds !== '0') await Promise.all(Array.from({ length: WORKERS }, (_, worker) => work(worker, added)));
  const found = await readSet();
  const lost = added.filter((element) => !found.has(element));
  if (lost.length > 0) throw new Error(`lost ${lost.join(' ')}`);
  console.log(added.length);
  process.exit(0);
}

void main();

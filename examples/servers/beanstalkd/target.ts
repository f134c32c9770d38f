/** beanstalkd from Debian, as a queue. A dequeue reserves a job and deletes it. */
import type { AsyncClient, Completion, ServerNode, ServerTarget } from 'faultline';
import { Connection, PORT, type Response } from './connection.ts';

/** Seconds until the server releases a reserved job. */
const TIME_TO_RUN_S = 3;
/** The server fills each binlog file with zeros in advance, so a small one is quicker to simulate. */
const BINLOG_BYTES = 262_144;

function expectStatus({ words }: Response, status: string): void {
  if (words[0] !== status) throw new Error(`unexpected response: ${words.join(' ')}`);
}

async function enqueue(connection: Connection, body: string): Promise<Completion> {
  expectStatus(await connection.request(`put 0 0 ${TIME_TO_RUN_S} ${body.length}`, body), 'INSERTED');
  return { type: 'ok' };
}

async function dequeue(connection: Connection): Promise<Completion> {
  const job = await connection.request('reserve-with-timeout 0');
  if (job.words[0] === 'TIMED_OUT') return { type: 'fail', error: 'empty' };
  expectStatus(job, 'RESERVED');
  expectStatus(await connection.request(`delete ${job.words[1]}`), 'DELETED');
  // A corrupt body is returned as it is, so that the checker reports it.
  const value = Number.parseInt(job.body, 10);
  return { type: 'ok', value: job.body === `${value}\r\n` ? value : job.body };
}

async function queueClient({ host }: ServerNode): Promise<AsyncClient> {
  const connection = await Connection.open(host);
  return {
    invoke: ({ f, value }) => (f === 'enqueue' ? enqueue(connection, String(value)) : dequeue(connection)),
    close: () => connection.close(),
  };
}

const beanstalkd: ServerTarget = {
  name: 'beanstalkd',
  summary: 'a single beanstalkd server from Debian, which syncs its binlog after every write',
  nodeCount: 1,
  install: { programs: ['beanstalkd'], packages: ['beanstalkd'] },
  ports: [PORT],
  command: ({ host }) => ({
    run: ['beanstalkd', '-l', host, '-p', String(PORT), '-b', '.', '-f0', '-s', String(BINLOG_BYTES)],
  }),
  clients: { queue: queueClient },
};

export default beanstalkd;

// Shows the crash without faultline: node reset.mjs DATABASE_URL [batch]. The database must be a disposable
// one. A proxy resets one connection when the worker reports a finished job, while a slow job is running.
// With "batch", which is the control, the worker reports finished jobs in batches.
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { run } from 'graphile-worker';

/** PostgreSQL's Parse message for the statement that completes a job. */
const COMPLETION = /^P.{4}[^\0]*\0\s*delete from "graphile_worker"._private_jobs/s;
const [databaseUrl, mode] = process.argv.slice(2);
const database = new URL(databaseUrl);
let hasReset = false;

const proxy = createServer((client) => {
  const server = connect(Number(database.port || 5432), database.hostname);
  const closeBoth = () => {
    client.destroy();
    server.destroy();
  };
  for (const socket of [client, server]) socket.on('error', closeBoth).on('close', closeBoth);
  server.pipe(client);
  client.on('data', (data) => {
    if (!hasReset && COMPLETION.test(data.toString('latin1'))) {
      hasReset = true;
      client.resetAndDestroy();
    } else server.write(data);
  });
});
await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
const proxied = new URL(database);
proxied.host = `127.0.0.1:${proxy.address().port}`;

const runner = await run({
  connectionString: proxied.href,
  concurrency: 3,
  preset: { worker: mode === 'batch' ? { completeJobBatchDelay: 0 } : {} },
  taskList: {
    quick() {},
    async slow() {
      await sleep(3000);
      console.log('RESULT: the slow job finished');
    },
  },
});
const stopped = runner.promise.catch((error) => error);
await runner.addJob('slow');
await runner.addJob('quick');
console.log('RESULT: runner.promise settled:', String(await stopped));
process.exit(0);

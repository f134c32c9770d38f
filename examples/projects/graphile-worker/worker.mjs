// Inserts the number of each job into "done". The primary key makes a second delivery harmless.
import { setTimeout as sleep } from 'node:timers/promises';
import { run } from 'graphile-worker';

const log = (error) => console.error(error.message);

// The control: with this listener, an unhandled rejection does not end the process.
if (process.env.IGNORE_REJECTIONS === 'yes') process.on('unhandledRejection', log);

const options = {
  connectionString: process.env.DATABASE_URL,
  concurrency: 2,
  noHandleSignals: true,
  taskList: {
    record: ({ n }, { query }) => query('INSERT INTO done VALUES ($1) ON CONFLICT DO NOTHING', [n]),
  },
};

// A runner stops after a fatal database error, and settles its promise. This loop then starts another.
for (;;) {
  try {
    const runner = await run(options);
    await runner.promise;
  } catch (error) {
    log(error);
  }
  await sleep(1000);
}

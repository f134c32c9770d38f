// With the argument "api", PUT /jobs/UUID/N sends job N. With "worker", each job inserts a row into "done".
import { createServer } from 'node:http';
import { PgBoss } from 'pg-boss';

const boss = new PgBoss(process.env.DATABASE_URL).on('error', (error) => console.error(error.message));
await boss.start();
await boss.createQueue('jobs', { expireInSeconds: 20, retryLimit: 1000 });

if (process.argv[2] === 'api') {
  createServer((request, response) => {
    // pg-boss ignores a job whose id exists, so a repeated request adds nothing.
    const [, , id, n] = request.url.split('/');
    boss.send('jobs', { n }, { id }).then(
      () => response.end(),
      (error) => response.writeHead(500).end(error.message),
    );
  }).listen(8080, process.env.HOST);
} else {
  // The rows commit together with the completion of their jobs, so each job must insert exactly one.
  const options = { transactional: true, batchSize: 50, localConcurrency: 2 };
  await boss.work('jobs', options, async (jobs, transaction) => {
    for (const job of jobs) await transaction.executeSql('INSERT INTO done VALUES ($1)', [job.data.n]);
  });
}

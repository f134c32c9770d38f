/** Follows the stream of jobs, and marks each job as done. Repeating a job is harmless. */
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

// The worker has nothing else to do during an outage, so its commands wait until Redis is back.
const redis = new Redis(process.env.DB_URL, { maxRetriesPerRequest: null, keepAlive: 5000 });
redis.on('error', (error) => console.error(error.message));

let cursor = '0';
for (;;) {
  try {
    const streams = await redis.xread('BLOCK', 5000, 'STREAMS', 'jobs', cursor);
    if (streams === null) continue;
    const [[, entries]] = streams;
    const jobs = entries.map(([, [, job]]) => job);
    await redis.sadd('done', jobs);
    [cursor] = entries.at(-1);
  } catch (error) {
    console.error(error.message);
    await sleep(1000);
  }
}

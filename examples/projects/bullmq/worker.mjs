// Adds the number of each job to the set "done". A set makes a second delivery harmless.
import { Worker } from 'bullmq';
import { Redis } from 'ioredis';

const log = (error) => console.error(error.message);
const connection = { url: process.env.REDIS_URL, maxRetriesPerRequest: null };
const redis = new Redis(process.env.REDIS_URL).on('error', log);

async function perform(job) {
  if (job.name === 'fails-once' && job.attemptsMade === 0) throw new Error('planned failure');
  if (job.name !== 'child') await redis.sadd('done', job.data.n);
}

// By default, BullMQ gives up on a job that has stalled twice. Here it never does.
const worker = new Worker('jobs', perform, { connection, concurrency: 4, maxStalledCount: 1000 });
worker.on('error', log);
process.on('SIGTERM', () => worker.close().then(() => process.exit()));

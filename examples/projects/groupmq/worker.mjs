// Adds the number of each job to the set "done". A set makes a second delivery harmless.
import { log, queue, redis, Worker } from './queue.mjs';

new Worker({
  queue,
  handler: (job) => redis.sadd('done', job.data.n),
  onError: log,
  stalledInterval: 5000,
  maxStalledCount: 1000, // By default, GroupMQ may fail a job after one stall, as its documentation says.
}).run();

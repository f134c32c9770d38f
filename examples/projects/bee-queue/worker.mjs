// Adds the number of each job to the set "done". A set makes a second delivery harmless.
import { promisify } from 'node:util';
import Queue from 'bee-queue';
import redis from 'redis';

const log = (error) => error && console.error(String(error));
const url = process.env.REDIS_URL;
const results = redis.createClient({ url }).on('error', log);
const add = promisify(results.sadd).bind(results);

const queue = new Queue('jobs', { redis: { url } }).on('error', log);
queue.process((job) => add('done', job.data.n));
// The README's example passes a callback. The control passes none, and gets errors as events.
queue.checkStalledJobs(5000, process.env.CALLBACK === 'on' ? log : undefined).catch(log);

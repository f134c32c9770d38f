/** Ships the queued orders. A job is idempotent, so it may run again whenever it has stalled. */
import { Worker } from 'bullmq';
import { connection, logError } from './connection.mjs';

const ship = (job) => connection.sadd('shipped', job.data.order);

const worker = new Worker('orders', ship, { connection, concurrency: 5, maxStalledCount: 100 });
worker.on('error', logError);

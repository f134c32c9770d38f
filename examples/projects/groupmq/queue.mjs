// The queue that the API and the worker share. The short job timeout keeps the simulated runs cheap.
import Redis from 'ioredis';

const { Queue, Worker } = await (process.env.PACKAGE === 'groupmq-next'
  ? import('groupmq-next')
  : import('groupmq'));

export { Worker };
export const log = (error) => console.error(String(error));
export const redis = new Redis(process.env.REDIS_URL).on('error', log);
export const queue = new Queue({ redis, namespace: 'jobs', jobTimeoutMs: 2000, maxAttempts: 1000 });

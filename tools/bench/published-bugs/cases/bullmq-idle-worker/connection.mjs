/** A connection to Redis that never gives up, as BullMQ requires. */
import Redis from 'ioredis';

export const logError = (error) => console.error(error.message);

export const connection = new Redis(process.env.DB_URL, { maxRetriesPerRequest: null, keepAlive: 10_000 });
connection.on('error', logError);

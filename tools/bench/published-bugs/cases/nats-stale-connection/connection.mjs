/** A connection to the broker that reconnects without a limit. */
import { connect, JSONCodec } from 'nats';

export const codec = JSONCodec();

export const connection = await connect({
  servers: process.env.BROKER_HOST,
  waitOnFirstConnect: true,
  maxReconnectAttempts: -1,
  pingInterval: 10_000,
});
connection.closed().then((error) => console.error(`the connection has closed: ${error?.message}`));

/** The target `log`: a replicated commit log with transactions and groups of consumers. See README.md. */
import type { Target } from '../../src/index.ts';
import { BankClient } from './clients/bank.ts';
import { LogClient } from './clients/log.ts';
import { QueueClient } from './clients/queue.ts';
import { SetClient } from './clients/set.ts';
import { TableClient } from './clients/table.ts';
import { type Message, protocol } from './messages.ts';
import { LogNode } from './node.ts';
import { CLIENT_SETTINGS, SETTINGS } from './settings.ts';

const log: Target<Message> = {
  name: 'log',
  summary: 'A commit log in partitions, with transactions over them and groups of consumers, as Kafka is.',
  protocol,
  nodeCount: 5,
  program: (env) => new LogNode(env),
  settings: { ...SETTINGS, ...CLIENT_SETTINGS },
  // A read of a set goes through its whole partition, which may lie in a thousand small files.
  // All clients of the bank stand in line for one desk.
  slowestOpS: { set: 5, bank: 3 },
  clients: {
    log: (env, node) => new LogClient(env, node),
    set: (env, node) => new SetClient(env, node),
    table: (env, node) => new TableClient(env, node),
    queue: (env, node) => new QueueClient(env, node),
    bank: (env, node) => new BankClient(env, node),
  },
};

export {
  BatchBuilder,
  encodeBatch,
  type LogRecord,
  NOBODY,
  type PlacedRecord,
  type Producer as ProducerId,
} from './batch.ts';
export { Consumer, type Polled } from './client/consumer.ts';
export { Hold } from './client/hold.ts';
export { Link, type NewTopic } from './client/link.ts';
export { Member } from './client/member.ts';
export { Producer } from './client/producer.ts';
export { Table } from './client/table.ts';
export { readAll } from './clients/read-all.ts';
export type { Message as LogMessage } from './messages.ts';
export type { TopicState } from './metadata/state.ts';
export { LogNode } from './node.ts';
export type { Position } from './requests.ts';
export { SETTINGS as LOG_SETTINGS } from './settings.ts';
export default log;

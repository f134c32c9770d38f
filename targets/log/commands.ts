/** The command-line client. Values are JSON, and a topic is created on first use. */
import { BadInputError, type ClientFactory } from '../../src/index.ts';
import { commandClient, jsonArgument, textArgument } from '../shared/commands.ts';
import { BrokerClient, type NewTopic } from './client/broker-client.ts';
import { Consumer } from './client/consumer.ts';
import { Producer } from './client/producer.ts';
import { keyedMessageOf } from './clients/json.ts';
import { readAll } from './clients/read-all.ts';
import type { Message } from './messages.ts';
import type { TopicState } from './metadata/state.ts';
import { settingsOf } from './settings.ts';

const PARTITIONS = 3;

export const commands: ClientFactory<Message> = (env, node) => {
  const link = new BrokerClient(env, node);
  const replicationFactor = settingsOf(env).replicas;
  const topics: NewTopic = { partitions: PARTITIONS, replicationFactor, cleanup: 'delete' };
  const open = (arg: unknown, done: (topic: TopicState) => void) => {
    const name = textArgument('TOPIC', arg);
    if (name.startsWith('__'))
      throw new BadInputError('bad-argument', 'names that start with "__" are reserved');
    link.open([name], topics, ([topic]) => done(topic!));
  };
  const nameOf = (broker: number) => env.nodes[broker - 1] ?? null;
  return commandClient(env, {
    clients: [{ onMessage: (_, message) => link.onMessage(message), close: () => link.close() }],
    commands: {
      'produce TOPIC KEY VALUE': ([topic, givenKey, value], done) => {
        const key = textArgument('KEY', givenKey);
        const record = keyedMessageOf(key, jsonArgument('VALUE', value));
        const producer = new Producer(link, { name: '', topics });
        open(topic, ({ name }) => {
          const partition = link.partitionOf(name, key);
          producer.start(() =>
            producer.send(partition, record, (offset) =>
              done(
                typeof offset === 'number'
                  ? { type: 'ok', value: { partition, offset } }
                  : { type: 'info', error: offset },
              ),
            ),
          );
        });
      },
      'consume TOPIC': ([topic], done) =>
        open(topic, ({ partitions }) => {
          const positions = partitions.map(({ partition }) => ({ partition, offset: 0 }));
          readAll(new Consumer(link, { waitMs: 0 }), positions, (value) => done({ type: 'ok', value }));
        }),
      'describe TOPIC': ([topic], done) =>
        open(topic, ({ partitions }) => {
          const value = partitions.map(({ partition, leader, replicas, isr }) => ({
            partition,
            leader: nameOf(leader),
            replicas: replicas.map(nameOf),
            isr: isr.map(nameOf),
          }));
          done({ type: 'ok', value });
        }),
    },
  });
};

/** The command-line client: the input and output of the `counter` job, and savepoints of any job. */
import type { ClientFactory } from '../../src/index.ts';
import { commandClient, numberArgument, textArgument } from '../shared/commands.ts';
import { CounterClient } from './clients/counter.ts';
import type { Message } from './messages.ts';
import { Operator } from './operator.ts';

export const commands: ClientFactory<Message> = (env, node) => {
  const counter = new CounterClient(env, node);
  const operator = new Operator(env, node);
  return commandClient(env, {
    clients: [counter, operator],
    commands: {
      'add KEY AMOUNT': ([key, amount], done) =>
        counter.invoke(
          { f: 'add', key: textArgument('KEY', key), value: numberArgument('AMOUNT', amount) },
          done,
        ),
      'sum KEY': ([key], done) => counter.invoke({ f: 'read', key: textArgument('KEY', key) }, done),
    },
    longRunning: {
      'savepoint JOB NAME': ([job, name], done) =>
        operator.invoke({ f: 'savepoint', value: [job, textArgument('NAME', name)] }, done),
    },
  });
};

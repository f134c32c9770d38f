/** The command-line client. */
import type { Report } from '../../checkers/testimony/index.ts';
import type { ClientFactory } from '../../src/index.ts';
import { choiceArgument, commandClient, integerArgument } from '../shared/commands.ts';
import { LabClient } from './client.ts';
import type { Message } from './messages.ts';

export const commands: ClientFactory<Message> = (env, home) => {
  const client = new LabClient(env, home);
  return commandClient(env, {
    clients: [client],
    commands: {
      'run SEED [SYSTEM]': ([seed, system = 'correct'], done) => {
        const lies = choiceArgument('system', system, ['correct', 'stale']) === 'stale';
        client.invoke({ f: 'run', value: { seed: integerArgument('SEED', seed), lies } }, (completion) => {
          if (completion.type !== 'ok') return done(completion);
          const { node, number, verdict } = completion.value as Report;
          done({ type: 'ok', value: { node, number, verdict } });
        });
      },
      'report NODE NUMBER': ([node, number], done) => {
        const id = {
          node: choiceArgument('node', node, env.nodes),
          number: integerArgument('NUMBER', number, 0),
        };
        client.invoke({ f: 'report', value: id }, done);
      },
    },
  });
};

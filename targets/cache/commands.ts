/** The command-line client. */
import type { ClientFactory } from '../../src/index.ts';
import { commandClient, type Done, integerArgument, jsonArgument, textArgument } from '../shared/commands.ts';
import { CacheClient, changeOf, getOf, type Write } from './client.ts';
import { completionOf, toBytes } from './clients/register.ts';
import type { Message } from './messages.ts';
import { F } from './requests.ts';
import { settingsOf } from './settings.ts';

export const commands: ClientFactory<Message> = (env) => {
  const client = new CacheClient(env);
  const change = (key: unknown, write: Write, done: Done) =>
    client.send(changeOf(textArgument('KEY', key), write, settingsOf(env).writes === 'behind'), (outcome) =>
      done(completionOf(outcome, false)),
    );
  return commandClient(env, {
    clients: [client],
    commands: {
      'get KEY [STALE_MS]': ([key, bound = 0], done) => {
        const staleMs = integerArgument('STALE_MS', bound, 0);
        client.send(getOf(textArgument('KEY', key), staleMs), (outcome) => done(completionOf(outcome, true)));
      },
      'put KEY VALUE': ([key, value], done) =>
        change(key, { f: F.put, value: toBytes(jsonArgument('VALUE', value)) }, done),
      'delete KEY': ([key], done) => change(key, { f: F.remove }, done),
    },
  });
};

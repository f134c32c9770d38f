/** The command-line client. */
import { BadInputError, type ClientFactory } from '../../src/index.ts';
import { commandClient, type Done, jsonArgument, numberArgument, textArgument } from '../shared/commands.ts';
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
        const staleMs = numberArgument('STALE_MS', bound);
        if (!Number.isSafeInteger(staleMs) || staleMs < 0)
          throw new BadInputError('bad-argument', `STALE_MS must be a non-negative integer, not ${staleMs}`);
        client.send(getOf(textArgument('KEY', key), staleMs), (outcome) => done(completionOf(outcome, true)));
      },
      'put KEY VALUE': ([key, value], done) =>
        change(key, { f: F.put, value: toBytes(jsonArgument('VALUE', value)) }, done),
      'delete KEY': ([key], done) => change(key, { f: F.remove }, done),
    },
  });
};

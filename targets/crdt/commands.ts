/** The command-line client. It uses the node that it runs on, without a session. */
import type { ClientFactory } from '../../src/index.ts';
import {
  type Commands,
  choiceArgument,
  commandClient,
  membershipCommands,
  textArgument,
} from '../shared/commands.ts';
import { Caller } from './caller.ts';
import { MembershipClient } from './clients/membership.ts';
import type { Message } from './messages.ts';
import type { Update } from './types/data-type.ts';
import { TYPES } from './types/types.ts';

export const commands: ClientFactory<Message> = (env, node) => {
  const caller = new Caller(env, node);
  const members = new MembershipClient(env);
  /** The arguments after TYPE and KEY fill these fields of the update. */
  const command = (f: string, ...fields: readonly Exclude<keyof Update, 'f'>[]): Commands[string] => {
    const types = Object.keys(TYPES).filter((type) => f === 'read' || TYPES[type]!.fs.includes(f));
    return ([type, key, ...rest], done) => {
      const given = Object.fromEntries(fields.map((field, i) => [field, textArgument('a value', rest[i])]));
      const address = { type: choiceArgument(`type for ${f}`, type, types), key: textArgument('KEY', key) };
      caller.call([{ f, ...address, path: [], at: '', value: '', ...given }], done, ({ values }) =>
        f === 'read' ? { type: 'ok', value: values[0] } : { type: 'ok' },
      );
    };
  };
  return commandClient(env, {
    clients: [caller, members],
    commands: {
      'read TYPE KEY': command('read'),
      'increment TYPE KEY AMOUNT': command('increment', 'value'),
      'decrement TYPE KEY AMOUNT': command('decrement', 'value'),
      'write TYPE KEY VALUE': command('write', 'value'),
      'add TYPE KEY ELEMENT': command('add', 'at'),
      'insert TYPE KEY INDEX VALUE': command('insert', 'at', 'value'),
      'remove TYPE KEY ELEMENT_OR_INDEX': command('remove', 'at'),
      ...membershipCommands(env.nodes, members),
    },
  });
};

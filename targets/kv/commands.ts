/** The command-line client. Strong keys and eventually consistent keys are separate key spaces. */
import type { ClientFactory, Invocation } from '../../src/index.ts';
import { keyValueClient } from '../raft/system.ts';
import {
  choiceArgument,
  commandClient,
  type Done,
  jsonArgument,
  membershipCommands,
  textArgument,
} from '../shared/commands.ts';
import { Caller, completionOf, type NewRequest, READ } from './caller.ts';
import { MembershipClient } from './clients/membership.ts';
import { fromBytes, toBytes } from './clients/values.ts';
import { MAJORITY } from './eventual/quorum.ts';
import type { Message } from './messages.ts';
import { ShardedClient } from './strong/sharded-client.ts';

const LEVELS = ['one', 'quorum', 'strong'] as const;

/** A read returns all siblings. A write reads first, so that it replaces them. */
function invokeEventual(caller: Caller, { f, key, value }: Invocation, replicas: number, done: Done): void {
  const get: NewRequest = { ...READ, key: String(key), replicas };
  caller.send([get], (outcome) => {
    if (typeof outcome === 'string') return done({ type: 'fail', error: 'unavailable' });
    const { seen: context, siblings } = outcome[0]!.state;
    if (f === 'get') return done({ type: 'ok', value: siblings.map((each) => fromBytes(each.value)) });
    const write: NewRequest =
      f === 'put' ? { ...get, context, f, value: toBytes(value) } : { ...get, context, f: 'remove' };
    caller.send([write], (written) => done(completionOf(written)));
  });
}

export const commands: ClientFactory<Message> = (env, node) => {
  const caller = new Caller(env, node);
  const strong = new ShardedClient(env, node, keyValueClient);
  const members = new MembershipClient(env);
  const invoke = (f: string, [key, value, level = 'quorum']: readonly unknown[], done: Done) => {
    const op = { f, key: textArgument('KEY', key), value: jsonArgument('VALUE', value) };
    const chosen = choiceArgument('level', level, LEVELS);
    if (chosen === 'strong') strong.invoke(op, done);
    else invokeEventual(caller, op, chosen === 'one' ? 1 : MAJORITY, done);
  };
  return commandClient(env, {
    clients: [caller, strong, members],
    commands: {
      'get KEY [LEVEL]': ([key, level], done) => invoke('get', [key, null, level], done),
      'put KEY VALUE [LEVEL]': (args, done) => invoke('put', args, done),
      'delete KEY [LEVEL]': ([key, level], done) => invoke('delete', [key, null, level], done),
      ...membershipCommands(env.nodes, members),
    },
  });
};

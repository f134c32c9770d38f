/** The command-line client: keys, backup and restore, and membership. Files are passed as their contents. */
import { BadInputError, type ClientFactory, type Env } from '../../src/index.ts';
import {
  commandClient,
  type Done,
  jsonArgument,
  membershipCommands,
  textArgument,
} from '../shared/commands.ts';
import { memorySink } from './backup/backup-client.ts';
import { extentOf } from './backup/backup-file.ts';
import { BackupOpener, Operator } from './backup/operator.ts';
import type { RestorePoint } from './backup/recovery.ts';
import { keyValueClient } from './clients/key-value.ts';
import { MembershipClient } from './clients/membership.ts';
import type { Message } from './messages.ts';

/** The optional last argument of `restore`. */
interface RestoreOptions extends RestorePoint {
  readonly force?: boolean;
}

export const commands: ClientFactory<Message> = (env, node) => {
  const store = keyValueClient(env, node);
  const members = new MembershipClient(env, node);
  const operator = new Operator(env, node);
  const onKey =
    (f: string) =>
    ([key = '', value]: readonly unknown[], done: Done) =>
      store.invoke({ f, key: textArgument('KEY', key), value: jsonArgument('VALUE', value) }, done);
  return commandClient(env, {
    clients: [
      store,
      members,
      {
        onMessage: (from, message) => message.kind === 'reply' && operator.onReply(from, message),
        close: () => operator.cancel(),
      },
    ],
    commands: {
      'get KEY': onKey('get'),
      'put KEY VALUE': onKey('put'),
      'delete KEY': onKey('delete'),
      'list [PREFIX]': onKey('list'),
      ...membershipCommands(env.nodes, members),
    },
    longRunning: {
      'backup [@EARLIER]': (args, done) => {
        const [earlier] = filesIn(args);
        const sink = memorySink((pieces) => done({ type: 'ok', value: concat(pieces) }));
        operator.backUp(sink, earlier === undefined ? undefined : extentOf(earlier));
      },
      'restore @FILE …': (args, done) => restore(env, operator, args, done),
    },
  });
};

function filesIn(args: readonly unknown[]): Uint8Array[] {
  return args.filter((arg) => arg instanceof Uint8Array);
}

function restore(env: Env<Message>, operator: Operator, args: readonly unknown[], done: Done): void {
  const last = args.at(-1);
  const options = (last instanceof Uint8Array ? {} : (last ?? {})) as RestoreOptions;
  const opener = new BackupOpener(env.settings, options);
  const opened = filesIn(args).map((bytes) => {
    opener.push(bytes);
    return opener.end();
  });
  const backup = opened.at(-1);
  if (backup === undefined) throw new BadInputError('bad-argument', 'restore needs a backup: restore @FILE');
  operator.restore(backup, { force: options.force ?? false }, (error) => {
    if (error !== null) throw error;
    done({ type: 'ok', value: backup.extent });
  });
}

function concat(pieces: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.length;
  }
  return all;
}

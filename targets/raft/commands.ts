/** The command-line client: keys, backup and restore, and membership. Files are passed as their contents. */
import { BadInputError, type ClientFactory, type Env } from '../../src/index.ts';
import {
  choiceArgument,
  commandClient,
  type Done,
  jsonArgument,
  membershipCommands,
  textArgument,
} from '../shared/commands.ts';
import { memorySink } from './backup/backup-client.ts';
import { extentOf } from './backup/backup-file.ts';
import { BackupOpener, type OpenedBackup, Operator } from './backup/operator.ts';
import type { RestorePoint } from './backup/recovery.ts';
import { ArchiveClient } from './backup/scheduled/archive-client.ts';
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
  const archive = new ArchiveClient(env);
  const onKey =
    (f: string) =>
    ([key = '', value]: readonly unknown[], done: Done) =>
      store.invoke({ f, key: textArgument('KEY', key), value: jsonArgument('VALUE', value) }, done);
  return commandClient(env, {
    clients: [
      store,
      members,
      archive,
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
      'backups [NODE]': ([owner = node], done) =>
        archive.list(choiceArgument('node', owner, env.nodes), (value) => done({ type: 'ok', value })),
      ...membershipCommands(env.nodes, members),
    },
    longRunning: {
      'backup [@EARLIER]': (args, done) => {
        const [earlier] = filesIn(args);
        const sink = memorySink((pieces) => done({ type: 'ok', value: concat(pieces) }));
        operator.backUp(sink, earlier === undefined ? undefined : extentOf(earlier));
      },
      'restore @FILE|NAME …': (args, done) => restore(env, { operator, archive }, args, done),
    },
  });
};

function filesIn(args: readonly unknown[]): Uint8Array[] {
  return args.filter((arg) => arg instanceof Uint8Array);
}

function restore(
  env: Env<Message>,
  { operator, archive }: { operator: Operator; archive: ArchiveClient },
  args: readonly unknown[],
  done: Done,
): void {
  const [first] = args;
  const isScheduled = typeof first === 'string';
  const sources: readonly unknown[] = isScheduled ? [first] : filesIn(args);
  if (sources.length === 0) throw new BadInputError('bad-argument', 'restore needs a backup: restore @FILE');
  const options = restoreOptions(args.filter((arg, at) => (isScheduled ? at > 0 : !sources.includes(arg))));
  const opener = new BackupOpener(env.settings, options);
  const replace = (backup: OpenedBackup) =>
    operator.restore(backup, { force: options.force ?? false }, (error) => {
      if (error !== null) throw error;
      done({ type: 'ok', value: backup.extent });
    });
  const open = (bytes: Uint8Array) => {
    opener.push(bytes);
    return opener.end();
  };
  if (isScheduled) archive.open(first, opener, replace);
  else replace(filesIn(args).map(open).at(-1)!);
}

/** A second name must not be ignored: the restore would go back further than intended. */
function restoreOptions([options = null, ...more]: readonly unknown[]): RestoreOptions {
  if (more.length === 0 && typeof options === 'object' && !(options instanceof Uint8Array))
    return options ?? {};
  throw new BadInputError('bad-argument', 'restore takes files or one name, and then options as JSON');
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

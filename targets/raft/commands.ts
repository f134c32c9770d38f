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
import { BackupOpener, inBackup, type OpenedBackup, Operator } from './backup/operator.ts';
import { parseRestoreArguments, type RestoreArguments } from './backup/restore-arguments.ts';
import { ArchiveClient } from './backup/scheduled/archive-client.ts';
import { keyValueClient } from './clients/key-value.ts';
import { MembershipClient } from './clients/membership.ts';
import type { Message } from './messages.ts';

export const commands: ClientFactory<Message> = (env, node) => {
  const store = keyValueClient(env, node);
  const members = new MembershipClient(env, node);
  const operator = new Operator(env, node);
  const archive = new ArchiveClient(env);
  const onKey =
    (f: string) =>
    ([key, value]: readonly unknown[], done: Done) =>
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
      'list [PREFIX] [AFTER]': ([prefix = '', after], done) => {
        const key = textArgument('PREFIX', prefix);
        const value = after === undefined ? undefined : textArgument('AFTER', after);
        if (value?.startsWith(key) === false)
          throw new BadInputError('bad-argument', 'AFTER must be a key that starts with PREFIX');
        store.invoke({ f: 'list', key, value }, done);
      },
      ...membershipCommands(env.nodes, members),
    },
    longRunning: {
      'backup [@EARLIER]': ([earlier], done) => {
        if (earlier !== undefined && !(earlier instanceof Uint8Array))
          throw new BadInputError('bad-argument', 'an earlier backup must be a file: backup @EARLIER > FILE');
        const sink = memorySink((pieces) => done({ type: 'ok', value: concat(pieces) }));
        operator.backUp(sink, earlier === undefined ? undefined : extentOf(earlier));
      },
      'backups [NODE]': ([owner = node], done) =>
        archive.list(choiceArgument('node', owner, env.nodes), (value) => done({ type: 'ok', value })),
      'restore @FILE|NAME …': (args, done) => {
        const parsed = parseRestoreArguments('restore', args);
        open(env, archive, parsed, (backup) =>
          operator.restore(backup, parsed, (error) => {
            if (error !== null) throw error;
            done({ type: 'ok', value: backup.extent });
          }),
        );
      },
      'verify @FILE|NAME …': (args, done) =>
        open(env, archive, parseRestoreArguments('verify', args), ({ extent, store: { revision } }) =>
          done({ type: 'ok', value: { ...extent, revision } }),
        ),
    },
  });
};

/** Rebuilds the store in the client's memory. */
function open(
  env: Env<Message>,
  archive: ArchiveClient,
  { source, until }: RestoreArguments,
  done: (backup: OpenedBackup) => void,
): void {
  const opener = new BackupOpener(env.settings, until);
  const finish = (backup: OpenedBackup) => {
    opener.finish();
    done(backup);
  };
  if (typeof source === 'string') {
    archive.open(source, opener, finish);
    return;
  }
  const opened = source.map((bytes, at) =>
    inBackup(`file ${at + 1} of ${source.length}`, () => {
      opener.push(bytes);
      return opener.end();
    }),
  );
  finish(opened.at(-1)!);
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

/** The phrases about files, syncs and what a power failure lost. */
import { dirname } from 'node:path';
import { writesFor } from './call-rules.ts';
import { abridges, type Dated, hasSite, type PlainRun } from './plain-run.ts';
import { type Reading, type Rule, rule, withCall } from './reading.ts';

type FileAction = Dated<'file'>;

/** The node's successful calls of this name on these paths, from this source line. */
function fileCalls(run: PlainRun, node: string, name: string, paths: string[], site = ''): FileAction[] {
  return run
    .actions('file', node)
    .filter(
      (each) => each.call === name && !each.error && `${each.paths}` === `${paths}` && hasSite(each, site),
    );
}

function isSynced({ node, file, changes, at }: FileAction, until: number, run: PlainRun): boolean {
  return run
    .actions('file', node)
    .some(
      (each) => each.at >= at && each.at < until && each.file === file && each.durableChanges! >= changes!,
    );
}

/** What the first power failure after the last named file operation did to its node's files. */
function lossesOf({ file }: Reading, run: PlainRun): Dated<'power-loss'>['losses'] {
  return (file && run.actions('power-loss', file.node).find(({ at }) => at > file.at)?.losses) ?? [];
}

/** How much of the write remains, if the file now ends within it; otherwise 0. */
function fragmentLength({ offset, data }: FileAction, loss: Dated<'power-loss'>['losses'][number]): number {
  const rest = Buffer.from(loss.isNameLost ? [] : (loss.after ?? [])).subarray(offset);
  return rest.length < data!.length && rest.equals(data!.subarray(0, rest.length)) ? rest.length : 0;
}

export const FILE_RULES: readonly Rule[] = [
  rule(
    "before (?:<node>'s|its) write to <path>(?:, which it renames to <path>,)?<site> was synced<site>",
    ([given, path, renamed, early, late], reading, run) => {
      const node = given ?? reading.node!;
      if (renamed !== undefined && fileCalls(run, node, 'rename', [path!, renamed]).length === 0) return [];
      return fileCalls(run, node, 'write', [path!], early! + late!)
        .filter((file) => !isSynced(file, reading.at, run))
        .map((file) => ({ ...reading, file }));
    },
  ),
  rule('that write was (partly )?lost', ([partly], reading, run) =>
    lossesOf(reading, run).some(
      (loss) =>
        loss.file === reading.file!.file && fragmentLength(reading.file!, loss) > 0 === Boolean(partly),
    ),
  ),
  rule(
    'which left only the first (\\d+) of the (\\d+) bytes of a write to <path><site>\\. ' +
      'After its restart, it appended <op> directly to that fragment<site>',
    ([kept, total, path, site, name, laterSite], { node, at }, run) => {
      const failure = run.actions('power-loss', node).find((each) => run.msAt(each.at) === run.msAt(at));
      const next = fileCalls(run, node!, 'write', [path!]).find((each) => each.at > at);
      if (!failure || !next || !hasSite(next, laterSite!)) return false;
      const isTorn = (write: FileAction): boolean =>
        write.at < at &&
        write.data!.length === Number(total) &&
        next.offset === write.offset! + Number(kept) &&
        failure.losses.some(
          (loss) => loss.file === write.file && fragmentLength(write, loss) === Number(kept),
        );
      return (
        fileCalls(run, node!, 'write', [path!], site).some(isTorn) &&
        run.named(name!).some((op) => run.calls.some((call) => call.sent === next.at && run.isFor(call, op)))
      );
    },
  ),
  rule('which left a torn record in the file', (_, reading, run) =>
    lossesOf(reading, run).some(
      ({ file, after }) =>
        file === reading.file!.file && after !== null && after.length > reading.file!.offset!,
    ),
  ),
  rule('which left <path> incomplete', ([path], reading, run) =>
    lossesOf(reading, run).some((loss) => loss.path === path && !loss.isNameLost),
  ),
  rule('<path> was gone|an older <path> came back', ([gone, older], reading, run) =>
    lossesOf(reading, run).some(
      ({ path, isNameLost, after }) => isNameLost && path === (after === null ? gone : older),
    ),
  ),
  rule(
    "after (?:<node>'s|its) (?:rename of <path> to|write to the new file) <path><site>, but the directory " +
      '(?:<path> was new, and its parent )?was not synced',
    ([given, from, path, site, directory], reading, run) => {
      const node = given ?? reading.node!;
      const syncs = fileCalls(run, node, 'fsync', [dirname(directory ?? path!)]);
      const created = directory === undefined ? undefined : fileCalls(run, node, 'mkdir', [directory]).at(-1);
      if (directory !== undefined && (!created || !path!.startsWith(`${directory}/`))) return [];
      return fileCalls(run, node, from ? 'rename' : 'write', from ? [from, path!] : [path!], site)
        .filter((file) => file.at < reading.at)
        .filter((file) => !syncs.some(({ at }) => at > (created ?? file).at && at < reading.at))
        .map((file) => ({ ...reading, file }));
    },
  ),
  rule(
    "after (?:<node>'s|its) write to <path><site>, but the directory was not synced after the rename of " +
      '<path> to <path><site>',
    ([given, path, site, from, to, renameSite], reading, run) => {
      const node = given ?? reading.node!;
      const syncs = fileCalls(run, node, 'fsync', [dirname(path!)]);
      const renames = fileCalls(run, node, 'rename', [from!, to!], renameSite).filter(
        (rename) => to === path && !syncs.some(({ at }) => at > rename.at && at < reading.at),
      );
      return fileCalls(run, node, 'write', [path!], site)
        .filter((file) => file.at < reading.at && renames.some(({ at }) => at < file.at))
        .map((file) => ({ ...reading, file }));
    },
  ),
  rule(
    '<node> renamed <path> to <path><site> before the new content was synced',
    ([node, from, to, site], reading, run) =>
      fileCalls(run, node!, 'rename', [from!, to!], site).flatMap(({ at }) => {
        const file = fileCalls(run, node!, 'write', [from!]).findLast((each) => each.at < at);
        return file === undefined || isSynced(file, at, run) ? [] : [{ ...reading, node, file, at }];
      }),
  ),
  rule(
    '<node> (deleted|truncated) <path>(?: in place)?<site>(, which held earlier writes)?',
    ([node, verb, path, site, held], reading, run) =>
      run
        .actions('file', node)
        .filter((each) => (verb === 'deleted' ? each.call === 'unlink' : each.bytes === 0))
        .filter((each) => each.paths[0] === path && hasSite(each, site!))
        .filter(({ at }) => !held || run.cited(`\`write ${path}\``, node).some(({ sent }) => sent < at))
        .map((file) => ({ ...reading, node, file, at: file.at })),
  ),
  rule('its (\\w+) of the new content failed with (\\w+)', ([name, code], { node, file }, run) =>
    run
      .actions('file', node)
      .some(
        ({ call, error, paths, at }) =>
          file && at > file.at && call === name && error === code && paths[0] === file.paths[0],
      ),
  ),
  rule('before the new content was (written|synced)', ([state], { node, file, at }, run) => {
    if (file === undefined) return false;
    const writes = fileCalls(run, node!, 'write', [file.paths[0]!]).filter(
      (each) => each.at > file.at && each.at < at,
    );
    return state === 'written' ? writes.length === 0 : writes.some((each) => !isSynced(each, at, run));
  }),
  rule(
    '<node> confirmed (?:the commit of )?<call> ' +
      'before (?:syncing (its WAL|\\S*[^\\s,.])|writing it to disk)(, with synchronous_commit off)?',
    ([peer, text, name, isOff], reading, run) =>
      withCall(run.cited(text!), reading, run).filter(({ call }) => {
        const at = run.executedAt(call!);
        const writes = run
          .actions('file', peer)
          .filter((each) => each.call === 'write' && each.at > run.endOf(call!)!.received);
        const isNamed = ({ paths }: FileAction): boolean =>
          name === 'its WAL' ? paths[0]!.includes('pg_wal/') : paths[0]!.endsWith(name!);
        return (
          call!.peer === peer &&
          at < Infinity &&
          (name === undefined
            ? writes.every((each) => each.at > at)
            : writes.some((each) => isNamed(each) && !isSynced(each, at, run))) &&
          (!isOff ||
            run.calls.some(
              ({ connection, texts }) =>
                connection === call!.connection && /synchronous_commit.*off/i.test(texts[0]!),
            ))
        );
      }),
  ),
  rule('before the data was durable', (_, { node, call, at }, run) =>
    run
      .actions('file', node)
      .filter((each) => each.call === 'write' && each.at > run.endOf(call!)!.received && each.at < at)
      .every((each) => !isSynced(each, at, run)),
  ),
  rule(
    'without having written it to disk or to another node|had still not stored it',
    (_, reading, run) => writesFor(reading, reading.at, run).length === 0,
  ),
  rule(
    'before `(\\w+) (?:the data directory|<path>)`<site>',
    ([name, path = '.', site], { node, call, at }, run) =>
      run
        .actions('interrupted', node)
        .some(
          (each) =>
            each.call.replace(/-(file|folder)$/, '') === name &&
            each.path === path &&
            hasSite(each, site!) &&
            each.at > call!.sent &&
            each.at < at,
        ),
  ),
  rule(
    'the first wrote `(.*?)` to <path>, and then the second wrote `(.*?)`<site>',
    ([first, path, second, site], _, run) => {
      const momentsOf = (quote: string, line: string): number[] =>
        run.cited(`\`write ${path}\`${line}`).flatMap(({ sent }) => {
          const { data } = run.record.actions[sent] as FileAction;
          const text = Buffer.from(data ?? [])
            .toString()
            .trim()
            .replace(/\r?\n\s*/g, ' ⏎ ');
          return abridges(quote, text) ? sent : [];
        });
      return Math.min(...momentsOf(first!, '')) < Math.max(...momentsOf(second!, site!));
    },
  ),
];

/** The phrases that follow a value: where it was written, erased, read back or left to expire. */
import { abridges, type Dated, hasReply, hasSite, type PlainCall, type PlainRun } from './plain-run.ts';
import { isAt, type Reading, type Rule, rule, withCall } from './reading.ts';

type FileAction = Dated<'file'>;

function textOf({ data }: FileAction): string {
  return Buffer.from(data ?? [])
    .toString()
    .trim()
    .replace(/\r?\n\s*/g, ' ⏎ ');
}

function callsOn(
  run: PlainRun,
  node: string | undefined,
  call: string,
  path: string,
  site = '',
): FileAction[] {
  return run
    .actions('file', node)
    .filter((each) => each.call === call && !each.error && each.paths[0] === path && hasSite(each, site));
}

/** Binary data is quoted with substitutes, which this oracle does not decode. */
function hasContent(file: FileAction, quote: string): boolean {
  return abridges(quote, textOf(file)) || (/^0x|·/.test(quote) && /[^\x20-\x7e⏎]/.test(textOf(file)));
}

/** The Redis commands and SQL statements name their key or table as a word. */
function shareData(one: PlainCall, other: PlainCall): boolean {
  const [, table] =
    /\b(?:INTO|UPDATE|FROM) ([\w."]+)/i.exec(one.texts[0]!) ?? /^\S+ ([^\s?]+)/.exec(one.texts[0]!) ?? [];
  return one.peer === other.peer && other.texts[0]!.split(/[\s?(]/).includes(table!);
}

function stampsOf({ texts, sent }: PlainCall, run: PlainRun): number[] {
  const action = run.record.actions[sent]!;
  const text = action.kind === 'file' ? textOf({ ...action, at: sent }) : texts.join(' ');
  return (text.match(/\b\d{13}\b/g) ?? []).map(Number);
}

const FILES: readonly Rule[] = [
  rule('<node> wrote (?:`([^`]*)`|<op>) to <path><site>', ([node, quote, name, path, site], reading, run) =>
    (name === undefined ? [reading.op] : run.named(name)).flatMap((op) =>
      withCall(run.cited(`\`write ${path}\`${site}`, node), { ...reading, op }, run).flatMap((next) => {
        const file = callsOn(run, node, 'write', path!).find(({ at }) => at === next.at);
        return file && (quote === undefined || hasContent(file, quote)) ? [{ ...next, file }] : [];
      }),
    ),
  ),
  rule('after its restart, it', (_, reading, run) =>
    run
      .actions('lifecycle', reading.node)
      .filter(({ what, at }) => what.kind === 'started' && at > reading.at)
      .map(({ at }) => ({ ...reading, at })),
  ),
  rule(
    '(?:then )?(?:(deleted|truncated) <path>|renamed <path> to <path>)<site>(, which it had written for that statement)?',
    ([verb, path, from, to, site, isOwn], reading, run) => {
      const { node, call, at } = reading;
      const isWritten = callsOn(run, node, 'write', `${path}`).some(
        (each) => call && each.at > call.received && each.at < run.executedAt(call),
      );
      return run
        .actions('file', node)
        .filter((each) => each.at > at && !each.error && hasSite(each, site!) && (!isOwn || isWritten))
        .filter((each) => `${each.paths}` === (path ?? `${from},${to}`))
        .filter((each) =>
          verb === 'truncated' ? each.bytes === 0 : each.call === (verb ? 'unlink' : 'rename'),
        )
        .map((each) => ({ ...reading, at: each.at }));
    },
  ),
  rule('its last write to <path><site> had been `([^`]*)`', ([path, site, quote], { node, at }, run) => {
    const last = callsOn(run, node, 'write', path!).findLast((each) => each.at < at);
    return last !== undefined && hasSite(last, site!) && hasContent(last, quote!);
  }),
  rule('(?:read )?`([^`]*)` from <path><site>', ([quote, path, site], { node, at }, run) =>
    callsOn(run, node, 'read', path!, site).some((each) => each.at > at && hasContent(each, quote!)),
  ),
  rule('did not read <path>(?: after its restart)?', ([path], { node, at }, run) =>
    callsOn(run, node, 'read', path!).every((each) => each.at < at),
  ),
  rule('wrote the same content again<site>', ([site], { node, file, at }, run) =>
    callsOn(run, node, 'write', `${file?.paths[0]}`, site).some(
      (each) => each.at > at && textOf(each) === textOf(file!),
    ),
  ),
  rule('no node wrote it to disk', (_, { op }, run) =>
    run.actions('file').every(({ call, operation }) => op && (call !== 'write' || operation !== op.index)),
  ),
];

const STORES: readonly Rule[] = [
  rule('<node> stored <op> with <call>', ([node, name, text], reading, run) =>
    run
      .named(name!)
      .flatMap((op) => withCall(run.cited(text!, node), { ...reading, op }, run))
      .filter(({ call }) => run.executedAt(call!) < Infinity),
  ),
  rule('at <time>, <node> ran <call> on the same data', ([time, node, text], { call }, run) =>
    run
      .cited(text!, node)
      .some(
        (each) =>
          call &&
          isAt(time!, each.sent, run) &&
          shareData(call, each) &&
          run.executedAt(each) > run.executedAt(call) &&
          run.executedAt(each) < Infinity,
      ),
  ),
  rule('in a table that was created as UNLOGGED<site>', ([site], { call }, run) =>
    run.calls.some(
      (each) =>
        call &&
        /CREATE UNLOGGED TABLE/i.test(each.texts[0]!) &&
        shareData(call, each) &&
        hasSite(each, site!),
    ),
  ),
  rule('(?:<node> )?got <reply> from <call>', ([node, reply, text], reading, run) =>
    run
      .cited(text!, node ?? reading.node)
      .filter((call) => call.sent > reading.at && hasReply(call, reply!))
      .map((call) => ({ ...reading, call, at: call.confirmed })),
  ),
  rule('which returned (\\[.*?[\\]…])', ([reply], { call }) => call !== undefined && hasReply(call, reply!)),
  rule('no node put it back', (_, { call, op }, run) =>
    run.calls.every(
      (each) =>
        call &&
        (each.sent <= call.sent ||
          !/^(\w*(PUSH|ADD)|INSERT)/i.test(each.texts[0]!) ||
          !each.texts[0]!.split(/[^\w.]+/).includes(`${op?.value}`) ||
          run.executedAt(each) === Infinity),
    ),
  ),
];

const TIMES: readonly Rule[] = [
  rule('the key `([^`]+)` expired <gap> after <call>', ([key, gap, text], _, run) =>
    run.cited(text!).some(({ texts: [command], answered }) => {
      const [, unit, amount] =
        /\b(PX|EX) (\d+)/i.exec(command!) ?? /^(P|)(?:EXPIRE|SETEX) \S+ (\d+)/i.exec(command!) ?? [];
      const ms = Number(amount) * (/^P/i.test(`${unit}`) ? 1 : 1000);
      const endMs = run.msAt(answered) + ms;
      const uses = run.calls.filter((each) => each.sent > answered && each.texts[0]!.split(' ')[1] === key);
      const isRenewed = uses.some(
        ({ texts, reply, received }) =>
          /^(SET|P?EXPIRE|PERSIST)/i.test(texts[0]!) && /^(OK|1)$/.test(reply) && run.msAt(received) <= endMs,
      );
      return (
        command!.split(' ')[1] === key &&
        gap === (ms < 1000 ? `${ms} ms` : `${(ms / 1000).toFixed(1)} s`) &&
        endMs < run.msAt(run.record.actions.length - 1) &&
        !isRenewed
      );
    }),
  ),
  rule('<node> deleted the expired key `([^`]+)` at <time>', ([node, key, time], _, run) => {
    const logged = run.actions('file', node).map((file) => ({ ...file, words: textOf(file).split(' ⏎ ') }));
    const deletion = logged.find(
      ({ words, at }) =>
        isAt(time!, at, run) && words.some((word, i) => /^(DEL|UNLINK)$/.test(word) && words[i + 2] === key),
    );
    return (
      deletion !== undefined &&
      logged.some(
        ({ words, at }) =>
          at <= deletion.at && words.includes(key!) && words.some((word) => /^(PXAT|PEXPIREAT)$/i.test(word)),
      ) &&
      !run.calls.some(({ texts }) => /^(DEL|UNLINK) /i.test(texts[0]!) && texts[0]!.split(' ').includes(key!))
    );
  }),
  rule(
    '<node> gave <op> the timestamp (\\d+)<site>, and <node> gave the later <op> a timestamp that is (\\d+) ms lower<site>',
    ([one, first, stamp, site, two, second, difference, laterSite], _, run) => {
      const stamped = (name: string, node: string, ms: number, line: string) =>
        run
          .named(name)
          .filter(({ index }) =>
            run.calls.some(
              (call) =>
                call.operation === index &&
                call.node === node &&
                hasSite(call, line) &&
                stampsOf(call, run).includes(ms),
            ),
          );
      const earlier = stamped(first!, one!, Number(stamp), site!);
      return stamped(second!, two!, Number(stamp) - Number(difference), laterSite!)
        .filter(({ received }) => earlier.some(({ responded }) => responded < received))
        .map((op): Reading => ({ op, at: op.received }));
    },
  ),
];

export const DATA_RULES: readonly Rule[] = [...FILES, ...STORES, ...TIMES];

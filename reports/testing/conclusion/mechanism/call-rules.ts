/** The phrases about a single call: which node sent it, and what became of it. */
import { hasReply, hasSite, isError, type PlainCall, type PlainRun } from './plain-run.ts';
import { isGap, type Reading, type Rule, rule, withCall } from './reading.ts';

const WRITE = /^(write|PUT|POST|DELETE|INSERT|UPDATE|WITH|\w*(SET|PUSH|ADD|INCR|DECR|APPEND|EVAL|DEL))/i;

/** A rule that says something about the call that an earlier phrase has cited. */
function fate(template: string, holds: (groups: string[], call: PlainCall, run: PlainRun) => boolean): Rule {
  return rule(template, (groups, { call }, run) => call !== undefined && holds(groups, call, run));
}

/** The writes that the node made for the operation, and that took effect before this moment. */
export function writesFor({ op, node }: Reading, until: number, run: PlainRun): PlainCall[] {
  return run.calls.filter(
    (call) =>
      call.node === node &&
      call.operation === op?.index &&
      WRITE.test(call.texts[0]!) &&
      !hasNoEffect(call) &&
      run.executedAt(call) < until,
  );
}

function hasNoEffect({ reply }: PlainCall): boolean {
  return /^((INSERT 0 |UPDATE |DELETE )?0|\(nil\)|\[\])$/.test(reply);
}

export const CALL_RULES: readonly Rule[] = [
  rule("(?:<node>'s|its) <call>", ([node, text], reading, run) =>
    withCall(run.cited(text!, node ?? reading.node), reading, run),
  ),
  rule('(?:<node> |it )?(?:ran|sent) <call>(?: on the cache)?', ([node, text], reading, run) =>
    withCall(run.cited(text!, node ?? reading.node), reading, run).filter(
      ({ at }) => node !== undefined || at > (reading.call?.sent ?? -1),
    ),
  ),
  rule(
    '(?:<node> went on with|(?:in between, its|its|the) next step,|in the background, its next) <call>',
    ([node, text], { call: previous, ...reading }, run) =>
      run
        .cited(text!, node ?? reading.node)
        .filter(({ sent }) => sent > (previous?.sent ?? reading.at))
        .map((call) => ({ ...reading, call, other: previous, at: call.sent })),
  ),
  rule('then <call> on <node>', ([text, peer], reading, run) =>
    run.cited(text!, reading.node).some((call) => call.peer === peer && call.sent > reading.at),
  ),
  rule("the last write for <op> was <node>'s <call>(?:, which)?", ([name, node, text], reading, run) =>
    run.named(name!).flatMap((op) => withCall(run.cited(text!, node), { ...reading, op }, run)),
  ),
  rule('after (?:its )?<call>', ([text], reading, run) =>
    run
      .cited(text!, reading.node)
      .filter(({ sent }) => sent < reading.at)
      .map((call) => ({ ...reading, call })),
  ),
  rule('after it got <reply> from <call>', ([reply, text], { node, at }, run) =>
    run.cited(text!, node).some((call) => call.confirmed < at && hasReply(call, reply!)),
  ),
  rule(
    'before <node> had confirmed (?:the commit of )?<call>(?:\\. That write)?',
    ([peer, text], reading, run) =>
      withCall(run.cited(text!, reading.node), reading, run)
        .filter(({ call }) => call!.peer === peer && (run.endOf(call!)?.confirmed ?? Infinity) > reading.at)
        .map((next) => ({ ...next, at: reading.at })),
  ),
  rule('before <call> took effect', ([text], { node, at }, run) =>
    run.cited(text!, node).some((call) => call.sent < at && run.executedAt(call) > at),
  ),
  rule(
    "before (?:<node>'s|its) (?:message|<call>)<site> had reached <node>",
    ([node, text, site, peer], reading, run) =>
      (text === undefined ? run.calls : run.cited(text))
        .filter((call) => call.node === (node ?? reading.node) && call.peer === peer && hasSite(call, site!))
        .filter(({ received }) => received > reading.at)
        .map((call) => ({ ...reading, call })),
  ),
  rule(
    "(?:after |in the background, )?(?:its|<node>'s) (?:next )?(?:call|connection) to <node>(?: (failed)(?! with))?",
    ([node, peer, failed], reading, run) =>
      run.calls
        .filter((call) => call.node === (node ?? reading.node) && call.peer === peer)
        .filter((call) => !failed || isError(call) || call.confirmed === Infinity)
        .map((call) => ({ ...reading, call })),
  ),
  rule('without a write|before writing it to <node>', ([peer], reading, run) =>
    writesFor(reading, reading.at, run).every((call) => peer !== undefined && call.peer !== peer),
  ),
  rule('in the same transaction, <call> had failed with <reply>', ([text, reply], { call }, run) =>
    run
      .cited(text!)
      .some(
        (each) => call && run.beginOf(each) === run.beginOf(call) && isError(each) && hasReply(each, reply!),
      ),
  ),
  rule('took effect only <gap> later', ([gap], { call, op }, run) =>
    Boolean(call && op && isGap(gap!, op.responded, run.executedAt(call), run)),
  ),
  rule('was sent only later', (_, { call, op }) => Boolean(call && op && call.sent > op.received)),
  rule('was not done', (_, { call: next, other: done, ...reading }, run) => {
    const crash = done && run.crashes(done.node).find(({ at }) => at > done.sent);
    if (!next || !done || !crash) return false;
    const isNext = ({ node, texts, sent }: PlainCall): boolean =>
      node === next.node && texts[0] === next.texts[0] && sent > done.sent;
    return run.calls.some((each) => isNext(each) && run.executedAt(each) < crash.at)
      ? []
      : [{ ...reading, call: done }];
  }),
  fate('was rolled back', (_, call, run) => {
    const end = run.endOf(call);
    return end !== undefined && (end.reply === 'ROLLBACK' || /^(ROLLBACK|ABORT)/i.test(end.texts[0]!));
  }),
  fate('failed with <reply>', ([reply], call, run) =>
    [call, run.endOf(call) ?? call].some(
      (each) => (isError(each) || each.reply === '(nil)') && hasReply(each, reply!),
    ),
  ),
  fate('was left in an open transaction|left the transaction open', (_, call, run) => {
    const end = run.endOf(call);
    return end === undefined || end.operation !== call.operation;
  }),
  fate(
    'had no effect(?:: the reply was <reply>)?',
    ([reply], call) => hasNoEffect(call) && (reply === undefined || hasReply(call, reply)),
  ),
  fate('never reached <node>', ([peer], call) => call.peer === peer && call.received === Infinity),
  fate('was never committed', (_, call, run) => run.executedAt(call) === Infinity),
  // "In time" allows a reply that came after the node had stopped waiting.
  fate('(?:<node> )?got no reply(?: to its (\\w+))?( in time)?', ([node, last, inTime], call, run) => {
    const awaited = last === undefined ? call : run.endOf(call);
    if (awaited === undefined || (node ?? call.node) !== call.node) return false;
    if (!awaited.texts[0]!.startsWith(last ?? '')) return false;
    return awaited.received !== Infinity && (inTime !== undefined || awaited.confirmed === Infinity);
  }),
  fate('\\(the connection was reset\\)', (_, call) => call.closingError === 'ECONNRESET'),
  fate('outside a transaction', (_, call, run) => run.beginOf(call) === undefined),
  fate(
    'that write stayed',
    (_, call, run) => (run.endOf(call)?.received ?? Infinity) < Infinity && !isError(call),
  ),
  fate(
    '<node> (executed|received) the write',
    ([peer, verb], call, run) =>
      call.peer === peer && (verb === 'executed' ? run.executedAt(call) : call.received) < Infinity,
  ),
];

/** The phrases about what happened, or did not happen, to a key, a job or a connection between two calls. */
import { hasReply, type PlainCall } from './plain-run.ts';
import { isAt, type Rule, rule } from './reading.ts';

function wordsOf({ texts }: PlainCall): string[] {
  return texts[0]!.split(' ');
}

export const SEQUENCE_RULES: readonly Rule[] = [
  rule("in between, <node> executed <node>'s <call>", ([peer, node, text], { call, other }, run) =>
    run.cited(text!, node).some((each) => {
      if (!call || !other || each.peer !== peer || run.executedAt(each) === Infinity) return false;
      const isBetween = call.answered <= each.answered && each.answered <= other.answered;
      return isBetween && each.sent > call.sent && wordsOf(call).includes(wordsOf(each)[1]!);
    }),
  ),
  rule(
    '<node> put it back( after its restart)? with <call>, and <node> took it again',
    ([node, restart, text, taker], { call, op }, run) => {
      if (!call || !op) return false;
      const queue = wordsOf(call)[1];
      const isRestarted = ({ sent }: PlainCall): boolean =>
        run.crashes(node!).some(({ at }) => at > call.sent && at < sent);
      const takes = run.calls.filter(
        (each) =>
          each.node === taker &&
          wordsOf(each)[1] === queue &&
          each.reply.split(/[^\w.]+/).includes(`${op.value}`),
      );
      return run
        .cited(text!, node)
        .filter((back) => back.answered > call.answered && (!restart || isRestarted(back)))
        .filter((back) => wordsOf(back)[/^[LR]PUSH/.test(back.texts[0]!) ? 1 : 2] === queue)
        .some((back) => takes.some(({ answered }) => answered > back.answered));
    },
  ),
  rule(
    'gave up before <node> had replied\\. The next reply on that connection, <call>, ' +
      'arrived while <op> was waiting for the reply to <call>',
    ([peer, reply, name, text], { call, op }, run) => {
      if (!call || !op || op.outcome === 'ok' || call.peer !== peer) return false;
      const shared = run.calls.filter(({ socket }) => socket === call.socket);
      const next = shared.find(({ node, received }) => node === peer && received > call.sent);
      if (!next || next.received < op.responded || !run.cited(reply!).includes(next)) return false;
      const requests = run.cited(text!).filter((each) => shared.includes(each) && each.sent < next.received);
      return run
        .named(name!)
        .some(
          ({ index, responded }) =>
            responded > next.received && requests.some((each) => each.operation === index),
        );
    },
  ),
  rule(
    '<node> deleted the key `([^`]+)` by itself at <time> \\(an eviction or an expiry\\)',
    ([node, key, time], { call }, run) =>
      run
        .actions('file', node)
        .filter(({ at }) => call && at > call.answered && isAt(time!, at, run))
        .some(({ data }) => {
          const words = Buffer.from(data ?? [])
            .toString()
            .split('\r\n');
          return words.some((word, i) => /^(DEL|UNLINK)$/.test(word) && words[i + 2] === key);
        }) &&
      !run.calls.some((each) => /^(DEL|UNLINK|EVAL)/.test(each.texts[0]!) && wordsOf(each).includes(key!)),
  ),
  rule('no later statement updated or deleted a row', (_, { call }, run) =>
    run.calls.every(
      ({ peer, sent, texts }) =>
        call &&
        (peer !== call.peer || sent < call.sent || !/^(UPDATE|DELETE|TRUNCATE)|DO UPDATE/i.test(texts[0]!)),
    ),
  ),
  rule(
    'the read got <reply> from (?:its only query|the last of its (\\d+) queries) of that table, <call>',
    ([reply, count = '1', text], { call }, run) => {
      const [, table] = /^INSERT INTO ([\w."]+)/i.exec(call?.texts[0] ?? '') ?? [];
      return run.cited(text!).some((last) => {
        const queries = run.calls.filter(
          (each) =>
            each.operation === last.operation && /\bFROM ([\w."]+)/i.exec(each.texts[0]!)?.[1] === table,
        );
        return queries.length === Number(count) && queries.at(-1) === last && hasReply(last, reply!);
      });
    },
  ),
];

/** The phrases that relate several calls, such as those of a race, a retry or a stale read. */
import {
  hasReply,
  hasSite,
  isSameRequest,
  type PlainCall,
  type PlainRun,
  type ServedOp,
} from './plain-run.ts';
import { isAt, isGap, type Reading, type Rule, rule, withCall } from './reading.ts';

const CRASH = '(?:lost power|was killed|was stopped|exited)';
const QUERY = /^(SELECT .* FROM|[HM]?GET|POST \S*\/read)\b/;

function shapeOf({ texts, peer }: PlainCall): string {
  return `${peer} ${texts[0]!.replace(/'[^']*'|[\w-]*\d[\w-]*/g, '#')}`;
}

/** The node's later calls that differ from the cited call at most in their values. */
function repeatsOf({ call }: Reading, node: string | undefined, run: PlainRun): PlainCall[] {
  return run.calls.filter(
    (each) => call && each.node === node && each.sent > call.sent && shapeOf(each) === shapeOf(call),
  );
}

/** The calls that the node made for the same operation or background task, after this call. */
function callsAfter(call: PlainCall, run: PlainRun): PlainCall[] {
  return run.calls.filter(
    ({ node, operation, sent }) => node === call.node && operation === call.operation && sent > call.sent,
  );
}

/** Whether the operation is the client's retry of the one that caused the call. */
function isOtherAttempt(operation: number, call: PlainCall, run: PlainRun): boolean {
  const [one, other] = [call.operation, operation].map((each) => run.ops.find(({ index }) => index === each));
  return (
    one !== undefined &&
    other !== undefined &&
    one.outcome !== 'ok' &&
    one.end < other.index &&
    isSameRequest(one, other)
  );
}

/** Two different calls, one from each list, that both got this reply. */
function readPairs(ones: PlainCall[], others: PlainCall[], reply: string, reading: Reading): Reading[] {
  const [calls, seconds] = [ones, others].map((list) => list.filter((each) => hasReply(each, reply)));
  return calls!.flatMap((call) =>
    seconds!
      .filter((other) => other !== call)
      .map((other) => ({ ...reading, call, other, at: other.answered })),
  );
}

const RACES: readonly Rule[] = [
  rule('for <op>, <node> got <reply> from <call>', ([name, node, reply, query], _, run) =>
    run.named(name!).flatMap((op) =>
      run
        .cited(query!, node)
        .filter((call) => call.operation === op.index && hasReply(call, reply!))
        .map((call) => ({ node, op, call, at: call.confirmed })),
    ),
  ),
  rule(
    'the concurrent <op> made that result stale before <call> took effect',
    ([name, text], { call }, run) => {
      if (call === undefined) return false;
      const rivals = run.calls
        .filter(({ operation }) => run.named(name!).some(({ index }) => index === operation))
        .filter((rival) => rival.operation !== call.operation && run.executedAt(rival) > call.answered);
      return run
        .cited(text!)
        .filter((write) => callsAfter(call, run).includes(write) && run.executedAt(write) < Infinity)
        .some((write) =>
          rivals.some(
            (rival) => shapeOf(rival) === shapeOf(write) && run.executedAt(rival) < run.executedAt(write),
          ),
        );
    },
  ),
  rule(
    'two concurrent ([\\w-]+)(?: and ([\\w-]+))? requests on <node>(?: and <node>)? ' +
      'both got (?:(\\S+) for (\\S+)|<reply>) from (?:<call> and )?<call>',
    ([f, g, one, two, value, key, reply, first, second], reading, run) => {
      const opOf = ({ operation }: PlainCall) => run.ops.findLast(({ index }) => index === operation);
      const ones = run
        .cited(first ?? second!.replace(/`[^`]*$/, '`'), one)
        .filter((call) => opOf(call)?.f === f);
      const others = run.cited(second!, two ?? one).filter((call) => opOf(call)?.f === (g ?? f));
      const hasValue = (call: PlainCall): boolean =>
        key === undefined ||
        call.reply.replaceAll('(nil)', 'nil').slice(1, -1).split(', ')[
          call.texts[0]!.split(' ').indexOf(key) - 1
        ] === value;
      return readPairs(ones.filter(hasValue), others.filter(hasValue), reply ?? '…', reading).filter(
        ({ call, other }) => {
          const [a, b] = [opOf(call!)!, opOf(other!)!];
          return a !== b && a.received < b.responded && b.received < a.responded;
        },
      );
    },
  ),
  rule(
    "(?:then )?(?:(?:the second one|<node>)'s <call> overwrote (?:the first one|<node>)'s update|" +
      'both went on to write, the second with <call>)',
    ([last, overwriting, first, adding], { call, other }, run) =>
      call !== undefined &&
      other !== undefined &&
      (first ?? call.node) === call.node &&
      (last ?? other.node) === other.node &&
      run
        .cited(overwriting ?? adding!)
        .filter((write) => callsAfter(other, run).includes(write))
        .some((write) =>
          callsAfter(call, run).some(
            (each) =>
              each.peer === write.peer &&
              run.executedAt(each) > other.received &&
              (adding || run.executedAt(each) < run.executedAt(write)),
          ),
        ),
  ),
  rule(
    `<node>'s lock \`([^\`]+)\` (?:(expired)|was released (?:too early|by another request)|was gone after <node> ${CRASH})`,
    ([node, key, expired, crashed], reading, run) => {
      const uses = run.calls.filter(({ texts }) => texts[0]!.split(' ').includes(key!));
      const locks = uses.filter(({ texts, reply }) => /^SET .* NX/i.test(texts[0]!) && reply === 'OK');
      return locks.slice(1).flatMap((taken, i) => {
        const held = locks[i]!;
        const isBetween = (at: number): boolean => at > held.answered && at < taken.answered;
        const isReleased = uses.some(
          ({ texts, reply, answered }) =>
            /^(DEL|UNLINK|EVAL)/i.test(texts[0]!) && reply !== '0' && isBetween(answered),
        );
        const isTrue = crashed
          ? run.crashes(crashed).some(({ at }) => isBetween(at))
          : isReleased === !expired;
        return held.node === node && isTrue ? [{ ...reading, at: held.sent }] : [];
      });
    },
  ),
  rule(
    '(?:two concurrent tasks on <node>|<node> and <node>) both got <reply> from <call>',
    ([node, one, two, reply, text], reading, run) =>
      readPairs(
        run.cited(text!, node ?? one),
        run.cited(text!.replace(/`[^`]*$/, '`'), node ?? two),
        reply!,
        reading,
      ),
  ),
  rule('(?:both then|<node> and <node> both) ran <call>', ([one, two, text], reading, run) => {
    const { call, other } = reading;
    if (!call || !other || (one ?? call.node) !== call.node || (two ?? other.node) !== other.node) return [];
    return run
      .cited(text!)
      .filter((write) =>
        [call, other].every((read) => callsAfter(read, run).some((each) => shapeOf(each) === shapeOf(write))),
      )
      .map((write) => ({ ...reading, call: write }));
  }),
  rule('the check and the write are not atomic', (_, { call, other }) => Boolean(call && other)),
  rule(
    '<node> took <op> at <time>, and <node> took it too at <time>(.*?), with <call>',
    ([one, name, time, two, secondTime, fault, text], reading, run) =>
      run.named(name!).flatMap((op) =>
        run.calls
          .filter((call) => call.node === one && isAt(time!, call.answered, run) && run.isFor(call, op))
          .filter(() => fault === '' || run.record.faults.length > 0)
          .flatMap((call) =>
            run
              .cited(text!, two)
              .filter((other) => other.answered > call.answered && run.isFor(other, op))
              .filter((other) => isAt(secondTime!, other.answered, run))
              .map((other) => ({ ...reading, op, call, other })),
          ),
      ),
  ),
  rule(
    '<node> applied <op> in separate commits: first <call>\\. A concurrent ([\\w-]+) ran before the next step, <call>, had completed',
    ([node, name, first, f, next], _, run) =>
      run.named(name!).some((op) => {
        const [seen, missed] = [first, next].map((text) =>
          run.cited(text!, node).find(({ operation }) => operation === op.index),
        );
        return (
          seen &&
          missed &&
          run.endOf(seen) !== run.endOf(missed) &&
          run.ops.some(
            (each) =>
              each.f === f && each.responded > seen.received && each.received < run.executedAt(missed),
          )
        );
      }),
  ),
  rule(
    '<node> answered <op> with (\\d+) separate queries, such as <call>\\. <op> committed between that query and <call>',
    ([node, read, count, first, update, second], _, run) =>
      run.named(read!).some((op) => {
        const own = run.calls.filter(({ operation }) => operation === op.index);
        const [early, late] = [first, second].map((text) =>
          run.cited(text!, node).filter((call) => own.includes(call)),
        );
        const commits = run
          .named(update!)
          .flatMap(({ index }) => run.calls.filter(({ operation }) => operation === index));
        const isBetween = (call: PlainCall): boolean =>
          early!.some(({ received }) => received < run.executedAt(call)) &&
          late!.some(({ answered }) => (run.endOf(call)?.received ?? Infinity) < answered);
        return own.length >= Number(count) && commits.some(isBetween);
      }),
  ),
  rule(
    'committed only after a later insert had\\. <node> had read that later row by then, and its next <call> skipped the earlier one',
    ([node, text], { call, op }, run) =>
      call !== undefined &&
      run.calls.some(
        (each) =>
          /^INSERT/i.test(each.texts[0]!) &&
          each.sent > call.sent &&
          run.executedAt(each) < run.executedAt(call),
      ) &&
      run
        .cited(text!, node)
        .some(({ sent, reply }) => sent > call.sent && !reply.split(/[^\w.]+/).includes(`${op?.value}`)),
  ),
  rule(
    '<node> stored <op> with <call>\\. For <op>, <node> overwrote that with <call>, without reading it from <node>',
    ([one, name, first, rival, two, second, peer], reading, run) => {
      const writesOf = (opName: string, text: string, node: string): PlainCall[] =>
        run
          .named(opName)
          .flatMap((op) => withCall(run.cited(text, node), { ...reading, op }, run).map(({ call }) => call!));
      return writesOf(rival!, second!, two!).some(
        (later) =>
          later.peer === peer &&
          writesOf(name!, first!, one!).some((each) => run.executedAt(each) < run.executedAt(later)),
      );
    },
  ),
];

const REPETITIONS: readonly Rule[] = [
  rule('<node> retried it <gap> later', ([node, gap], reading, run) =>
    repeatsOf(reading, node, run)
      .filter(({ sent }) => isGap(gap!, reading.call!.sent, sent, run))
      .filter(({ operation }) => operation === undefined || !isOtherAttempt(operation, reading.call!, run))
      .map((other) => ({ ...reading, other })),
  ),
  rule(
    "(?:after that, )?<node> (?:ran it again|repeated the (\\S+))( for the client's retry)?(?: <gap> later| at <time>)",
    ([node, verb, retry, gap, time], reading, run) =>
      repeatsOf(reading, node, run)
        .filter(
          ({ texts, sent }) =>
            texts[0]!.startsWith(verb ?? '') &&
            (gap ? isGap(gap, reading.call!.sent, sent, run) : isAt(time!, sent, run)),
        )
        .filter(({ operation }) => !retry || operation !== reading.call!.operation)
        .map((other) => ({ ...reading, other, at: other.sent })),
  ),
  rule(
    '<node> (executed|received) both(?: attempts)?(?:, with (?:(a restart)|<op>) in between)?',
    ([peer, verb, restart, name], { call, other }, run) => {
      if (call === undefined || other === undefined) return false;
      const [from, until] = [call.received, other.received].sort((a, b) => a - b);
      const between = restart
        ? run.crashes(peer!).map(({ at }) => at)
        : run.calls
            .filter(({ operation }) => name && run.named(name).some(({ index }) => index === operation))
            .map((each) => run.executedAt(each));
      return (
        [call, other].every(
          (each) =>
            each.peer === peer && (verb === 'executed' ? run.executedAt(each) : each.received) < Infinity,
        ) &&
        (!(restart || name) || between.some((at) => at > from! && at < until!))
      );
    },
  ),
];

const TRANSACTIONS: readonly Rule[] = [
  rule(
    'on one connection to <node>\\. It sent <call> on another connection, outside that transaction',
    ([peer, text], { call }, run) =>
      call?.peer === peer &&
      run
        .cited(text!)
        .some((each) => callsAfter(call!, run).includes(each) && each.connection !== call!.connection),
  ),
  rule(
    "that connection was still in another request's transaction, begun at <time><site>, which (never committed|committed only later)",
    ([time, site, end], { call, at }, run) => {
      const begin = call && run.beginOf(call);
      if (begin === undefined || begin.operation === call!.operation) return false;
      const commitAt = run.executedAt(call!);
      return (
        isAt(time!, begin.sent, run) &&
        hasSite(begin, site!) &&
        (end === 'never committed' ? commitAt === Infinity : commitAt > at)
      );
    },
  ),
  rule(
    'another request used the same connection, and its <call> committed that write',
    ([text], { call }, run) =>
      call !== undefined &&
      run.executedAt(call) < Infinity &&
      run.cited(text!).some((end) => end === run.endOf(call) && end.operation !== call.operation),
  ),
];

const UNFINISHED: readonly Rule[] = [
  rule('<node> took <op> from <node> with <call>', ([node, name, peer, text], reading, run) =>
    run
      .named(name!)
      .flatMap((op) =>
        withCall(run.cited(text!, node), { ...reading, op }, run).filter(
          ({ call }) => call!.peer === peer && call!.answered > op.received,
        ),
      ),
  ),
  rule(
    'before its next write<site>',
    ([site], { call, at }, run) =>
      call !== undefined &&
      call.sent < at &&
      run.calls.some((each) => each.node === call.node && hasSite(each, site!)),
  ),
  // The checker's message, which is the next sentence, is the evidence for this.
  rule('no node finished the work', () => true),
  rule(
    'no node repeated the failed write',
    (_, { other }, run) =>
      other !== undefined &&
      run.calls.every(
        (each) =>
          each.texts[0] !== other.texts[0] || each.sent < other.sent || run.executedAt(each) === Infinity,
      ),
  ),
  rule(
    "the client's retry of <op> got <reply> from (?:the first of these steps|<call>), and was acknowledged without doing the work",
    ([name, reply, text], _, run) =>
      run
        .named(name!)
        .filter(
          (op) =>
            op.outcome === 'ok' && run.ops.some((each) => each.index < op.index && isSameRequest(each, op)),
        )
        .some((op) =>
          (text ? run.cited(text) : run.calls).some(
            (call) => call.operation === op.index && hasReply(call, reply!),
          ),
        ),
  ),
];

/** The operations that the node received after the response to the last named one. */
function laterOps(node: string, { op }: Reading, run: PlainRun): ServedOp[] {
  return run.ops.filter((each) => each.node === node && each.received > (op?.responded ?? -1));
}

/** The calls of other work whose replies reached the node while it was serving the operation. */
function repliesDuring({ node, index, received, responded }: ServedOp, run: PlainRun): PlainCall[] {
  return run.calls
    .filter((call) => call.node === node && call.peer !== node && call.operation !== index)
    .filter(({ confirmed }) => confirmed > received && confirmed < responded);
}

const STALE_READS: readonly Rule[] = [
  rule(
    '(then |after it had )?(?:<node> )?stored <op>(?: in <node>)?<site>',
    ([order, node, name, peer, site], reading, run) =>
      run.named(name!).flatMap((op) =>
        run.calls
          .filter((call) => (peer ?? call.peer) === call.peer && hasSite(call, site!) && run.isFor(call, op))
          .filter(
            (call) =>
              [call.node, op.node].includes((node ?? reading.node)!) && run.executedAt(call) < Infinity,
          )
          .filter(
            (call) =>
              order === undefined ||
              (order === 'then ' ? run.executedAt(call) > reading.at : call.confirmed < reading.at),
          )
          .map((call) => ({ node: node ?? reading.node, op, call, other: reading.call, at: call.sent })),
      ),
  ),
  rule('a read on <node> got <reply> from <node>', ([node, reply, peer], reading, run) =>
    run.calls
      .filter((call) => call.node === node && call.peer === peer && hasReply(call, reply!))
      .map((call) => ({ ...reading, call, at: call.received })),
  ),
  rule(
    'only after that did the earlier request put its old value into the cache, with <call>',
    ([text], { call, other }, run) =>
      run
        .cited(text!)
        .some(
          (fill) =>
            call &&
            fill.peer === call.peer &&
            fill.operation === other?.operation &&
            fill.answered > call.answered,
        ),
  ),
  rule('before <op> was committed in <node>', ([name, peer], { call }, run) =>
    run
      .named(name!)
      .some((op) =>
        run.calls.some(
          (each) => call && each.peer === peer && run.isFor(each, op) && run.executedAt(each) > call.answered,
        ),
      ),
  ),
  rule(
    'a concurrent read still got <reply> from <node>, and put that old value back into the cache with <call>',
    ([reply, peer, text], { call }, run) =>
      run.calls
        .filter((read) => read.peer === peer && hasReply(read, reply!))
        .some((read) =>
          run
            .cited(text!)
            .some((fill) => call && callsAfter(read, run).includes(fill) && fill.answered > call.answered),
        ),
  ),
  rule(
    'did not update the cache|before it updated the cache',
    (_, { call, op }, run) =>
      call !== undefined &&
      !run.calls.some(
        ({ operation, texts, peer }) =>
          operation === op?.index && peer !== call.peer && /^(SET|DEL|UNLINK)/i.test(texts[0]!),
      ),
  ),
  rule(
    '<node> then answered a read from the old cache entry in <node>, with <call>',
    ([node, peer, text], { op }, run) =>
      run
        .cited(text!, node)
        .some((hit) => op && hit.peer === peer && hit.sent > op.received && hit.confirmed < Infinity),
  ),
  rule('the old result of <call> reached <node> late', ([text, node], reading, run) =>
    run.cited(text!, node).map((call) => ({ ...reading, node, call, at: call.confirmed })),
  ),
  rule(
    'for a later read, <node> (?:used its own state|queried <node><site>)(?:, without asking <node>)?',
    ([node, source, site = '', unasked], reading, run) =>
      laterOps(node!, reading, run)
        .filter((op) => {
          const calls = run.calls.filter(({ operation, peer }) => operation === op.index && peer !== node);
          const isSourced =
            source === undefined
              ? !repliesDuring(op, run).some(({ texts }) => QUERY.test(texts[0]!))
              : calls.some((call) => call.peer === source && hasSite(call, site));
          return isSourced && !calls.some(({ peer }) => peer === unasked);
        })
        .map((op) => ({ node, op, at: op.responded })),
  ),
  rule(
    "for a later read, <node> sent no query, and responded after it got <reply> from another request's <call>, " +
      'which <node> had answered before that write',
    ([node, reply, text, peer], reading, run) => {
      const writes = run.calls.filter((call) => call.peer === peer && call.operation === reading.op?.index);
      const isOld = (call: PlainCall): boolean =>
        call.peer === peer &&
        hasReply(call, reply!) &&
        writes.some((each) => call.answered < run.executedAt(each));
      return laterOps(node!, reading, run)
        .filter(({ index }) => !run.calls.some((call) => call.operation === index && call.peer !== node))
        .some((op) =>
          repliesDuring(op, run).some((call) => run.cited(text!, node).includes(call) && isOld(call)),
        );
    },
  ),
];

export const PATTERN_RULES: readonly Rule[] = [
  ...RACES,
  ...REPETITIONS,
  ...TRANSACTIONS,
  ...UNFINISHED,
  ...STALE_READS,
];

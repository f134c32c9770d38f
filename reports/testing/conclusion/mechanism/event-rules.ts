/** The phrases about operations, times and crashes. */
import { hasSite, isSameRequest, type PlainRun } from './plain-run.ts';
import { isAt, isGap, type Reading, type Rule, rule } from './reading.ts';

const CRASH = '(lost power|was killed|was stopped|exited)';

/** The moments to which "later" may refer: the last event, and the stages of the call and the operation. */
function recentMoments({ at, call, op }: Reading, run: PlainRun): number[] {
  return [at, call?.sent, call && run.endOf(call)?.answered, op?.responded].flatMap((each) => each ?? []);
}

export const EVENT_RULES: readonly Rule[] = [
  rule('(?:for|in the first attempt at) <op>', ([name], reading, run) =>
    run
      .named(name!)
      .filter((op) => reading.call === undefined || run.isFor(reading.call, op))
      .map((op) => ({ ...reading, op })),
  ),
  rule(
    "(?:<node> )?acknowledged (?:it|(the client's retry)|<op>)<site>",
    ([node, retry, name, site], reading, run) => {
      const { op: known, call } = reading;
      const retries = run.ops.filter((op) => known && op.index > known.index && isSameRequest(op, known));
      return (name ? run.named(name) : retry ? retries : known ? [known] : [])
        .filter((op) => op.outcome === 'ok' && op.node === (node ?? reading.node) && hasSite(op, site!))
        .filter((op) => call === undefined || retry !== undefined || run.isFor(call, op))
        .map((op) => ({ ...reading, node: op.node, op, at: op.responded }));
    },
  ),
  rule('<node> reported <op> as failed', ([node, name], reading, run) =>
    run
      .named(name!)
      .filter((op) => op.node === node && op.outcome === 'fail')
      .filter((op) => reading.call !== undefined && run.isFor(reading.call, op))
      .map((op) => ({ ...reading, op, at: op.responded })),
  ),
  rule('at <time>', ([time], { at }, run) => isAt(time!, at, run)),
  rule(`(?:<node> )?${CRASH}(?: at <time>| <gap> later)?`, ([given, how, time, gap], reading, run) => {
    const node = given ?? reading.node!;
    const moments = recentMoments(reading, run);
    const earliest = Math.min(...moments, reading.op?.received ?? Infinity);
    return run
      .crashes(node)
      .filter((crash) => crash.how === how && crash.at > earliest)
      .filter(({ at }) => time === undefined || isAt(time, at, run))
      .filter(({ at }) => gap === undefined || moments.some((from) => isGap(gap, from, at, run)))
      .map(({ at }) => ({ ...reading, node, at }));
  }),
  rule(
    `\\(<node> ${CRASH} at <time>\\)`,
    ([node, how, time], { call }, run) =>
      call?.peer === node &&
      run.crashes(node!).some((crash) => crash.how === how && isAt(time!, crash.at, run)),
  ),
  rule('<node> handled <op> and <op> concurrently, without any fault', ([node, first, second], _, run) => {
    const [ones, others] = [first, second].map((name) => run.named(name!).filter((op) => op.node === node));
    return (
      run.record.faults.length === 0 &&
      ones!.some((one) =>
        others!.some(
          (other) => one !== other && one.received < other.responded && other.received < one.responded,
        ),
      )
    );
  }),
];

/** The phrases about a node that has stopped calling a peer. */
import { isAt, type Rule, rule } from './reading.ts';

export const OUTAGE_RULES: readonly Rule[] = [
  rule(
    "(?:(\\d+) of )?<node>'s connections? to <node> (?:was reset|were reset, the last one) during <call>",
    ([count = '1', node, peer, text], _, run) => {
      const started = run.crashes(node!).at(-1)?.at ?? -1;
      const broken = run.calls
        .filter((call) => call.node === node && call.peer === peer && call.sent > started)
        .filter(({ closingError, confirmed }) => closingError === 'ECONNRESET' && confirmed === Infinity);
      const sockets = new Set(broken.map(({ socket }) => socket));
      return sockets.size === Number(count) && run.cited(text!, node).some((call) => broken.includes(call));
    },
  ),
  rule(
    'after <time>, <node> received (\\d+) more requests, but it sent nothing to <node> and did not try to reconnect',
    ([time, node, count, peer], _, run) => {
      const connects = run.actions('connect', node).filter((each) => each.peer === peer);
      const calls = run.calls.filter((call) => call.node === node && call.peer === peer);
      const contacts = [...connects.map(({ at }) => at), ...calls.map(({ sent }) => sent)];
      const requestsAfter = (at: number): number =>
        new Set(run.ops.filter((op) => op.node === node && op.received > at).map(({ index }) => index)).size;
      return [...run.record.actions.keys()].some(
        (at) =>
          isAt(time!, at, run) && contacts.every((each) => each <= at) && requestsAfter(at) >= Number(count),
      );
    },
  ),
];

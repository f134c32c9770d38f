/** A count is acknowledged once it is durable, and an estimate sums one tally from every node. */
import type { NodeId } from '../../../src/index.ts';
import type { Check, ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Message } from '../messages.ts';
import { QUERY_TIMEOUT_MS } from '../meter/meter.ts';
import type { Metered } from '../meter/tally.ts';
import type { LimiterNode } from '../node.ts';

interface Estimate {
  readonly request: string;
  readonly key: string;
  readonly sinceMs: number;
  readonly tallies: Map<NodeId, number>;
}

export function watchMeter(node: LimiterNode, check: Check): ProcessMonitor<Message> {
  const { env, meter } = node.inspect();
  /** The journal position of each unacknowledged count, oldest first. */
  const counts: { readonly request: string; readonly position: number }[] = [];
  const estimates = new Map<number, Estimate>();
  let counting: { readonly request: string; readonly position: number } | null = null;
  let starting: Estimate | null = null;
  let isTallyDue = false;

  function checkReply(request: string, { outcome, count }: Metered): void {
    const open = [...estimates].filter(([, each]) => each.request === request);
    const isComplete = ({ tallies }: Estimate) => tallies.size === env.nodes.length;
    const answered = outcome === 'ok' ? open.find(([, each]) => isComplete(each)) : open[0];
    if (answered === undefined) {
      const oldest = counts.shift() ?? counting;
      check(oldest?.request === request && oldest.position <= meter.journal.durable, 'a reply is not due');
      return;
    }
    const [id, { key, sinceMs, tallies }] = answered;
    estimates.delete(id);
    const sum = [...tallies.values()].reduce((a, b) => a + b, 0);
    if (outcome === 'ok')
      check(key === '' || count === sum, () => `tallies of ${sum} were reported as ${count}`);
    else check(env.monotonic() - sinceMs >= QUERY_TIMEOUT_MS, 'an estimate was given up early');
  }

  return {
    onMessage(from, message) {
      if (message.kind === 'count')
        counting = { request: `${from} ${message.usage.id}`, position: meter.journal.position };
      else if (message.kind === 'estimate') {
        const { id, key } = message.usage;
        starting = { request: `${from} ${id}`, key, sinceMs: env.monotonic(), tallies: new Map() };
      } else if (message.kind === 'tally-of') isTallyDue = meter.isReady;
      else if (message.kind === 'tally') {
        const tallies = estimates.get(message.tally.id)?.tallies;
        if (tallies?.has(from) === false) tallies.set(from, message.tally.count);
      }
    },
    onSend(to, message) {
      if (message.kind === 'tally-of' && starting !== null) estimates.set(message.usage.id, starting);
      else if (message.kind === 'tally') isTallyDue = false;
      else if (message.kind === 'metered') checkReply(`${to} ${message.metered.id}`, message.metered);
    },
    afterTurn() {
      check(!isTallyDue, 'a request for a tally has no reply');
      if (counting !== null && meter.journal.position > counting.position)
        counts.push({ request: counting.request, position: meter.journal.position });
      check(
        counts.length === 0 || counts[0]!.position > meter.journal.durable,
        'a durable count has no reply',
      );
      for (const { tallies } of estimates.values())
        check(tallies.size < env.nodes.length, 'a complete estimate has no reply');
      counting = null;
      starting = null;
    },
    eventually: () => check(counts.length + estimates.size === 0, 'usage requests have no reply'),
  };
}

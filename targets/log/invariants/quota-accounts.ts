/** Recomputes each client's quota from the requests and replies of a broker. */
import type { InvariantMonitor, NodeId, ObservedCluster } from '../../../src/index.ts';
import {
  after,
  type Check,
  checkOf,
  type ProcessMonitor,
  perProcess,
} from '../../shared/invariants/calls.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import { settingsOf } from '../settings.ts';

/** A busy broker forgets a client this long after its bucket is full, at the latest. */
const FORGET_MS = 3000;

export function quotaAccounts(cluster: ObservedCluster<LogNode>): InvariantMonitor<LogNode, Message>[] {
  const bytesPerMs = settingsOf(cluster).quotaBytes / 1000;
  if (bytesPerMs === 0) return [];
  return [
    perProcess(cluster, ({ id, program }) => [watch(program, bytesPerMs, checkOf(cluster, 'quota', id))]),
  ];
}

function watch(broker: LogNode, bytesPerMs: number, check: Check): ProcessMonitor<Message> {
  const { quotas } = broker;
  /** When each client's bucket is full again. */
  const fullMs = new Map<NodeId, number>();
  let unmetered: { readonly id: number; readonly bytes: number } | null = null;
  const charge = (client: NodeId, bytes: number, nowMs: number) =>
    fullMs.set(client, Math.max(nowMs, fullMs.get(client) ?? nowMs) + bytes / bytesPerMs);

  // A late reply counts as activity, even if it has no records.
  after(quotas, 'charge', (_, client, _bytes, nowMs) => charge(client, 0, nowMs));
  after(quotas, 'isAllowed', (isAllowed, client, nowMs) => {
    charge(client, 0, nowMs);
    const expected = (nowMs + 1000 - fullMs.get(client)!) * bytesPerMs;
    const balance = quotas.balanceOf(client) ?? Number.NaN;
    check(Math.abs(balance - expected) < 1, () => `${client} has a balance of ${balance}, not ${expected}`);
    check(isAllowed === balance >= 0, () => `${client} is wrongly throttled or admitted at ${balance}`);
    check(unmetered !== null, 'a request without records is metered');
    if (isAllowed) charge(client, unmetered?.bytes ?? 0, nowMs);
    unmetered = null;
    for (const [other, ms] of fullMs) {
      if (nowMs - ms < FORGET_MS) continue;
      check(quotas.balanceOf(other) === undefined, `the full bucket of ${other} is retained`);
      fullMs.delete(other);
    }
  });

  return {
    onMessage(_from, message) {
      if (message.kind !== 'request') return;
      const { id, request } = message;
      if (request.kind === 'produce') unmetered = { id, bytes: request.batch.length };
      else unmetered = request.kind === 'fetch' ? { id, bytes: 0 } : null;
    },
    onSend(to, message) {
      if (message.kind !== 'reply' || message.reply.kind !== 'fetched') return;
      check(message.id !== unmetered?.id, 'a fetch bypasses the quota');
      for (const { partition, batches } of message.reply.partitions)
        charge(to, batches.length, broker.replica(partition)!.env.monotonic());
    },
  };
}

/** A gate forwards what it cannot decide to the current coordinator, and gives up on schedule. */
import type { NodeId } from '../../../src/index.ts';
import { after, before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import { COORDINATOR_TIMEOUT_MS, FALLBACK_TIMEOUT_MS } from '../gate/gate.ts';
import { isLongLived } from '../limits.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';

export function watchGate(node: LimiterNode, check: Check): ProcessMonitor<Message> {
  const { env, gate } = node.inspect();
  const { pending, fallback, tokens } = gate.inspect();
  const deadlinesMs = new Map<number, number>();
  const unsent = new Set<number>();
  let coordinator: NodeId = '';
  let decided: ReadonlySet<number> | null = null;
  let [isIsolated, hasProbed, isTicking] = [false, false, false];

  before(tokens, 'spend', ({ claims }) =>
    check(!claims.some(({ limit }) => isLongLived(limit)), 'a quota bypassed the ledger'),
  );

  after(pending, 'add', (id, { request }) => {
    check(!(request.mayShare && isIsolated && hasProbed), 'an isolated gate probes once per tick');
    hasProbed = true;
    deadlinesMs.set(id, env.monotonic() + (request.mayShare ? FALLBACK_TIMEOUT_MS : COORDINATOR_TIMEOUT_MS));
    unsent.add(id);
  });

  before(pending, 'delete', (id) => {
    const isLate = env.monotonic() > deadlinesMs.get(id)! - 1e-6;
    check(decided?.has(id) ?? isLate, 'a request was given up early');
    if (decided === null) isIsolated = true;
    deadlinesMs.delete(id);
    unsent.delete(id);
  });

  before(fallback, 'decide', ({ mayShare }) =>
    check(
      mayShare && isIsolated && (hasProbed || isTicking),
      'the fallback decided while the coordinator could',
    ),
  );

  before(gate, 'tick', () => {
    [hasProbed, isTicking] = [false, true];
  });

  function follow(leader: NodeId): void {
    if (leader === '' || leader === coordinator) return;
    coordinator = leader;
    for (const id of deadlinesMs.keys()) unsent.add(id);
  }

  before(gate, 'follow', follow);

  return {
    onMessage(_, message) {
      if (message.kind === 'not-leader') follow(message.leader);
      if (message.kind !== 'decided') return;
      decided = new Set(message.items.map(({ id }) => id));
      isIsolated &&= decided.size === 0;
    },
    onSend(to, message) {
      if (message.kind === 'report' || message.kind === 'decide')
        check(to === coordinator, () => `${to} was asked instead of the coordinator ${coordinator}`);
      if (message.kind !== 'decide') return;
      for (const { id } of message.items) check(unsent.delete(id), 'a request was forwarded twice');
    },
    afterTurn() {
      check(coordinator === '' || unsent.size === 0, 'a request was not forwarded');
      check(pending.size === deadlinesMs.size, 'the count of pending requests is wrong');
      if (decided !== null) for (const id of decided) check(!deadlinesMs.has(id), 'a decision was ignored');
      if (isTicking) {
        check(
          gate.status.isAlone === isIsolated,
          'a gate is isolated from a timeout until the next decision',
        );
        for (const atMs of deadlinesMs.values())
          check(env.monotonic() < atMs + 1e-6, 'a request did not time out');
      }
      decided = null;
      isTicking = false;
    },
  };
}

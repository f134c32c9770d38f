/** A node answers each request once. */
import { after, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';
import { requestError } from '../requests.ts';

export function watchReplies(node: LimiterNode, check: Check): ProcessMonitor<Message> {
  const { host, admission } = node.inspect();
  /** The unanswered requests, by their kind. */
  const open = { take: 0, op: 0, work: 0, coordinator: 0, query: 0 };
  const admitted = new Set<number>();
  let hasInvalid = false;

  function close(kind: keyof typeof open, count = 1): void {
    open[kind] -= count;
    check(open[kind] >= 0, () => `a request of kind ${kind} was answered twice`);
  }

  // Reports of ended sessions and lost queries get no reply.
  after(host.options, 'newCoordinator', (coordinator) =>
    after(coordinator, 'lease', (grant) => close('coordinator', grant === null ? 1 : 0)),
  );
  after(admission, 'expire', (lost) => close('query', lost.filter((id) => admitted.delete(id)).length));

  return {
    onMessage(_, message) {
      const { kind } = message;
      if (kind === 'take') {
        open.take += message.items.length;
        hasInvalid ||= message.items.some((request) => request.cost < 1 || requestError(request) !== null);
      } else if (kind === 'decide' || kind === 'report') open.coordinator++;
      else if (kind === 'op' || kind === 'work' || kind === 'query') open[kind]++;
      else if (kind === 'worked') admitted.delete(message.response.id);
    },
    onSend(_, message) {
      const { kind } = message;
      if (kind === 'taken') {
        close('take', message.items.length);
        check(
          hasInvalid || message.items.every(({ outcome }) => outcome !== 'impossible'),
          'a valid request was refused',
        );
      } else if (kind === 'decided' || kind === 'grant' || kind === 'not-leader') close('coordinator');
      else if (kind === 'op-result') close('op');
      else if (kind === 'worked') close('work');
      else if (kind === 'queried') close('query');
      else if (kind === 'work') admitted.add(message.id);
    },
    eventually() {
      for (const [kind, count] of Object.entries(open))
        check(count === 0, `${count} requests of kind ${kind} have no reply`);
    },
  };
}

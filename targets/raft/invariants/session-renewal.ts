/**
 * A client moves a command to a new session only if all its earlier attempts were rejected. Otherwise one of
 * them may have been applied, and the new session would not deduplicate it.
 */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Message } from '../messages.ts';

interface Command {
  readonly sequence: number;
  startIndex: number;
  /** The highest attempt that a node has received. Later ones may have been lost. */
  attempts: number;
  rejections: number;
}

export function sessionRenewal<P>(cluster: ObservedCluster<P>): InvariantMonitor<P, Message> {
  /** The latest of each session. */
  const commands = new Map<string, Command>();
  return {
    onMessage(_node, _from, request) {
      if (request.kind !== 'request' || request.f !== 'command') return;
      const { session, sequence, startIndex, attempt } = request;
      const known = commands.get(session);
      if (known === undefined || sequence > known.sequence)
        commands.set(session, { sequence, startIndex, attempts: attempt, rejections: 0 });
      if (sequence !== known?.sequence) return;
      if (startIndex > known.startIndex && known.rejections < known.attempts) {
        const message =
          `client ${session} retried command ${sequence} in a new session, ` +
          'although an earlier attempt was not rejected, so the command could be applied twice';
        cluster.fail({ invariant: 'session-renewal', message });
      }
      known.startIndex = Math.max(known.startIndex, startIndex);
      known.attempts = Math.max(known.attempts, attempt);
    },
    onSend(_node, _to, reply) {
      if (reply.kind !== 'reply' || reply.status === 'ok') return;
      const known = commands.get(reply.session);
      if (known?.sequence === reply.sequence) known.rejections++;
    },
  };
}

/** A client reports the reply to its query or usage request at once. A timeout would hide a dropped one. */
import type {
  ClientProgram,
  Completion,
  InvariantMonitor,
  ObservedClient,
  ObservedCluster,
} from '../../../src/index.ts';
import { difference } from '../../shared/difference.ts';
import { around } from '../../shared/invariants/calls.ts';
import type { Message } from '../messages.ts';

interface Progress {
  /** These clients send one request per operation, numbered from 1. */
  id: number;
  completion: Completion | null;
}

export function clientOutcomes<P>(cluster: ObservedCluster<P>): InvariantMonitor<P> {
  const watched = new WeakMap<ObservedClient, Progress>();

  function watch(client: ObservedClient): Progress {
    const known = watched.get(client);
    if (known !== undefined) return known;
    const progress: Progress = { id: 1, completion: null };
    watched.set(client, progress);
    around(client.program as ClientProgram<Message>, 'onMessage', (handle, from, message) => {
      const expected = client.operation === null ? undefined : completionFor(message, progress.id);
      progress.completion = null;
      handle(from, message);
      const found = expected === undefined ? undefined : difference(progress.completion, expected);
      if (found !== undefined)
        cluster.fail({
          invariant: 'client-outcomes',
          message: `after a reply to ${client.id}, its completion${found}`,
        });
    });
    return progress;
  }

  return {
    afterClientTurn: watch,
    onCompletion(client, _operation, completion) {
      const progress = watch(client);
      progress.id++;
      progress.completion = completion;
    },
  };
}

/** Null for a reply to an earlier request, and undefined for other messages. */
function completionFor(message: Message, currentId: number): Completion | null | undefined {
  if (message.kind !== 'queried' && message.kind !== 'metered') return undefined;
  const { id, outcome } = message.kind === 'queried' ? message.response : message.metered;
  if (id !== currentId) return null;
  return outcome === 'done' || outcome === 'ok' ? { type: 'ok' } : { type: 'fail', error: 'unavailable' };
}

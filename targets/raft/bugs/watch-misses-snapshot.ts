/** Watchers are not notified of changes that reach their node in a snapshot. */
import { type Bug, type Env, Reader } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { PARTS } from '../server.ts';
import { SessionMachine } from '../session-machine.ts';
import { StoreServer } from '../store-server.ts';

/** Reports when a snapshot replaces its state. */
class ObservedMachine extends SessionMachine {
  onClear = () => {};

  override clear(): void {
    super.clear();
    this.onClear();
  }
}

class WatchMissesSnapshot extends StoreServer {
  #snapshots = 0;

  constructor(env: Env<Message>) {
    const machines: ObservedMachine[] = [];
    const machine: typeof PARTS.machine = (state, sessionsMax) => {
      machines.push(new ObservedMachine(state, sessionsMax));
      return machines[0]!;
    };
    super(env, { parts: { ...PARTS, machine } });
    machines[0]!.onClear = () => {
      this.#snapshots++;
    };
  }

  protected override watch(query: Uint8Array, response: (body: Uint8Array | null) => void): void {
    const before = this.#snapshots;
    super.watch(query, (body) => {
      const isMissed = body !== null && this.#snapshots > before;
      response(isMissed ? withoutEvents(body) : body);
    });
  }
}

/** Keeps the resume revision but drops the events. */
function withoutEvents(response: Uint8Array): Uint8Array {
  const reader = new Reader(response, 1);
  reader.varint();
  return response.subarray(0, Math.min(response.length, reader.offset + 1));
}

const bug: Bug<Message> = {
  name: 'watch-misses-snapshot',
  summary: 'A node that catches up from a snapshot does not send the missed events to its watchers.',
  incident:
    'etcd-io/etcd#8411 (2017): a member that caught up from a snapshot sent no events for the changes ' +
    'that it had missed.',
  caughtBy: 'watch',
  seeds: 50,
  soak: { workload: 'watch', set: 'snapshotEntries=16,trailingEntries=0' },
  program: (env) => new WatchMissesSnapshot(env),
};

export default bug;

/**
 * Holds back what a program sends while it is blocked. A turn runs at one instant, but a reply that follows
 * `fsyncSync` must leave only when the sync has ended. Otherwise no crash could fall between the two.
 */
import type { EndCause } from '../../../sim/kernel/task.ts';
import type { NodeHost } from '../host.ts';

interface Entry {
  readonly dueNs: number;
  readonly run: () => void;
  /** The kernel closes a socket even if the program is killed first. */
  readonly isClose: boolean;
}

export class SendQueue {
  readonly #host: NodeHost;
  readonly #entries: Entry[] = [];

  constructor(host: NodeHost) {
    this.#host = host;
  }

  /** Runs a system call now, or when the world has caught up with the program. The order is preserved. */
  submit(run: () => void, { isClose = false } = {}): void {
    const { world, process, busyUntilNs } = this.#host;
    const dueNs = Math.max(world.nowNs, busyUntilNs);
    if (dueNs === world.nowNs && this.#entries.length === 0) {
      run();
      return;
    }
    this.#entries.push({ dueNs, run: world.actions?.deferred(run) ?? run, isClose });
    world.callLater(process, dueNs - world.nowNs, () => this.#entries.shift()?.run());
  }

  /** The turn's syncs have all taken effect, so a kill counts as happening right after the last of them. */
  end(cause: EndCause): void {
    for (const { dueNs, run, isClose } of this.#entries.splice(0))
      if (cause === 'exit' || isClose || dueNs < this.#host.busyUntilNs) run();
  }
}

/** Entries count as durable once written, but are synced only once a second. The hard state syncs at once. */
import type { Bug, Disk, DurableEnv } from '../../../src/index.ts';
import { RaftCore } from '../consensus/core.ts';
import type { Wal } from '../consensus/wal.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

const SYNC_EVERY_MS = 1000;
const NOTHING = new Uint8Array(0);

class AckBeforeSync extends RaftCore {
  #syncedMs = 0;

  protected override newWal(env: DurableEnv): Wal {
    const { disk } = env;
    const lazyDisk: Disk = {
      read: (...all) => disk.read(...all),
      readPart: (...all) => disk.readPart(...all),
      size: (...all) => disk.size(...all),
      list: (...all) => disk.list(...all),
      write: (...all) => disk.write(...all),
      append: (...all) => disk.append(...all),
      truncate: (...all) => disk.truncate(...all),
      rename: (...all) => disk.rename(...all),
      remove: (...all) => disk.remove(...all),
      syncDir: (...all) => disk.syncDir(...all),
      sync: (file, done) => {
        if (this.#mustSync()) disk.sync(file, done);
        else disk.append(file, NOTHING, done);
      },
    };
    return super.newWal({
      id: env.id,
      disk: lazyDisk,
      after: (...all) => env.after(...all),
      monotonic: () => env.monotonic(),
      log: (...all) => env.log(...all),
    });
  }

  #mustSync(): boolean {
    const nowMs = this.env.monotonic();
    if (this.wal.hardStateDurable && nowMs < this.#syncedMs + SYNC_EVERY_MS) return false;
    this.#syncedMs = nowMs;
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-sync',
  summary: 'Entries are acknowledged before fsync, which runs only once a second.',
  incident:
    'Jepsen, "NATS 2.12.1" (2025): JetStream acknowledged writes minutes before it synced them, and lost them ' +
    'when nodes lost power.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ RaftCore: AckBeforeSync }),
};

export default bug;

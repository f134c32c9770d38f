/** The node program of the `raft` target: the store's server and, if they are enabled, scheduled backups. */
import type { Env, NodeId } from '../../src/index.ts';
import { BackupSchedule } from './backup/scheduled/schedule.ts';
import type { Message } from './messages.ts';
import { backupPlanOf } from './settings.ts';
import { StoreServer } from './store-server.ts';

export class RaftNode extends StoreServer {
  readonly #schedule: BackupSchedule | null;

  constructor(env: Env<Message>, Schedule = BackupSchedule) {
    super(env);
    const isScheduled = backupPlanOf(env.settings).intervalMs > 0;
    this.#schedule = isScheduled ? new Schedule(env, this.store, this.inventory) : null;
  }

  override onStart(): void {
    super.onStart();
    this.#schedule?.start();
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#schedule?.onReply(from, message);
    else super.onMessage(from, message);
  }

  override status(): ReturnType<StoreServer['status']> {
    return { ...super.status(), ...this.#schedule?.status };
  }
}

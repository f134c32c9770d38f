/**
 * Backups that are taken while clients write: one operation in fifty is a backup, which is opened at once,
 * so that each of them is judged. There are more keys than in other workloads, as a state that is copied in
 * one piece cannot be torn.
 *
 * At the end some processes take a last one each, more is written, and then one after another puts its backup
 * in place of all that the system has: what came after the backup must be gone, and nothing else.
 */
import { backup as backupChecker } from '../checkers/backup/index.ts';
import {
  type Asked,
  asked,
  type Context,
  delay,
  eachThread,
  fewerSteps,
  type Generator,
  type GeneratorLike,
  limit,
  numbersAt,
  onThreads,
  phases,
  renumbered,
  untilOk,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { nextUpdate, STATE_SHAPE, UPDATE_CONTRACTS, type Updates } from './shared/revisions.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 200;
const BACKUP_RATIO = 0.02;
/** Processes that restore at the end, and what is written before. */
const RESTORERS = 2;
const LATE_UPDATES = 20;
/** Values of the load are lower. */
const LATE_VALUES = 1e9;
/** At the end an operation is tried once a second until it succeeds. */
const RETRY_GAP_NS = 1e9;
const TRIES_MAX = 30;

/** Operations without end. */
class Operations implements Generator {
  readonly #updates: Updates;
  readonly #backupRatio: number;

  constructor(updates: Updates, backupRatio: number) {
    this.#updates = updates;
    this.#backupRatio = backupRatio;
  }

  op(context: Context): Asked {
    const answer = asked({ f: 'backup', value: null }, context);
    if (!Array.isArray(answer)) return answer;
    if (context.random.chance(this.#backupRatio)) return [answer[0], this];
    const { invocation, written } = nextUpdate(this.#updates, context.random);
    const next = new Operations({ ...this.#updates, written }, this.#backupRatio);
    return [{ ...answer[0], ...invocation }, next];
  }

  update(): Generator {
    return this;
  }
}

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function untilDone(f: string): GeneratorLike {
  return delay(RETRY_GAP_NS, untilOk(limit(TRIES_MAX, () => ({ f, value: null }))));
}

function finalGenerator(options: WorkloadOptions): GeneratorLike {
  const { concurrency } = options;
  // A process that is busy with writing might end, and its backup with it.
  const restorers = Math.max(1, Math.min(RESTORERS, concurrency - 1));
  const isRestorer = (thread: number) => thread >= 0 && thread < restorers;
  const isWriter = (thread: number) => thread >= restorers || concurrency === 1;
  const late = new Operations({ keyCount: keyCountOf(options), written: LATE_VALUES }, 0);
  return phases(
    onThreads(isRestorer, eachThread(untilDone('backup'))),
    onThreads(isWriter, limit(LATE_UPDATES, late)),
    ...Array.from({ length: restorers }, (_, i) => onThreads((thread) => thread === i, untilDone('restore'))),
  );
}

const backup: Workload = {
  name: 'backup',
  summary: 'a backup that is taken under load has all that was acknowledged, and can be restored',
  operations: [
    ...UPDATE_CONTRACTS,
    {
      f: 'backup',
      takes: 'null',
      gives: STATE_SHAPE,
      doc:
        'Takes a backup, restores a system of its own from it, and gives what that has. The client keeps the ' +
        'backup.',
    },
    {
      f: 'restore',
      takes: 'null',
      gives: STATE_SHAPE,
      doc:
        'Puts the last backup of this client in place of all that the system has, and gives what it has then. ' +
        'Only at the end of a run. Fails with `precondition-failed` where the client has none.',
    },
  ],
  generator: (options) => new Operations({ keyCount: keyCountOf(options), written: 0 }, BACKUP_RATIO),
  finalGenerator,
  simplifiers: [fewerSteps('write'), renumbered(numbersAt(1))],
  checkers: (options) => [backupChecker(), ...usualCheckers(options)],
};

export default backup;

/**
 * Online backups under write load. One operation in fifty takes a backup and opens it at once, so every
 * backup is checked. There are more keys than in other workloads, because a state that is copied in one
 * piece cannot be torn.
 *
 * At the end, a few processes take a last backup each, more writes follow, and then those processes restore
 * their backups in turn. A restore must discard exactly the writes that followed its backup.
 */
import { backup as backupChecker } from '../checkers/backup/index.ts';
import {
  type Asked,
  type Context,
  eachThread,
  fewerSteps,
  type Generator,
  type GeneratorLike,
  limit,
  nextOp,
  numbersAt,
  onThreads,
  phases,
  renumbered,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { retried } from './shared/retried.ts';
import { nextUpdate, STATE_SHAPE, UPDATE_CONTRACTS, type Updates } from './shared/revisions.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 200;
const BACKUP_RATIO = 0.02;
/** The number of processes that restore at the end, and of updates between their backup and restore. */
const RESTORERS = 2;
const LATE_UPDATES = 20;
/** Larger than any value of the main load. */
const LATE_VALUES = 1e9;
/** Final operations are retried once a second until they succeed. */
const RETRY_GAP_NS = 1e9;
const TRIES_MAX = 30;

class Operations implements Generator {
  readonly #updates: Updates;
  readonly #backupRatio: number;

  constructor(updates: Updates, backupRatio: number) {
    this.#updates = updates;
    this.#backupRatio = backupRatio;
  }

  op(context: Context): Asked {
    const step = nextOp({ f: 'backup', value: null }, context);
    if (!Array.isArray(step)) return step;
    if (context.random.chance(this.#backupRatio)) return [step[0], this];
    const { invocation, written } = nextUpdate(this.#updates, context.random);
    const next = new Operations({ ...this.#updates, written }, this.#backupRatio);
    return [{ ...step[0], ...invocation }, next];
  }

  update(): Generator {
    return this;
  }
}

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function untilDone(f: string): GeneratorLike {
  return retried({ f, value: null }, { gapNs: RETRY_GAP_NS, attemptsMax: TRIES_MAX });
}

function finalGenerator(options: WorkloadOptions): GeneratorLike {
  const { concurrency } = options;
  // Restorers do not write: a write that times out would retire the process and lose its backup.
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
  summary: 'a backup taken under load contains every acknowledged write, and can be restored',
  operations: [
    ...UPDATE_CONTRACTS,
    {
      f: 'backup',
      access: 'other',
      takes: 'null',
      gives: STATE_SHAPE,
      doc:
        "Takes a backup, restores a separate system from it, and returns that system's state. The " +
        'client keeps the backup.',
    },
    {
      f: 'restore',
      access: 'write',
      takes: 'null',
      gives: STATE_SHAPE,
      doc:
        "Replaces the system's whole state with this client's latest backup, and returns the resulting " +
        'state. Invoked only at the end of a run. Fails with `precondition-failed` if the client has no ' +
        'backup.',
    },
  ],
  generator: (options) => new Operations({ keyCount: keyCountOf(options), written: 0 }, BACKUP_RATIO),
  finalGenerator,
  simplifiers: [fewerSteps('write'), renumbered(numbersAt(1))],
  checkers: (options) => [backupChecker(), ...standardCheckers(options)],
};

export default backup;

/**
 * Crash points: cuts a node's power just before it renames, removes or truncates a file, or syncs a
 * directory. These are the moments when a snapshot exists but the log is not yet compacted, or a new file
 * is in place but the old one is not yet deleted. A randomly timed power failure hits such a moment once in
 * thousands of tries. This fault waits for it, and cuts the power anyway when it is due to be healed.
 */
import {
  type CrashPoint,
  type FileStep,
  healAll,
  injectAndHeal,
  type Nemesis,
  type NodeId,
  type Random,
  selectorsFrom,
  VICTIMS,
  whenDone,
} from '../src/index.ts';

const PAIR = { begin: 'crash-at', end: 'restart-crashed' } as const;
const BRIEF_MS = 400;
/** Not always the first occurrence, so that a series of removals can be interrupted halfway. */
const OCCURRENCES = [1, 1, 2, 3] as const;

const DEFAULT_STEPS = {
  rename: 'before a file is renamed',
  remove: 'before a file is removed',
  truncate: 'before a file is truncated',
  'sync-folder': 'before a directory is synced',
} satisfies Partial<Record<FileStep, string>>;

const STEPS: Readonly<Record<FileStep, string>> = {
  ...DEFAULT_STEPS,
  // `power` reaches this moment too, except in a program that writes and syncs synchronously.
  'sync-file': 'before a file is synced (only if named)',
};

const crashPoint: Nemesis = {
  name: 'crash-point',
  summary: 'cuts the power of nodes just before they rename, remove or truncate a file',
  needs: ['disk.crash-point'],
  faults: [PAIR],
  targets: { ...VICTIMS, ...STEPS },
  generator: (options) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({
        before: random.pick(
          selectorsFrom(options.targets, options.targets.includes('sync-file') ? STEPS : DEFAULT_STEPS),
        ),
        occurrence: random.pick(OCCURRENCES),
      }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, { faults }) {
    const { nodes, before, occurrence } = op.value as CrashPoint & { nodes: readonly NodeId[] };
    if (op.f === PAIR.begin) return faults.disk!.crashAt!(nodes, { before, occurrence });
    return whenDone(faults.disk!.crashRest!(nodes), ({ nodes: crashed, ...effect }) =>
      whenDone(faults.process!.start(crashed), () => effect),
    );
  },
};

export default crashPoint;

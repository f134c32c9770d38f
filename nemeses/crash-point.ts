/**
 * Crash points: cuts a node's power just before it renames, removes or truncates a file, or syncs a
 * directory. These are the moments when a snapshot exists but the log is not yet compacted, or a new file
 * is in place but the old one is not yet deleted. A randomly timed power failure hits such a moment once in
 * thousands of tries. This fault waits for it, and cuts the power anyway when it is due to be healed.
 *
 * A Node program may also be killed, and crash some file calls after the step, so between any two calls.
 */
import {
  type CrashPoint,
  type FileStep,
  healAll,
  injectAndHeal,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  type Random,
  selectorsFrom,
  VICTIMS,
  whenDone,
} from '../src/index.ts';

const PAIR = { begin: 'crash-at', end: 'restart-crashed', kind: 'crash-point' } as const;
const BRIEF_MS = 400;
/** Not always the first occurrence, so that a series of removals can be interrupted halfway. */
const OCCURRENCES = [1, 1, 2, 3] as const;

const DEFAULT_STEPS = {
  rename: 'before a file is renamed',
  remove: 'before a file is removed',
  truncate: 'before a file is truncated',
  'sync-folder': 'before a directory is synced',
} satisfies Partial<Record<FileStep, string>>;

const DATA_STEPS = {
  create: 'before a file or a directory is created (on Env, only if named)',
  write: 'before a write (on Env, only if named)',
} satisfies Partial<Record<FileStep, string>>;
/** Further draws for a program with file calls. Nearly all of those replace a file by a rename. */
const FILE_CALL_STEPS: readonly string[] = [...Object.keys(DATA_STEPS), 'rename', 'rename', 'rename'];
/** Most often right after the step, as between `open` with truncation and the first write. */
const CALLS_LATER = [0, 0, 0, 1, 1, 1, 2, 2, 3, 4, 6] as const;
/** A forgotten sync shows only if the power fails after later writes have been acknowledged. */
const LATE = { ratio: 0.3, callsLater: [8, 16, 32] } as const;
const CRASHES = ['power', 'kill'] as const;

const STEPS: Readonly<Record<FileStep, string>> = {
  ...DEFAULT_STEPS,
  ...DATA_STEPS,
  // `power` reaches this moment too, except in a program that writes and syncs synchronously.
  'sync-file': 'before a file is synced (only if named)',
};

function pointOf({ targets, capabilities, parameters = {} }: NemesisOptions, random: Random): CrashPoint {
  const hasFileCalls = capabilities?.includes('disk.file-calls') === true;
  const defaults = [...Object.keys(DEFAULT_STEPS), ...(hasFileCalls ? FILE_CALL_STEPS : [])];
  const steps = targets.some((target) => target in STEPS) ? selectorsFrom(targets, STEPS) : defaults;
  const before = random.pick(steps) as FileStep;
  const given = parameters as Partial<CrashPoint>;
  const { occurrence = random.pick(OCCURRENCES) } = given;
  const point = { before, occurrence };
  if (!hasFileCalls) return point;
  // A sync matters only to a power failure, and the other steps reach the calls that follow it.
  const isSync = point.before.startsWith('sync');
  const isLate =
    !isSync && given.callsLater === undefined && given.crash !== 'kill' && random.chance(LATE.ratio);
  const {
    callsLater = isSync ? 0 : random.pick(isLate ? LATE.callsLater : CALLS_LATER),
    crash = isSync || isLate ? 'power' : random.pick(CRASHES),
  } = given;
  return { ...point, callsLater, crash };
}

const crashPoint: Nemesis = {
  name: 'crash-point',
  summary: 'crashes nodes between two file operations, such as just before a rename',
  needs: ['disk.crash-point'],
  uses: ['disk.file-calls'],
  faults: [PAIR],
  targets: { ...VICTIMS, ...STEPS },
  optInTargets: Object.keys(DATA_STEPS),
  parameters: {
    occurrence: {
      unit: 'integer',
      min: 1,
      doc: 'which of the selected file operations gets the crash; 1 is the next one',
    },
    crash: {
      unit: 'text',
      choices: CRASHES,
      needs: 'disk.file-calls',
      doc: 'a power failure (power), or a kill that loses nothing written (kill)',
    },
    callsLater: {
      unit: 'integer',
      min: 0,
      needs: 'disk.file-calls',
      doc: 'file calls from the step to the crash; 1 is right after the step',
    },
  },
  generator: (options) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({ ...pointOf(options, random) }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, { faults }) {
    const { nodes, ...point } = op.value as CrashPoint & { nodes: readonly NodeId[] };
    if (op.f === PAIR.begin) return faults.disk!.crashAt!(nodes, point);
    return whenDone(faults.disk!.crashRest!(nodes), ({ nodes: crashed, ...effect }) =>
      whenDone(faults.process!.start(crashed), () => effect),
    );
  },
};

export default crashPoint;

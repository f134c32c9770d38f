/** The target's settings, apart from those of the log. */
import type { Env, Setting } from '../../src/index.ts';

const EFFECTS = ['single', 'windows', 'sliding', 'sessions', 'join'] as const;
const STATE_BACKENDS = ['memory', 'disk'] as const;
const EXPORTED_JOBS = ['none', 'own', 'copy', 'coincidences'] as const;

export const SETTINGS = {
  checkpointMs: {
    doc: 'checkpoint interval; output becomes visible at each checkpoint',
    default: 200,
    sampled: [20, 200, 500],
    min: 1,
  },
  changesMax: {
    doc: 'maximum dirty keys or output events buffered until a barrier; beyond it they are encoded early',
    default: 32_768,
    sampled: [0, 32_768],
  },
  stateBackend: {
    doc: 'where keyed state and timers are held: in memory, or in local files with a cache',
    default: 'memory',
    choices: STATE_BACKENDS,
    sampled: ['memory', 'memory', 'disk'],
  },
  stateMemoryBytes: {
    doc: "the disk backend's memory budget for each job on each node",
    default: 64 << 20,
    sampled: [500, 2000, 16_000],
    min: 1,
  },
  effects: {
    doc:
      'how submissions take effect: individually (single), when their tumbling, sliding or session window ' +
      'closes (windows, sliding, sessions), or when both halves have arrived from two sources (join)',
    default: 'single',
    choices: EFFECTS,
    // No other job runs the operators of these two.
    sampled: { effects: [...EFFECTS, 'sliding', 'sessions'] },
  },
  keyGroups: {
    doc: 'number of key groups, the unit in which state moves between workers; also the maximum parallelism',
    default: 8,
    sampled: [2, 5, 8],
    min: 1,
  },
  rebalanceMs: {
    doc: 'how long additional nodes must be available before a job is spread over them; 0 for never',
    default: 2000,
  },
  pollMs: {
    doc: "how long a client's poll for the next checkpoint waits at the broker",
    default: 500,
    sampled: [500, 50],
    min: 1,
  },
  markers: {
    doc: 'a client always skips the transaction markers that it has already scanned',
    default: 'skip',
    retired: true,
  },
  upgradeAfter: {
    doc: 'the checkpoint at which a job is upgraded from its first version; 0 starts it in its latest version',
    default: 0,
    sampled: [0, 5, 30],
  },
  duplicateMs: {
    doc: 'in the simulator, the `packet` nemesis repeats messages up to this much later; 0 for never',
    default: 0,
    sampled: [0, 0, 1500],
  },
  eventStepMs: {
    doc: 'the effects client rounds event times down to a multiple of this, so that they meet window edges',
    default: 0,
    sampled: { effects: [0, 50] },
  },
  exportedJob: {
    doc:
      "the job whose output a background client delivers to a sink: none, the workload's (own), one that " +
      'starts from a savepoint of it (copy), or a join of the counter amounts (coincidences)',
    default: 'none',
    choices: EXPORTED_JOBS,
    sampled: {
      effects: ['none', 'none', 'own', 'copy'],
      counter: ['none', 'copy', 'coincidences'],
      bank: ['none', 'none', 'own', 'copy'],
    },
  },
} as const satisfies Readonly<Record<string, Setting>>;

export type StreamSettings = {
  readonly [Name in
    | 'checkpointMs'
    | 'changesMax'
    | 'duplicateMs'
    | 'eventStepMs'
    | 'keyGroups'
    | 'pollMs'
    | 'rebalanceMs'
    | 'stateMemoryBytes'
    | 'upgradeAfter']: number;
} & {
  readonly exportedJob: (typeof EXPORTED_JOBS)[number];
  readonly stateBackend: (typeof STATE_BACKENDS)[number];
  readonly effects: (typeof EFFECTS)[number];
};

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): StreamSettings {
  return settings as unknown as StreamSettings;
}

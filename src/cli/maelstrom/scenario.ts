/** Translates Maelstrom's options and defaults into a scenario. */
import { readFileSync } from 'node:fs';
import { BadInputError } from '../../core/errors.ts';
import { maelstromTargetName } from '../../core/maelstrom-command.ts';
import { nodeIds } from '../../core/scenario.ts';
import type { Settings } from '../../core/setting.ts';
import { DEFAULTS, type ScenarioInput } from '../../run/resolve.ts';
import { MAELSTROM_SETTINGS } from '../../runtimes/maelstrom/settings.ts';
import { guarded } from '../../store/file-errors.ts';
import { Options } from '../options/option.ts';
import { scenarioInput } from '../options/scenario-options.ts';

const NODE_COUNT = 5;
const NEMESIS_INTERVAL_S = 10;
const INTERVALS_MIN = 6;
/** Options that mean the same as in `faultline test`. */
const SHARED = [
  ...['workload', 'on', 'seed', 'concurrency', 'rate', 'time-limit', 'recovery', 'op-timeout', 'key-count'],
  ...['nemesis', 'nemesis-targets', 'nemesis-option', 'nemesis-interval', 'schedule', 'checker-option'],
  'start-timeout',
];
/** Maelstrom ignores these in other workloads. */
const OF_WORKLOAD: ReadonlyMap<string, readonly string[]> = new Map([
  ['txn-list-append', ['consistency-models', 'max-writes-per-key']],
  ['txn-rw-register', ['consistency-models', 'max-writes-per-key']],
  ['kafka', ['max-writes-per-key']],
]);

export async function maelstromScenario(options: Options, args: readonly string[]): Promise<ScenarioInput> {
  const program = options.text('bin');
  if (program === undefined)
    throw new BadInputError('missing-argument', "name the node's program with --bin, as in --bin ./echo.py");
  const workload = options.text('workload') ?? 'lin-kv';
  const names = [...SHARED, ...(OF_WORKLOAD.get(workload) ?? [])];
  const given = names.filter((name) => options.has(name)).map((name) => [name, options.text(name)!] as const);
  const target = ['target', maelstromTargetName({ program, args })] as const;
  const input = await scenarioInput(
    new Options([target, ...given].map(([name, text]) => [name, { text, where: `--${name}` }])),
  );
  const count = options.whole('node-count', 1);
  const nodeNames = count === undefined ? nodeNamesOf(options) : [];
  const latencyMs = options.duration('latency', 'ms') ?? 0;
  return {
    on: 'local',
    nemesisIntervalS: nemesisIntervalS(input.timeLimitS ?? DEFAULTS.timeLimitS),
    ...(workload === 'lin-kv' && { opTimeoutS: Math.max(1, latencyMs / 100) }),
    ...input,
    nodes: count ?? nodeNames.length,
    settings: { ...settingsOf(options), ...(count === undefined && { 'node-names': nodeNames.join(' ') }) },
  };
}

/**
 * Maelstrom injects its first fault at once. Here that takes an interval or two, which a short run must have.
 */
function nemesisIntervalS(timeLimitS: number): number {
  const tenths = Math.max(1, Math.round((10 * timeLimitS) / INTERVALS_MIN));
  return Math.min(NEMESIS_INTERVAL_S, tenths / 10);
}

function nodeNamesOf(options: Options): string[] {
  const file = options.text('nodes-file');
  const listed =
    file === undefined ? '' : guarded({ verb: 'read', path: file }, () => readFileSync(file, 'utf8'));
  const names = [
    ...(listed.match(/\S+/g) ?? []),
    ...(options.list('nodes') ?? []),
    ...(options.list('node') ?? []),
  ];
  if (names.length === 1 && /^\d+$/.test(names[0]!))
    throw new BadInputError('bad-option', `--nodes takes names; for a number, use --node-count ${names[0]}`);
  return names.length === 0 ? nodeIds(NODE_COUNT) : names;
}

/** Validated here too, so that an error names the option that was typed. */
function settingsOf(options: Options): Settings {
  const settings: Record<string, string | number> = {};
  for (const [name, setting] of Object.entries(MAELSTROM_SETTINGS)) {
    const text = options.text(name);
    if (text === undefined) continue;
    const reject = (expected: string) =>
      new BadInputError('bad-option', `--${name} must be ${expected}, not "${text}"`);
    if ('choices' in setting) {
      if (!setting.choices.some((each) => each === text))
        throw reject(`one of ${setting.choices.join(', ')}`);
      settings[name] = text;
      continue;
    }
    const read = () => ('unit' in setting ? options.duration(name, setting.unit) : options.number(name));
    const [value, min] = [
      name === 'availability' && text === 'total' ? 1 : read()!,
      'min' in setting ? setting.min : 0,
    ];
    if (value < min) throw reject(`at least ${min}`);
    settings[name] = value;
  }
  const [send, recv] = [options.flag('log-net-send'), options.flag('log-net-recv')];
  if (send || recv) settings['log-net'] = send && recv ? 'both' : send ? 'send' : 'recv';
  return settings;
}

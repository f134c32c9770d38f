/** What a user may have meant by an unknown command or option. */
import { Catalog } from '../catalog.ts';
import { nearestPlausible } from '../core/nearest.ts';
import { type CommandSpec, optionsOf } from './command.ts';
import { COMMANDS } from './commands.ts';
import { visibleOptions } from './options/option.ts';

/** For each name, the words that other tools or other commands use in its place. */
type Synonyms = Readonly<Record<string, readonly string[]>>;

const COMMAND_SYNONYMS: Synonyms = {
  test: ['run', 'start'],
  soak: ['fuzz', 'search'],
  check: ['analyze', 'verify'],
  shrink: ['minimize', 'reduce'],
  list: ['ls'],
  heal: ['clean', 'cleanup'],
};

const OPTION_SYNONYMS: Synonyms = {
  'also-check': ['checker', 'checkers', 'check'],
  checker: ['also-check'],
  nemesis: ['fault', 'faults'],
  'time-limit': ['duration'],
  budget: ['time-limit', 'timeout'],
  concurrency: ['clients', 'threads'],
  nodes: ['node-count'],
  on: ['deployment'],
  out: ['output'],
  listen: ['port', 'host'],
};

/** The options whose values get typed as flags, as in `--docker`, with the kind of plug-in that they name. */
const PLUGIN_OPTIONS = [
  ['on', 'deployment'],
  ['nemesis', 'nemesis'],
  ['workload', 'workload'],
  ['checker', 'checker'],
] as const;

export function suggestCommand(typed: string): string | undefined {
  const names = COMMANDS.map(({ name }) => name);
  if (new Catalog().names('target').includes(typed)) return `test ${typed}`;
  return synonymOf(typed, names, COMMAND_SYNONYMS) ?? nearestPlausible(typed, names);
}

/** `typed` has no dashes, and the suggestion has them. */
export function suggestOption(typed: string, spec: CommandSpec): string | undefined {
  const names = visibleOptions(optionsOf(spec)).map(([name]) => name);
  const synonym = synonymOf(typed, names, OPTION_SYNONYMS);
  if (synonym !== undefined) return `--${synonym}`;
  const catalog = new Catalog();
  // `--jobs` is the option of another command, although a workload has that name too.
  for (const [option, kind] of commandsWithOption(typed).length > 0 ? [] : PLUGIN_OPTIONS)
    if (names.includes(option) && catalog.names(kind).includes(typed)) return `--${option} ${typed}`;
  const near = nearestPlausible(typed, names);
  return near === undefined ? undefined : `--${near}`;
}

export function commandsWithOption(option: string): string[] {
  return COMMANDS.filter((each) => Object.hasOwn(optionsOf(each), option)).map(({ name }) => name);
}

function synonymOf(typed: string, names: readonly string[], synonyms: Synonyms): string | undefined {
  return names.find((name) => synonyms[name]?.includes(typed));
}

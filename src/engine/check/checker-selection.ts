/**
 * Selects the checkers for a history: those that the user names, or else those that its operations suggest.
 * The choice is reported before the verdict.
 */
import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import {
  type Checker,
  type CheckerOptions,
  type CheckerPlugin,
  type HistoryTraits,
  parseCheckerOption,
} from '../../core/verdict/checker.ts';
import type { Durations } from '../../formats/times.ts';
import { displayName } from '../../text/format.ts';

/** What the user specified; the rest is inferred. */
export interface CheckerRequest {
  readonly checkers?: readonly string[] | undefined;
  readonly model?: string | undefined;
  readonly consistencyModels?: readonly string[] | undefined;
  /** New names for the functions of a file. */
  readonly functions?: Readonly<Record<string, string>> | undefined;
  /** By `NAME` for all checkers, or by `CHECKER.NAME`. */
  readonly checkerOptions?: Readonly<Record<string, string>> | undefined;
}

/** A checker with the options that it was created with. */
export interface Choice {
  readonly checker: Checker;
  readonly options: CheckerOptions;
}

export interface CheckedHistory extends HistoryTraits {
  readonly history: History;
  readonly durations: Durations;
  /** The weak isolation levels are the default. */
  readonly isOfSessions?: boolean;
}

export interface Choices {
  readonly choices: readonly Choice[];
  /** How they were chosen, one message; undefined where the user named them. */
  readonly note?: string;
  /** The user has not named the checkers. */
  readonly areSuggested?: boolean;
}

/** The user has named an isolation level, which another reading of the file may have a use for. */
export class NoTransactionsError extends BadInputError {}

/** The checker that `--model` is for, and those that `--consistency-models` is for. */
const MODEL_CHECKER = 'linearizable';
const CONSISTENCY_CHECKERS: readonly string[] = ['list-append', 'rw-register'];
/** The checkers of transactions that read and write registers. */
export const REGISTER_TXN_CHECKERS: readonly string[] = [
  'rw-register',
  'long-fork',
  'causal',
  'read-atomic',
  'read-committed',
];

/** Rejects an unknown checker or model. It needs no history, which may take long to read. */
export async function validateNames(
  { checkers = [], model }: CheckerRequest,
  catalog: Catalog,
): Promise<void> {
  for (const name of checkers) await catalog.find('checker', name);
  if (model !== undefined) (await catalog.find('checker', MODEL_CHECKER)).plugin.create({ model });
}

/** Undefined where nothing fits the history. Throws `BadInputError` for names and options that are wrong. */
export async function choicesFor(
  checked: CheckedHistory,
  request: CheckerRequest,
  catalog: Catalog,
): Promise<Choices | undefined> {
  const { history, durations, ...traits } = checked;
  const named = request.checkers ?? (request.model !== undefined ? [MODEL_CHECKER] : undefined);
  const given = new GivenOptions(request);
  if (named !== undefined) {
    given.checkFor(named);
    const plugins = await Promise.all(
      named.map(async (name) => (await catalog.find('checker', name)).plugin),
    );
    return namedChoices(plugins, checked, given);
  }
  // With these options of `counter`, the user allows the stale reads that `monotonic` reports.
  const allowsStaleReads = optionNamesOf(request).some((name) => name === 'reads' || name === 'fromIndex');
  const all = (await suggestionsFor(history, traits, catalog)).filter(
    ({ plugin }) => !allowsStaleReads || plugin.name !== 'monotonic',
  );
  const withModels = all.filter(({ plugin }) => CONSISTENCY_CHECKERS.includes(plugin.name));
  const others = all.filter((each) => !withModels.includes(each));
  const hasLevel = request.consistencyModels !== undefined && withModels.length > 0;
  const isWeak = !hasLevel && checked.isOfSessions === true && withModels.length > 0 && others.length > 0;
  const fitting = hasLevel ? withModels : isWeak ? others : [...withModels, ...others];
  if (fitting.length === 0) return undefined;
  given.checkFor(fitting.map(({ plugin }) => plugin.name));
  // The user did not name these checkers, so an option need not suit all of them.
  const isForAnother = (plugin: CheckerPlugin, option: CheckerOptions) =>
    fitting.length > 1 && !accepts(plugin, option) && fitting.some((each) => accepts(each.plugin, option));
  const choices = fitting.map(({ plugin, suggested }) => {
    const own = Object.entries(given.of(plugin.name)).filter(
      ([name, value]) =>
        request.checkerOptions?.[name] === undefined || !isForAnother(plugin, { [name]: value }),
    );
    return create(plugin, { ...suggested, ...Object.fromEntries(own) }, durations);
  });
  const weak =
    '. These are weak isolation levels; --consistency-models checks one such as snapshot-isolation';
  return { choices, areSuggested: true, note: noteOf(choices, history) + (isWeak ? weak : '') };
}

async function suggestionsFor(
  history: History,
  traits: HistoryTraits,
  catalog: Catalog,
): Promise<{ plugin: CheckerPlugin; suggested: CheckerOptions }[]> {
  return (await catalog.all('checker')).flatMap((plugin) => {
    const suggested = plugin.suggest?.(history, traits);
    return suggested === undefined ? [] : [{ plugin, suggested }];
  });
}

/** The names of the checkers that the operations suggest. */
export async function fittingNames(
  { history, ...traits }: CheckedHistory,
  catalog: Catalog,
): Promise<string[]> {
  return (await suggestionsFor(history, traits, catalog)).map(({ plugin }) => plugin.name);
}

/** The names of the checker options that the user has set. */
export function optionNamesOf({ checkerOptions = {} }: CheckerRequest): string[] {
  return Object.keys(checkerOptions).map((name) => name.slice(name.indexOf('.') + 1));
}

/** Options that the user leaves open, such as the model, are inferred from the operations. */
function namedChoices(
  plugins: readonly CheckerPlugin[],
  checked: CheckedHistory,
  given: GivenOptions,
): Choices {
  const { history, durations, ...traits } = checked;
  const choices = plugins.map((plugin) => {
    const own = given.of(plugin.name);
    const suggested = Object.entries(plugin.suggest?.(history, traits) ?? {}).filter(
      ([name]) => !(name in own),
    );
    const options = Object.fromEntries(suggested);
    return { ...create(plugin, { ...options, ...own }, durations), suggested: options };
  });
  const open = choices.filter(({ suggested }) => Object.keys(suggested).length > 0);
  if (open.length === 0) return { choices };
  const taken = open.map(({ checker, suggested }) => `${checker.name}${formatOptions(suggested)}`);
  return { choices, note: `the operations suggest: ${taken.join(', ')}` };
}

function accepts(plugin: CheckerPlugin, options: CheckerOptions): boolean {
  try {
    plugin.create(options);
    return true;
  } catch (thrown) {
    if (thrown instanceof BadInputError) return false;
    throw thrown;
  }
}

function create(plugin: CheckerPlugin, options: CheckerOptions, durations: Durations): Choice {
  const checker = plugin.create(options);
  if (durations === 'known' || plugin.measuresDurations?.(options) !== true) return { checker, options };
  const problem =
    durations === 'absent'
      ? 'the history has no times'
      : 'the unit of the times is not certain; give it with --time-unit ns, us, ms or s';
  throw new BadInputError('bad-option', `the checker ${plugin.name} measures durations, but ${problem}`);
}

function noteOf(choices: readonly Choice[], history: History): string {
  const taken = choices.map(({ checker, options }) => `${checker.name}${formatOptions(options)}`).join(', ');
  const fs = clientFs(history);
  const shown =
    fs.slice(0, FS_SHOWN_MAX).map(displayName).join(', ') + (fs.length > FS_SHOWN_MAX ? ', …' : '');
  return `the operations (${shown}) suggest: ${taken}; --checker and --model choose others`;
}

/** A message names no more functions than these. */
export const FS_SHOWN_MAX = 6;

function formatOptions(options: CheckerOptions): string {
  const pairs = Object.entries(options).map(([name, value]) => `${name} ${String(value)}`);
  return pairs.length === 0 ? '' : ` (${pairs.join(', ')})`;
}

/** Names of the functions that clients called, in order of appearance. */
export function clientFs(history: History): string[] {
  const seen = new Set<string>();
  for (let i = 0; i < history.length && seen.size < history.fs.length; i++) {
    if (history.isClient(i)) seen.add(history.fAt(i));
  }
  return [...seen];
}

/** The options of the command line, each for the checkers that it is for. */
class GivenOptions {
  readonly #model: string | undefined;
  readonly #models: readonly string[] | undefined;
  /** By checker; '' for all. */
  readonly #own = new Map<string, Record<string, unknown>>();

  constructor({ model, consistencyModels, checkerOptions = {} }: CheckerRequest) {
    this.#model = model;
    this.#models = consistencyModels;
    for (const pair of Object.entries(checkerOptions)) this.#add(pair);
  }

  #add([option, given]: readonly [string, string]): void {
    const { checker = '', name, value } = parseCheckerOption(option, given);
    this.#own.set(checker, { ...this.#own.get(checker), [name]: value });
  }

  /** An option for a checker that does not run would be ignored silently. */
  checkFor(names: readonly string[]): void {
    const asked = names.join(', ');
    if (this.#model !== undefined && !names.includes(MODEL_CHECKER)) {
      throw new BadInputError(
        'bad-option',
        `--model is for the checker ${MODEL_CHECKER}, but the history is checked with ${asked}`,
      );
    }
    if (this.#models !== undefined && !names.some((name) => CONSISTENCY_CHECKERS.includes(name))) {
      const those = CONSISTENCY_CHECKERS.join(' and ');
      const advice = 'if its records are the statements of transactions, pass --fields transaction=NAME';
      throw new NoTransactionsError(
        'bad-option',
        `--consistency-models is for ${those}, but the history is checked with ${asked}; ${advice}`,
      );
    }
    for (const checker of this.#own.keys()) {
      if (checker === '' || names.includes(checker)) continue;
      const message = `--checker-option ${checker}.… is for the checker ${checker}, but the history is checked with ${asked}`;
      throw new BadInputError('bad-option', message);
    }
  }

  of(checker: string): CheckerOptions {
    return {
      ...this.#own.get(''),
      ...this.#own.get(checker),
      ...(this.#model !== undefined && checker === MODEL_CHECKER ? { model: this.#model } : {}),
      ...(this.#models !== undefined && CONSISTENCY_CHECKERS.includes(checker)
        ? { consistencyModels: this.#models }
        : {}),
    };
  }
}

/**
 * Raw options from the command line or a configuration file. Each value keeps its text and its source, so
 * that an error can quote the one and name the other.
 */
import { BadInputError } from '../../core/errors.ts';
import { DURATION_EXAMPLES, parseDuration, type TimeUnit } from '../../core/quantity.ts';

/** An option of the command line, and a key of the configuration file. */
export interface OptionSpec {
  readonly doc: string;
  readonly short?: string;
  /** The placeholder for its value in --help, such as `N` or `FILE`; a flag has none. */
  readonly takes?: string;
  /** The option takes several values, comma-separated or repeated. */
  readonly list?: true;
  /** The kind of plug-in that its value names, for shell completion and the schema of suites. */
  readonly plugin?: 'workload' | 'nemesis' | 'checker' | 'deployment';
  /** In a YAML file, the value may be a list of maps, which the option receives as JSON. */
  readonly takesMaps?: boolean;
  /** The option still works, but the help and the suggestions omit it. */
  readonly isHidden?: true;
}

export type OptionSpecs = Readonly<Record<string, OptionSpec>>;

/** The text (true for a flag) and its source: `--nodes`, or `nodes (ci.yaml, line 3)`. */
export interface GivenValue {
  readonly text: string | true;
  readonly where: string;
  /** Repeated arguments, which may contain commas. */
  readonly items?: readonly string[];
}

/** Other names of options. A hidden `OptionSpec` makes a command accept one. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['quiet', 'fault-free-period'],
  ['nemeses', 'nemesis'],
]);

export function mainNameOf(option: string): string {
  return ALIASES.get(option) ?? option;
}

export function visibleOptions(specs: OptionSpecs): [name: string, spec: OptionSpec][] {
  return Object.entries(specs).filter(([, { isHidden }]) => isHidden !== true);
}

export class Options {
  readonly #values: ReadonlyMap<string, GivenValue>;

  constructor(values: Iterable<readonly [string, GivenValue]>) {
    const given = new Map(values);
    for (const [alias, name] of ALIASES)
      if (given.has(alias) && given.has(name))
        throw bad(given.get(alias)!, `is another name for "${name}"; give only one of them`);
    this.#values = new Map([...given].map(([name, value]) => [mainNameOf(name), value]));
  }

  #get(name: string): GivenValue | undefined {
    return this.#values.get(mainNameOf(name));
  }

  /** These options, with `other` as defaults. */
  over(other: Options): Options {
    return new Options([...other.#values, ...this.#values]);
  }

  has(name: string): boolean {
    return this.#get(name) !== undefined;
  }

  flag(name: string): boolean {
    const given = this.#get(name);
    return given !== undefined && given.text !== 'false';
  }

  text(name: string): string | undefined {
    const given = this.#get(name);
    if (given === undefined) return undefined;
    if (given.text === true || given.text === '') throw bad(given, 'needs a value');
    return given.text;
  }

  number(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const number = Number(text);
    if (text.trim() !== '' && Number.isFinite(number)) return number;
    throw bad(this.#get(name)!, `must be a number, not "${text}"`);
  }

  /** A duration in `unit`, which is also the unit of a bare number. */
  duration(name: string, unit: TimeUnit = 's'): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const duration = parseDuration(text, unit);
    if (duration !== undefined) return duration;
    throw bad(this.#get(name)!, `must be ${DURATION_EXAMPLES[unit]}, not "${text}"`);
  }

  /** The positive duration of `--budget`. */
  budgetMs(): number | undefined {
    const seconds = this.duration('budget');
    if (seconds === undefined) return undefined;
    if (seconds > 0) return 1000 * seconds;
    throw bad(this.#get('budget')!, `must be a duration above 0, not "${this.text('budget')}"`);
  }

  /** An integer from `min` to `max`. */
  whole(name: string, min: number, max = Number.POSITIVE_INFINITY): number | undefined {
    const number = this.number(name);
    if (number !== undefined && number > max)
      throw bad(this.#get(name)!, `must be at most ${max}, not ${number}`);
    if (number === undefined || (Number.isSafeInteger(number) && number >= min)) return number;
    throw bad(this.#get(name)!, `must be an integer of at least ${min}, not ${number}`);
  }

  list(name: string): string[] | undefined {
    const given = this.#get(name)?.items;
    if (given !== undefined) return [...given];
    const text = this.text(name);
    const items = text === undefined ? undefined : itemsOf(text).map((item) => item.trim());
    if (items?.includes('')) throw bad(this.#get(name)!, `has an empty name in "${this.text(name)}"`);
    return items;
  }

  /** `NAME=VALUE,…` by name. */
  pairs(name: string): Readonly<Record<string, string>> | undefined {
    const pairs = this.list(name)?.map((text): [string, string] => {
      const at = text.indexOf('=');
      if (at < 1) throw bad(this.#get(name)!, `must be NAME=VALUE, not "${text}"`);
      return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
    });
    return pairs === undefined ? undefined : Object.fromEntries(pairs);
  }
}

/** Splits at commas, except within a JSON value, as in `init={"a":0,"b":0}`. */
function itemsOf(text: string): string[] {
  const parts = text.split(',');
  const items: string[] = [];
  while (parts.length > 0) {
    const valueAt = /^[^=]+=\s*(?=[{[])/.exec(parts[0]!)?.[0].length;
    const endsValue = (last: number) =>
      isJson(
        parts
          .slice(0, last + 1)
          .join(',')
          .slice(valueAt),
      );
    const last =
      valueAt === undefined ? 0 : parts.findIndex((part, i) => /[}\]]\s*$/.test(part) && endsValue(i));
    items.push(parts.splice(0, Math.max(0, last) + 1).join(','));
  }
  return items;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function bad(given: GivenValue, what: string): BadInputError {
  return new BadInputError('bad-option', `${given.where} ${what}`);
}

/**
 * The tunable parameters of a target: sizes, timeouts, modes. A simulated run randomizes those that list
 * `sampled` values, as FoundationDB does with its knobs. Small values trigger within seconds what takes
 * weeks in production: log compaction, snapshots, exhausted limits.
 */
import { BadInputError } from './errors.ts';
import { KeyedRandom } from './random.ts';

/** The value of one setting of a target. */
export type SettingValue = number | string;

/** Effective values by name. */
export type Settings = Readonly<Record<string, SettingValue>>;

/** A setting as its target declares it. */
export interface Setting {
  readonly doc: string;
  /** Required, unless `usual` is given. A numeric default makes the setting numeric. */
  readonly default?: SettingValue;
  /** @deprecated Use `default`. */
  // biome-ignore lint/suspicious/noExplicitAny: code that reads it as a `SettingValue` must compile.
  readonly usual?: any;
  /**
   * The name that the setting had before it was renamed. Both names are accepted as input and both appear in
   * `Env.settings` and in JSON. The former name keys the random draw, so a rename changes no seed's run.
   */
  readonly formerName?: string;
  /**
   * For a setting that was added later: the value that gives the program's earlier behaviour. A stored run
   * that lacks the setting gets it. Do not keep a fixed bug this way: a replay could not confirm the fix.
   */
  readonly formerDefault?: SettingValue;
  /**
   * A simulated run, or a seed of a guided soak, picks one of these: a list for all workloads, or one for
   * each workload whose guarantees the values keep. Consider including the default.
   */
  readonly sampled?: readonly SettingValue[] | Readonly<Record<string, readonly SettingValue[]>>;
  /** @deprecated Use `sampled`. */
  readonly simulated?: readonly SettingValue[];
  /** @deprecated Use `sampled`. Only a guided soak tries these, in place of the others. */
  readonly guided?: readonly SettingValue[] | Readonly<Record<string, readonly SettingValue[]>>;
  /** The setting no longer has an effect. Any value is accepted, with a note, and the default applies. */
  readonly retired?: boolean;
  /** The only values allowed. */
  readonly choices?: readonly SettingValue[];
  /** The smallest number allowed. Defaults to 0. */
  readonly min?: number;
  /** The unit of a duration, which may then be given as `2s`. A name that ends in `Ms` or `S` implies it. */
  readonly unit?: 's' | 'ms';
}

/** A value and its source: the user, the seed, or the target's default. */
export interface ChosenSetting {
  readonly value: SettingValue;
  readonly by: 'user' | 'seed' | 'target';
  /** Set on the duplicate entry under a former name: the current name. */
  readonly aliasOf?: string;
}

/** The settings of a scenario by name, each with its source. */
export type ChosenSettings = Readonly<Record<string, ChosenSetting>>;

type Declarations = Readonly<Record<string, Setting>>;

/** The default under either spelling. Throws `BadInputError` if the setting declares none. */
export function settingDefault(name: string, setting: Setting): SettingValue {
  const value: SettingValue | undefined = setting.default ?? setting.usual;
  if (value === undefined) throw new BadInputError('bad-option', `setting "${name}" declares no default`);
  return value;
}

/** Depends only on the seed and the name, so that adding a setting does not change the others. */
export function drawnSetting(name: string, values: readonly SettingValue[], seed: number): SettingValue {
  return new KeyedRandom(seed, `setting ${name}`).at(0).pick(values);
}

/** The values without their sources. */
export function settingValues(chosen: ChosenSettings): Settings {
  return Object.fromEntries(Object.entries(chosen).map(([name, { value }]) => [name, value]));
}

/**
 * The values of a scenario. A setting that was added since it was stored gets its `formerDefault`, if any.
 */
export function scenarioSettings(declared: Declarations = {}, chosen: ChosenSettings = {}): Settings {
  const former = Object.entries(declared).flatMap(([name, { formerName = name, formerDefault: value }]) =>
    value === undefined || formerName in chosen ? [] : [[name, { value, by: 'target' }]],
  );
  return settingsInForce(declared, { ...Object.fromEntries(former), ...chosen });
}

/** The values that a program sees. A setting that is not chosen gets its default. */
export function settingsInForce(declared: Declarations = {}, chosen: ChosenSettings = {}): Settings {
  const stored = withSettingAliases(declared, settingValues(chosen));
  const effective = Object.entries(declared).map(([name, setting]) => [
    name,
    (setting.retired ? undefined : stored[name]) ?? settingDefault(name, setting),
  ]);
  return withSettingAliases(declared, Object.fromEntries(effective));
}

/** Makes each renamed setting available under both names. Throws `BadInputError` if the two disagree. */
export function withSettingAliases(declared: Declarations = {}, values: Settings = {}): Settings {
  const all = { ...values };
  for (const [name, { formerName }] of Object.entries(declared)) {
    if (formerName === undefined) continue;
    const value = values[name] ?? values[formerName];
    if (value === undefined) continue;
    const former = values[formerName] ?? value;
    if (String(former) !== String(value))
      throw new BadInputError(
        'bad-option',
        `${name}=${value} conflicts with ${formerName}=${former}: they are the same setting`,
      );
    all[name] = value;
    all[formerName] = value;
  }
  return all;
}

/** Each setting once, under its current name: for display and for command lines. */
export function distinctSettings(chosen: ChosenSettings): [string, ChosenSetting][] {
  return Object.entries(chosen).filter(([, { aliasOf }]) => aliasOf === undefined);
}

/** Declarations as JSON output has them: each field under all its spellings, and an entry per former name. */
export function describeSettings(
  declared: Declarations = {},
): Record<string, Setting & { readonly aliasOf?: string }> {
  const entries = Object.entries(declared).flatMap(([name, setting]) => {
    const value = settingDefault(name, setting);
    const { sampled } = setting;
    const spellings = sampled && { guided: sampled, simulated: Object.values(sampled).flat() };
    const described = { ...setting, ...spellings, default: value, usual: value };
    const { formerName, ...rest } = described;
    const aliases = formerName === undefined ? [] : [[formerName, { ...rest, aliasOf: name }]];
    return [[name, described], ...aliases];
  });
  return Object.fromEntries(entries);
}

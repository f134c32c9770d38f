/** Resolves a target's settings for one run: the user's value, else the seed's draw, else the default. */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { parseDuration, timeUnitOf } from '../core/quantity.ts';
import {
  type ChosenSetting,
  type ChosenSettings,
  drawnSetting,
  type Setting,
  type Settings,
  type SettingValue,
  settingDefault,
  withSettingAliases,
} from '../core/setting.ts';
import type { AnyTarget } from './server-target.ts';

export interface SettingInput {
  readonly given: Settings;
  readonly seed: number;
  /** Only simulated runs are randomized; real deployments use the defaults. */
  readonly isSimulated: boolean;
  /** Selects among values that are sampled by workload. */
  readonly workload?: string;
}

/** Returns every setting of the target. Throws `BadInputError` for an unknown name or an invalid value. */
export function resolveSettings(target: AnyTarget, input: SettingInput): ChosenSettings {
  const declared = target.settings ?? {};
  const names = Object.keys(declared);
  const accepted = [...names, ...Object.values(declared).flatMap(({ formerName }) => formerName ?? [])];
  const duplicate = accepted.find((name, i) => accepted.indexOf(name) !== i);
  if (duplicate !== undefined)
    throw new BadInputError('bad-option', `${target.name} has two settings named "${duplicate}"`);
  const unknown = Object.keys(input.given).find((name) => !accepted.includes(name));
  if (unknown !== undefined)
    throw new BadInputError('unknown-name', unknownName(`setting of ${target.name}`, unknown, names));

  const given = withSettingAliases(declared, input.given);
  const resolved: Record<string, ChosenSetting> = {};
  for (const [name, setting] of Object.entries(declared)) {
    const chosen = choose(name, setting, { ...input, given, served: Object.keys(target.clients) });
    resolved[name] = chosen;
    if (setting.formerName !== undefined) resolved[setting.formerName] = { ...chosen, aliasOf: name };
  }
  return resolved;
}

interface Choice extends SettingInput {
  /** The target's workloads. */
  readonly served: readonly string[];
}

function choose(name: string, setting: Setting, choice: Choice): ChosenSetting {
  const byDefault: ChosenSetting = { value: settingDefault(name, setting), by: 'target' };
  if (setting.retired) return byDefault;
  const override = choice.given[name];
  if (override !== undefined) return { value: parseValue(name, setting, override), by: 'user' };
  const field = setting.sampled === undefined ? 'simulated' : 'sampled';
  const values = choice.isSimulated ? valuesIn(field, name, setting, choice) : [];
  if (values.length === 0) return byDefault;
  return { value: drawnSetting(setting.formerName ?? name, values, choice.seed), by: 'seed' };
}

/**
 * The given settings, and a draw for each that declares the deprecated `guided`. Its values apply only in a
 * guided soak, so they count as given, and become part of a seed's reproduce command.
 */
export function withGuidedDraws(
  target: AnyTarget,
  input: Pick<Required<SettingInput>, 'given' | 'seed' | 'workload'>,
): Settings {
  const { given, seed, workload } = input;
  const draws = Object.entries(target.settings ?? {}).flatMap(([name, setting]) => {
    const values = valuesIn('guided', name, setting, { served: Object.keys(target.clients), workload });
    const isGiven = name in given || (setting.formerName ?? name) in given;
    return values.length === 0 || isGiven ? [] : [[name, drawnSetting(`guided ${name}`, values, seed)]];
  });
  return { ...Object.fromEntries(draws), ...given };
}

/**
 * The given settings, and the values that a simulated run of the seed would draw from `sampled`. A real run
 * draws nothing by itself, so the values count as given.
 */
export function withSampledDraws(
  target: AnyTarget,
  input: Pick<Required<SettingInput>, 'given' | 'seed' | 'workload'>,
): Settings {
  const draws = Object.entries(resolveSettings(target, { ...input, isSimulated: true }))
    .filter(([name, { by }]) => by === 'seed' && target.settings?.[name]?.sampled !== undefined)
    .filter(([name, { value }]) => value !== settingDefault(name, target.settings![name]!))
    .map(([name, { value }]) => [name, value]);
  return { ...Object.fromEntries(draws), ...input.given };
}

/** Throws `BadInputError` for a declaration that would silently try nothing. */
function valuesIn(
  field: 'sampled' | 'simulated' | 'guided',
  name: string,
  setting: Setting,
  { served, workload }: Pick<Choice, 'served' | 'workload'>,
): readonly SettingValue[] {
  const declared = setting[field] ?? [];
  if (Array.isArray(declared)) return declared;
  const reject = (why: string) =>
    new BadInputError('bad-option', `"${field}" of the setting ${name}: ${why}`);
  if (typeof declared !== 'object' || !Object.values(declared).every(Array.isArray))
    throw reject('it must be a list of values, or an object with such a list for each workload');
  const unknown = Object.keys(declared).find((each) => !served.includes(each));
  if (unknown !== undefined) throw reject(unknownName('workload', unknown, served));
  return Object.entries(declared).find(([each]) => each === workload)?.[1] ?? [];
}

/** Command-line values are strings. They are parsed as numbers if the default is a number. */
function parseValue(name: string, setting: Setting, given: SettingValue): SettingValue {
  const { choices, min = 0, unit = timeUnitOf(name) } = setting;
  const text = String(given).trim();
  const type = typeof settingDefault(name, setting);
  const isNumber = type === 'number';
  // The type `Setting` has no booleans, but a target need not be type-checked, and "false" would be truthy.
  const isBoolean = type === 'boolean' && (text === 'true' || text === 'false');
  const number = (unit && parseDuration(text, unit)) ?? Number(text);
  const value: SettingValue = isNumber ? number : isBoolean ? JSON.parse(text) : text;
  const invalid = (expected: string) =>
    new BadInputError('bad-option', `--set ${name} must be ${expected}, not "${given}"`);
  if (choices !== undefined && !choices.includes(value))
    throw invalid(choices.length === 1 ? `${choices[0]}` : `one of ${choices.join(', ')}`);
  if (isNumber && (text === '' || !Number.isFinite(value) || Number(value) < min))
    throw invalid(`a number of at least ${min}`);
  return value;
}

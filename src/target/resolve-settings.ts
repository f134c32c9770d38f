/** Resolves a target's settings for one run: the user's value, else the seed's draw, else the default. */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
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
    const chosen = choose(name, setting, { ...input, given });
    resolved[name] = chosen;
    if (setting.formerName !== undefined) resolved[setting.formerName] = { ...chosen, aliasOf: name };
  }
  return resolved;
}

function choose(name: string, setting: Setting, { given, seed, isSimulated }: SettingInput): ChosenSetting {
  const override = given[name];
  if (override !== undefined) return { value: parseValue(name, setting, override), by: 'user' };
  const { simulated, formerName = name } = setting;
  if (!isSimulated || simulated === undefined) return { value: settingDefault(name, setting), by: 'target' };
  return { value: drawnSetting(formerName, simulated, seed), by: 'seed' };
}

/** Command-line values are strings. They are parsed as numbers if the default is a number. */
function parseValue(name: string, setting: Setting, given: SettingValue): SettingValue {
  const { choices, min = 0 } = setting;
  const text = String(given).trim();
  const type = typeof settingDefault(name, setting);
  const isNumber = type === 'number';
  // The type `Setting` has no booleans, but a target need not be type-checked, and "false" would be truthy.
  const isBoolean = type === 'boolean' && (text === 'true' || text === 'false');
  const value: SettingValue = isNumber ? Number(text) : isBoolean ? JSON.parse(text) : text;
  const invalid = (expected: string) =>
    new BadInputError('bad-option', `--set ${name} must be ${expected}, not "${given}"`);
  if (choices !== undefined && !choices.includes(value))
    throw invalid(choices.length === 1 ? `${choices[0]}` : `one of ${choices.join(', ')}`);
  if (isNumber && (text === '' || !Number.isFinite(value) || Number(value) < min))
    throw invalid(`a number of at least ${min}`);
  return value;
}

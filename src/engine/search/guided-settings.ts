/** Samples the settings that only a guided soak varies. They become part of a seed's reproduce command. */
import { BadInputError } from '../../core/errors.ts';
import { unknownName } from '../../core/nearest.ts';
import {
  drawnSetting,
  type Setting,
  type Settings,
  type SettingValue,
  settingDefault,
} from '../../core/setting.ts';
import type { AnyTarget } from '../../target/server-target.ts';

export interface SettingsDraw {
  readonly given: Settings;
  readonly workload: string;
  readonly seed: number;
}

/** The given settings, and those sampled that would otherwise have another value. */
export function guidedSettings(target: AnyTarget, { given, workload, seed }: SettingsDraw): Settings {
  const sampled = Object.entries(target.settings ?? {}).flatMap(([name, setting]) => {
    const { simulated, formerName = name } = setting;
    const values = valuesOf(name, setting, { served: Object.keys(target.clients), workload });
    if (values.length === 0 || name in given || formerName in given) return [];
    const value = drawnSetting(`guided ${name}`, values, seed);
    return simulated === undefined && value === settingDefault(name, setting) ? [] : [[name, value]];
  });
  return { ...Object.fromEntries(sampled), ...given };
}

/** Throws `BadInputError` for a declaration that would silently try nothing. */
function valuesOf(
  name: string,
  { guided = [] }: Setting,
  { served, workload }: { readonly served: readonly string[]; readonly workload: string },
): readonly SettingValue[] {
  if (Array.isArray(guided)) return guided;
  const reject = (why: string) => new BadInputError('bad-option', `"guided" of the setting ${name}: ${why}`);
  if (typeof guided !== 'object' || guided === null || !Object.values(guided).every(Array.isArray))
    throw reject('it must be a list of values, or an object with such a list for each workload');
  const unknown = Object.keys(guided).find((each) => !served.includes(each));
  if (unknown !== undefined) throw reject(unknownName('workload', unknown, served));
  return new Map(Object.entries(guided)).get(workload) ?? [];
}

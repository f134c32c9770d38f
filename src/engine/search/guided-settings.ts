/** Samples the settings that only a guided soak varies. They become part of a seed's reproduce command. */
import { drawnSetting, type Setting, type Settings, settingDefault } from '../../core/setting.ts';

export interface SettingsDraw {
  readonly given: Settings;
  readonly workload: string;
  readonly seed: number;
}

/** The given settings, and those sampled that would otherwise have another value. */
export function guidedSettings(
  declared: Readonly<Record<string, Setting>>,
  { given, workload, seed }: SettingsDraw,
): Settings {
  const sampled = Object.entries(declared).flatMap(([name, setting]) => {
    const { guided = [], simulated, formerName = name } = setting;
    const values = isList(guided) ? guided : Object.hasOwn(guided, workload) ? guided[workload]! : [];
    if (values.length === 0 || name in given || formerName in given) return [];
    const value = drawnSetting(`guided ${name}`, values, seed);
    return simulated === undefined && value === settingDefault(name, setting) ? [] : [[name, value]];
  });
  return { ...Object.fromEntries(sampled), ...given };
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

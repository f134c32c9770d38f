/** A retired setting is accepted so that old commands and runs keep working, but its value has no effect. */
import { type Settings, settingDefault } from '../core/setting.ts';
import type { Context } from './context.ts';

export async function noteRetiredSettings(
  { target, settings = {} }: { readonly target: string; readonly settings?: Settings },
  { catalog, observer }: Context,
): Promise<void> {
  const { plugin } = await catalog.target(target);
  for (const [name, setting] of Object.entries(plugin.settings ?? {})) {
    const given = settings[name] ?? settings[setting.formerName ?? name];
    if (!setting.retired || given === undefined) continue;
    const value = settingDefault(name, setting);
    if (String(given) !== String(value))
      observer.note(
        `faultline: the setting ${name} is retired; ${plugin.name} runs with ${value}, not ${given}`,
      );
  }
}

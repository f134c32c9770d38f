/** Validates what a target's `invariants` returned, and groups the monitors' methods by hook. */
import type { InvariantMonitor } from './state-invariant.ts';

type Monitor = InvariantMonitor<unknown>;
export type HookName = keyof Monitor;

export const HOOK_NAMES = [
  'afterTurn',
  'onSend',
  'onMessage',
  'onLog',
  'afterClientTurn',
  'onCompletion',
  'eventually',
  'atEnd',
] as const satisfies readonly HookName[];

/** For each hook, the bound methods of the monitors that have it. */
export type Hooks = { readonly [Name in HookName]: readonly NonNullable<Monitor[Name]>[] };

/** Throws if a monitor would silently check nothing. */
export function hooksOf(monitors: readonly Monitor[], supported: readonly HookName[] = HOOK_NAMES): Hooks {
  for (const monitor of monitors) validate(monitor, supported);
  const methodsOf = (name: HookName) => monitors.flatMap((monitor) => monitor[name]?.bind(monitor) ?? []);
  return Object.fromEntries(HOOK_NAMES.map((name) => [name, methodsOf(name)])) as unknown as Hooks;
}

function validate(monitor: Monitor, supported: readonly HookName[]): void {
  const names = HOOK_NAMES.filter((name) => typeof monitor?.[name] === 'function');
  if (names.length === 0)
    throw new TypeError(`"invariants" must return objects with one of the methods ${supported.join(', ')}`);
  for (const name of names) {
    if (!supported.includes(name))
      throw new TypeError(`${name} is never called for this kind of target; use ${supported.join(', ')}`);
    if (monitor[name]!.constructor.name === 'AsyncFunction')
      throw new TypeError(`${name} must not be async: the run does not wait for it`);
  }
}

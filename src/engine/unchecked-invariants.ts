/** A server target runs as real processes by default, which would silently skip its invariants. */
import type { Scenario } from '../core/scenario.ts';
import { traitsOf } from '../target/kinds.ts';
import type { Context } from './context.ts';

export async function noteUncheckedInvariants(
  { target, on, invariants }: Pick<Scenario, 'target' | 'on' | 'invariants'>,
  { catalog, observer }: Context,
): Promise<void> {
  const { plugin } = await catalog.target(target);
  if (plugin.invariants === undefined) return;
  if (invariants === false)
    observer.note("faultline: the target's invariants are not checked (--no-invariants)");
  else if (traitsOf(plugin).isExternal && !(await catalog.find('deployment', on)).plugin.deterministic)
    observer.note(`faultline: the target's invariants are not checked on ${on}; they need --on sim`);
}

/**
 * Starts a simulated run again when the Node runtime rejects one of its programs. No run learns this from
 * another, because a seed's trace must not depend on the seeds before it.
 */
import type { Catalog } from '../catalog.ts';
import { NeedsNativeRuntime } from '../core/native-fallback.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Parts } from './assemble.ts';
import { maskOf } from './mask.ts';

interface FallbackRequest {
  readonly scenario: Scenario;
  readonly catalog: Catalog;
  onNote?(text: string): void;
}

export async function withNativeFallback<T>(
  request: FallbackRequest,
  parts: Parts,
  attempt: (scenario: Scenario) => Promise<T>,
): Promise<T> {
  try {
    return await attempt(request.scenario);
  } catch (error) {
    const { nativeFallbacks: known = [] } = request.scenario;
    if (!(error instanceof NeedsNativeRuntime) || known.some(({ nodes }) => nodes.includes(error.node)))
      throw error;
    const { layout, target, workload } = parts;
    const rejected = layout.find(({ id }) => id === error.node);
    const nodes = rejected
      ? layout.filter(({ role }) => role === rejected.role).map(({ id }) => id)
      : [error.node];
    const reason = maskOf(target.plugin, workload.name).text(error.message);
    const scenario = { ...request.scenario, nativeFallbacks: [...known, { nodes, reason }] };
    if (request.onNote !== undefined) noteFallbacks(scenario, request.catalog, request.onNote);
    return withNativeFallback({ ...request, scenario }, parts, attempt);
  }
}

/** A command has one catalog, so it reports each role once. A stored scenario's reason may be outdated. */
export function noteFallbacks(
  scenario: Scenario,
  catalog: Catalog,
  onNote: (text: string) => void,
  { isStored = false } = {},
): void {
  const runtime = 'on the native runtime, which is slower and has no line coverage or invariants';
  const because = isStored
    ? '. The stored run used that runtime too, and gives this reason: on the Node runtime,'
    : ', because on the Node runtime';
  for (const { nodes, reason } of scenario.nativeFallbacks ?? [])
    void catalog.once(`native ${scenario.target} ${nodes[0]}`, async () =>
      onNote(`simulating ${nodes.join(', ')} ${runtime}${because} ${reason}`),
    );
}

export function fallbackFields({ nativeFallbacks }: Scenario): Pick<Scenario, 'nativeFallbacks'> {
  return nativeFallbacks === undefined ? {} : { nativeFallbacks };
}

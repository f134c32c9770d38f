/** Copies the bounds that a target declares into the scenario, so that a stored run is checked without it. */
import { BadInputError } from '../../core/errors.ts';
import type { FailoverBound } from '../../core/liveness/declared-bounds.ts';
import { unknownName } from '../../core/nearest.ts';
import { secondsOf } from '../../core/schema.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import { layoutOf } from '../../target/server-target.ts';

/** Throws `BadInputError` for a role that the target does not have. */
export function resolveFailoverBounds(target: LoadedTarget): FailoverBound[] {
  const { failoverWithinS: declared, nodeCount: nodeCountMin } = target;
  if (declared === undefined) return [];
  if (typeof declared !== 'object') return [{ withinS: secondsOf(declared), nodeCountMin }];
  const layout = layoutOf(target, nodeCountMin);
  const roles = [...new Set(layout.flatMap(({ role }) => role ?? []))];
  return Object.entries(declared).map(([role, time]) => {
    const nodes = layout.flatMap((node) => (node.role === role ? node.id : []));
    if (nodes.length > 0) return { withinS: secondsOf(time), role, nodes, nodeCountMin };
    const problem =
      roles.length > 0 ? unknownName('role', role, roles) : 'the target has no roles, so give a single time';
    throw new BadInputError('unknown-name', `failoverWithinS of ${target.name}: ${problem}`);
  });
}

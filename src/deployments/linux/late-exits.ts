/** Follows the full disks of real nodes. Only a node's log can show that one of its writes was refused. */
import type { Faults } from '../../core/cluster.ts';
import type { ClusterView } from '../../core/context.ts';
import type { LateExits } from '../exits/late-exits.ts';
import { observed, perNode } from '../exits/observed-faults.ts';

const NO_SPACE = /(no|not enough|out of|insufficient) (free )?(disk )?space|(disk|storage) ?(is )?full/i;
const ENOSPC = /ENOSPC|(errno|os error)\W{0,2}28\b/i;

export function reportsRefusedWrite(line: string): boolean {
  return NO_SPACE.test(line) || ENOSPC.test(line);
}

/** Returns the faults that nemeses must use. */
export function watchedForLateExits<F extends Faults>(faults: F, late: LateExits, view: ClusterView): F {
  const { disk, process, deploys } = faults;
  if (disk?.fill === undefined) return faults;
  const fill = perNode((node) => late.onFill(node));
  const free = perNode((node) => {
    const { state, isStarting = false } = view.nodes.find(({ id }) => id === node)!;
    late.onFree(node, state !== 'down' || isStarting);
  });
  const pause = perNode((node) => late.onPause(node));
  const resume = perNode((node) => late.onResume(node));
  const end = perNode((node) => late.onEnd(node));
  return {
    ...faults,
    disk: observed(disk, { fill, free, cutPower: end }),
    ...(process && { process: observed(process, { pause, resume, kill: end }) }),
    ...(deploys && { deploys: observed(deploys, { stop: end }) }),
  };
}

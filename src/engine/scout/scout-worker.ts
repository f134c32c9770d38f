/** The scout's process. Its one job is the search, which reports after each seed. */
import { setImmediate } from 'node:timers/promises';
import { quietContext } from '../context.ts';
import type { JobHandler } from '../pool/worker.ts';
import { IdleCpu } from './idle-cpu.ts';
import type { Lead } from './lead.ts';
import { LeadSearch } from './lead-search.ts';
import { type ScoutRequest, StandIn } from './stand-in.ts';

export interface ScoutReport {
  /** Zero until the target has served in the simulator. */
  readonly seeds: number;
  /** Replaces the earlier report of the same lead. */
  readonly lead?: Lead | undefined;
}

export function createHandler(): JobHandler<ScoutRequest, ScoutReport | null> {
  return async (request, signal, report) => {
    const standIn = await StandIn.create(request, quietContext(signal));
    const search = new LeadSearch(standIn, request.firstSeed);
    const idleCpu = new IdleCpu();
    while (!signal.aborted && !search.isOver) {
      const lead = await search.step();
      report({ seeds: search.hasServed ? standIn.seedCount : 0, lead });
      // The process learns only in its event loop that the soak is gone.
      await setImmediate();
      await idleCpu.rest();
    }
    return null;
  };
}

/**
 * The return of a removed member needs the system's cooperation, and its heal times out after a few seconds.
 * A server, or any system on a slow machine, may need much longer, so its run repeats that heal if it fails.
 */
import { faultsOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorLike } from '../core/generator.ts';
import { concat } from '../core/generators/concat.ts';
import { lazy } from '../core/generators/lazy.ts';
import { sleep } from '../core/generators/sleep.ts';
import { synchronize } from '../core/generators/synchronize.ts';
import type { History } from '../core/history/history.ts';

/** As long as a node may take to start by default. */
const LIMIT_NS = 60e9;
const PAUSE_NS = 1e9;

export interface RepeatedHealsOptions {
  readonly history: History;
  readonly nemeses: readonly Nemesis[];
  healing(nemeses: readonly Nemesis[]): GeneratorLike;
}

/** For the nemesis thread, after the final heals. It has no operation if those have succeeded. */
export function repeatedHeals(options: RepeatedHealsOptions, endNs?: number): GeneratorLike {
  const { history, nemeses, healing } = options;
  const candidates = nemeses.filter(({ needs }) => needs.includes('membership'));
  if (candidates.length === 0) return null;
  // A generator that has ended is still polled for each client operation, and the history may be long.
  let hasEnded = false;
  return synchronize(
    lazy(({ timeNs }) => {
      if (hasEnded) return null;
      const active = faultsOf(history, nemeses).filter(({ untilMs }) => untilMs === null);
      const unhealed = candidates.filter(({ name }) => active.some(({ nemesis }) => nemesis === name));
      hasEnded = unhealed.length === 0 || timeNs >= (endNs ?? Infinity);
      if (hasEnded) return null;
      return concat(sleep(PAUSE_NS), healing(unhealed), repeatedHeals(options, endNs ?? timeNs + LIMIT_NS));
    }),
  );
}

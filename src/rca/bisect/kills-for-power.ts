/**
 * A power failure can hide a bug on an older commit: if that commit does not sync, the power failure discards
 * the damaged data that the failure needs. A kill keeps that data.
 */
import { NEMESIS_THREAD } from '../../core/context.ts';
import type { Reproduction } from '../../core/reproduction.ts';

const KILL_OPS: ReadonlyMap<string, string> = new Map([
  ['cut-power', 'kill'],
  ['restore-power', 'start'],
]);

/** The same run, with a kill in place of each fault of the nemesis `power`. */
export function withKillsForPower(run: Reproduction): Reproduction {
  const { scenario, plan } = run;
  if (!scenario.nemeses.includes('power')) return run;
  const nemeses = [...new Set(scenario.nemeses.map((name) => (name === 'power' ? 'kill' : name)))];
  const ops = plan.ops.map((op) =>
    op.thread === NEMESIS_THREAD ? { ...op, f: KILL_OPS.get(op.f) ?? op.f } : op,
  );
  return { ...run, scenario: { ...scenario, nemeses }, plan: { ...plan, ops } };
}

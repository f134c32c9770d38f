/** Runs a workload once without a defect and once with each kind of defect, for each of a soak's seeds. */
import { isDeepStrictEqual } from 'node:util';
import { Catalog } from '../../../src/catalog.ts';
import type { Scenario } from '../../../src/core/scenario.ts';
import { swarm } from '../../../src/engine/seeds/swarm.ts';
import { KeyedRandom } from '../../../src/index.ts';
import { workloadOptionsOf } from '../../../src/run/checkers.ts';
import { DEFECT_KINDS, type DefectKind } from './faulty-service.ts';
import { type Run, run } from './run.ts';
import { kindOf, SYSTEMS } from './systems.ts';

export interface Detections {
  runs: number;
  /** Runs in which some response differs from the control's. No checker can find the defect in the others. */
  visible: number;
  invalid: number;
}

export interface Sensitivity {
  /** The mean fraction of the load that was indeterminate. */
  readonly indeterminateRatio: number;
  readonly unknownControls: number;
  /** Lacks the kinds of defect that the workload's system cannot have. */
  readonly defects: Partial<Record<DefectKind, Detections>>;
}

/** Only the target's node count, which is five, affects the loads that a soak samples. */
const TARGET = 'raft';
/** The rows that do not use a soak's default options. */
const OPTIONS: Readonly<Record<string, Partial<Scenario>>> = { 'queue/backlog': { backlog: 40_000 } };
const catalog = new Catalog();

/** Throws if a run without a defect is invalid. */
export async function sensitivityOf(
  name: string,
  seeds: number,
  kinds: readonly DefectKind[] = DEFECT_KINDS,
  overrides: Partial<Pick<Scenario, 'rate'>> = {},
): Promise<Sensitivity> {
  const create = SYSTEMS[name];
  if (create === undefined)
    throw new RangeError(`the workload "${name}" is not one of ${Object.keys(SYSTEMS).join(', ')}`);
  const { plugin: workload } = await catalog.find('workload', name.split('/')[0]!);
  const defects: Sensitivity['defects'] = {};
  let indeterminateRatio = 0;
  let unknownControls = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const sampled = await swarm({ target: TARGET, nemeses: ['partition'], ...overrides }, seed, catalog);
    const scenario = { ...sampled, ...OPTIONS[name] };
    const options = workloadOptionsOf(scenario);
    const correct = create(options);
    const control = run(workload, scenario, correct);
    const results = control.check();
    const alarm = results.find(({ valid }) => valid === false);
    if (alarm !== undefined)
      throw new Error(`${name} is INVALID without a defect in seed ${seed}: ${alarm.anomalies[0]?.message}`);
    if (results.some(({ valid }) => valid === 'unknown')) unknownControls++;
    const { acknowledged, load } = control.service;
    indeterminateRatio += load.indeterminate / load.requests / seeds;
    for (const kind of kinds) {
      const system = create(options);
      const victims = [...acknowledged].filter(
        ([, op]) => kindOf(op) === (kind === 'stale' ? 'read' : 'update') && correct.isVictim?.(op) !== false,
      );
      if (victims.length === 0 || (kind === 'stale' && system.readStale === undefined)) continue;
      // Runs are deterministic, so this one equals the control until it reaches the victim.
      const [victim] = new KeyedRandom(seed, kind).at(0).pick(victims);
      const defective = run(workload, scenario, system, { kind, victim });
      defects[kind] ??= { runs: 0, visible: 0, invalid: 0 };
      defects[kind].runs++;
      if (!differ(control, defective)) continue;
      defects[kind].visible++;
      if (defective.check().some(({ valid }) => valid === false)) defects[kind].invalid++;
    }
  }
  return { indeterminateRatio, unknownControls, defects };
}

function differ({ history: a }: Run, { history: b }: Run): boolean {
  if (a.length !== b.length) return true;
  for (let i = 0; i < a.length; i++)
    if (a.typeAt(i) !== b.typeAt(i) || !isDeepStrictEqual(a.valueAt(i), b.valueAt(i))) return true;
  return false;
}

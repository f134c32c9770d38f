/** One run of a workload's generator, final reads and checkers against an in-memory system. */

import type { Scenario } from '../../../src/core/scenario.ts';
import { NS_PER_S } from '../../../src/core/time.ts';
import { asAuxiliary } from '../../../src/core/verdict/examined.ts';
import {
  type Checker,
  type CheckResult,
  type FaultRecord,
  type History,
  nodeIds,
  stagger,
  timeLimit,
  type Workload,
} from '../../../src/index.ts';
import { STEPS_MAX } from '../../../src/run/analysis.ts';
import { workloadOptionsOf } from '../../../src/run/checkers.ts';
import { type FinalOf, playPhases } from '../../../workloads/testing/play-phases.ts';
import { type Defect, FaultyService } from './faulty-service.ts';
import type { System } from './system.ts';

/** A small budget usually decides the verdict. The rest would be spent on finding shorter witnesses. */
const FIRST_STEPS_MAX = 100_000;

export interface Run {
  readonly history: History;
  readonly service: FaultyService;
  check(): CheckResult[];
}

export function run(workload: Workload, scenario: Scenario, system: System, defect?: Defect): Run {
  const { seed, concurrency, rate, timeLimitS, recoveryS, opTimeoutS } = scenario;
  const options = workloadOptionsOf(scenario);
  const nodes = nodeIds(scenario.nodes);
  const service = new FaultyService(system, scenario, defect);
  const load = timeLimit(
    (timeLimitS + recoveryS) * NS_PER_S,
    stagger(NS_PER_S / rate, workload.generator(options)),
  );
  const finalOf: FinalOf = (soFar) =>
    (workload.finalGenerator ?? workload.readBack)?.(options, soFar) ?? null;
  const history = playPhases(load, finalOf, {
    concurrency,
    nodes,
    seed,
    opTimeoutMs: 1000 * opTimeoutS,
    end: (op, { process, timeNs }) => service.respond({ op, process, timeNs }),
  });
  const fault: FaultRecord = {
    nemesis: 'partition',
    f: 'start-partition',
    nodes,
    atMs: 0,
    untilMs: 1000 * timeLimitS,
    effectCount: service.load.indeterminate,
    evidence: {},
  };
  const checkWith = (checker: Checker): CheckResult => {
    const first = checker.check(history, { faults: [fault], stepsMax: FIRST_STEPS_MAX });
    const result =
      first.valid === 'unknown' ? checker.check(history, { faults: [fault], stepsMax: STEPS_MAX }) : first;
    return checker.isAuxiliary ? asAuxiliary(result) : result;
  };
  return { history, service, check: () => workload.checkers(options).map(checkWith) };
}

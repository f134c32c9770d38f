/** One run of a workload's generator, final reads and checkers against an in-memory system. */

import { playInto } from '../../../src/core/generators/play.ts';
import type { Scenario } from '../../../src/core/scenario.ts';
import {
  type CheckResult,
  clients,
  type FaultRecord,
  type Generator,
  History,
  nextOp,
  nodeIds,
  phases,
  stagger,
  timeLimit,
  type Workload,
} from '../../../src/index.ts';
import { STEPS_MAX } from '../../../src/run/analysis.ts';
import { workloadOptionsOf } from '../../../src/run/checkers.ts';
import { type Defect, FaultyService } from './faulty-service.ts';
import type { System } from './system.ts';

const NS_PER_S = 1e9;

export interface Run {
  readonly history: History;
  readonly service: FaultyService;
  readonly results: readonly CheckResult[];
}

export function run(workload: Workload, scenario: Scenario, system: System, defect?: Defect): Run {
  const { seed, concurrency, rate, timeLimitS, recoveryS, opTimeoutS } = scenario;
  const options = workloadOptionsOf(scenario);
  const nodes = nodeIds(scenario.nodes);
  const service = new FaultyService(system, scenario, defect);
  const history = new History();
  const load = timeLimit(
    (timeLimitS + recoveryS) * NS_PER_S,
    stagger(NS_PER_S / rate, workload.generator(options)),
  );
  // The final reads depend on the history, so they are created when the load has ended.
  const final: Generator = {
    op: (context) =>
      nextOp((workload.finalGenerator ?? workload.readBack)?.(options, history) ?? null, context),
    update: () => final,
  };
  playInto(history, clients(phases(load, final)), {
    concurrency,
    nodes,
    seed,
    opTimeoutMs: 1000 * opTimeoutS,
    end: (op, { process, timeNs }) => service.respond({ op: { ...op }, process, timeNs }),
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
  const context = { faults: [fault], stepsMax: STEPS_MAX };
  return {
    history,
    service,
    results: workload.checkers(options).map((each) => each.check(history, context)),
  };
}

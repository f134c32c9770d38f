/**
 * The forms in which a simulated failure can run in real time. Each assumes less than the one before:
 * `plan` needs its few operations to meet the faults, `faults` needs the nodes to have the same roles as in
 * the simulator, and `scenario` needs neither.
 */
import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import { NEMESIS_THREAD } from '../../core/context.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Plan, PlanOp } from '../../core/plan.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { type Scenario, type TransferForm, withWholeRecovery } from '../../core/scenario.ts';
import { distinctSettings } from '../../core/setting.ts';
import { NS_PER_S } from '../../core/time.ts';
import { withoutRounds } from '../../rca/fewer-rounds.ts';
import { isFault, missingEnds } from '../../rca/planned-faults.ts';
import { withClientsOnAllNodes } from '../../rca/variants.ts';
import { assemble } from '../../run/assemble.ts';
import { optionsInUse } from '../../run/resolve/fault-parameters.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { canInject } from '../../run/scheduled-faults.ts';
import type { RunRequest } from '../../run.ts';
import { REAL_OP_TIMEOUT_S_MIN } from '../search/real-deployment.ts';
import { injectingNemeses } from './needs.ts';

/** The load before each repetition of the faults, in which connection pools fill again. */
const LEAD_NS = 2 * NS_PER_S;
const REPETITIONS_S = 20;
/** A shorter load could end during the first requests, or before a killed node has restarted. */
const TIME_LIMIT_S_MIN = { withFaults: 10, withoutFaults: 2 } as const;
/** No heal undoes these faults, so their repetition could be more than a correct system survives. */
const LASTING: readonly Capability[] = ['disk.loss', 'disk.corrupt', 'membership', 'process.upgrade'];

export interface SimulatedFailure extends Pick<Reproduction, 'scenario' | 'plan' | 'failure'> {
  /** The path of its file or run directory. */
  readonly source: string;
  /** The scenario before shrinking, if that is known. */
  readonly original?: Scenario;
}

export type Destination = Pick<Scenario, 'on' | 'hosts' | 'kubernetes' | 'startTimeoutS'>;

export interface Form extends Pick<RunRequest, 'scenario' | 'plan' | 'planUse'> {
  readonly name: TransferForm;
}

/** Throws `BadInputError` if the deployment cannot run here. A plan without faults has no form `faults`. */
export async function realForms(known: SimulatedFailure, to: Destination, catalog: Catalog): Promise<Form[]> {
  const injecting = await injectingNemeses(known, catalog);
  const nemeses = [...injecting.values()];
  const {
    schedule,
    quiet: _quiet,
    rotates: _rotates,
    pace,
    ...unscheduled
  } = withoutRounds(known.scenario, [...injecting.keys()]);
  const needed = { ...unscheduled, nemeses: [...injecting.keys()], nemesisTargets: [] };
  const scenario = await realScenario(needed, to, catalog);
  const plan = { ...known.plan, ops: known.plan.ops.flatMap((op) => portableOps(op, nemeses)) };
  const { file } = known.scenario;
  const forms: Form[] = [
    { name: 'plan', scenario: { ...scenario, ...(file && { file }) }, plan, planUse: 'elastic' },
  ];
  const concurrency = known.original?.concurrency ?? withClientsOnAllNodes(scenario).concurrency;
  if (nemeses.length > 0) forms.push(faultsForm({ ...scenario, concurrency }, plan, nemeses));

  // The original scenario may have further nemeses, which the deployment lacks.
  const generating = known.original && withoutRounds(known.original, needed.nemeses);
  const original = generating && (await realScenario(generating, to, catalog).catch(nullIfUnable));
  const faults = schedule?.faults.filter((fault) => nemeses.some((each) => canInject(each, fault))) ?? [];
  const generated = original ?? {
    ...scenario,
    concurrency,
    ...(pace && { pace }),
    ...(schedule && { schedule: { ...schedule, faults } }),
  };
  const minS = TIME_LIMIT_S_MIN[generated.nemeses.length > 0 ? 'withFaults' : 'withoutFaults'];
  const timeLimitS = Math.max(generated.timeLimitS, minS);
  return [...forms, { name: 'scenario', scenario: { ...generated, timeLimitS } }];
}

function nullIfUnable(thrown: unknown): null {
  if (thrown instanceof BadInputError) return null;
  throw thrown;
}

/** Omits a heal without a nemesis, and the references to the simulated run's triggers and schedule. */
function portableOps(op: PlanOp, nemeses: readonly Nemesis[]): PlanOp[] {
  if (op.thread !== NEMESIS_THREAD) return [op];
  if (!nemeses.some(({ faults }) => faults.some(({ begin, end }) => op.f === begin || op.f === end)))
    return [];
  const { trigger: _trigger, scheduleIndex: _index, ...value } = Object(op.value);
  return [{ ...op, value }];
}

function faultsForm(scenario: Scenario, plan: Plan, nemeses: readonly Nemesis[]): Form {
  const pairs = nemeses.flatMap(({ faults }) => faults);
  const own = plan.ops.filter(({ thread }) => thread === NEMESIS_THREAD);
  const endNs = Math.max(plan.endNs ?? 0, plan.ops.at(-1)!.timeNs);
  const healed = [...own.slice(own.findIndex((op) => isFault(op, pairs))), ...missingEnds(own, pairs, endNs)];
  const ops = healed.map((op) => ({ ...op, timeNs: op.timeNs - healed[0]!.timeNs + LEAD_NS }));
  const onceS = Math.ceil(ops.at(-1)!.timeNs / NS_PER_S);
  const isLasting = nemeses.some(({ needs }) => needs.some((need) => LASTING.includes(need)));
  return {
    name: 'faults',
    scenario: { ...scenario, timeLimitS: isLasting ? onceS : Math.max(onceS, REPETITIONS_S) },
    plan: { version: 1, ops },
    planUse: 'faults',
  };
}

async function realScenario(simulated: Scenario, to: Destination, catalog: Catalog): Promise<Scenario> {
  // Only the user may name machines. No longer run will confirm the verdict, so the recovery is whole.
  const { hosts, kubernetes, triggers, forks, nemeses, nemesisOptions, schedule, ...portable } =
    withWholeRecovery(simulated);
  const hostCount = to.hosts?.names.length ?? simulated.nodes;
  if (hostCount !== simulated.nodes)
    throw new BadInputError('bad-option', `the failure needs ${simulated.nodes} hosts, not ${hostCount}`);
  // A real run draws no settings, and the failure may depend on those that the seed has drawn.
  const chosen = distinctSettings(simulated.settings).filter(([, { by }]) => by !== 'target');
  const settings = Object.fromEntries(chosen.map(([name, { value }]) => [name, value]));
  const opTimeoutS = Math.max(simulated.opTimeoutS, REAL_OP_TIMEOUT_S_MIN);
  const scenario = {
    // The faults are already resolved, and those of a plan need no options.
    ...(await resolveScenario({ ...portable, ...to, settings, opTimeoutS }, catalog)),
    nemeses,
    ...(nemesisOptions && { nemesisOptions: optionsInUse(simulated) }),
    ...(schedule && { schedule }),
  };
  await assemble(scenario, catalog);
  return scenario;
}

/** Runs an instrumented program, with a patch or while collecting branch coverage. */

import { Catalog } from '../../catalog.ts';
import { FaultlineError, responseKind } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import { HOOK_NAMES } from '../../core/monitor-hooks.ts';
import { hashString } from '../../core/random.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import type { StateInvariants } from '../../core/state-invariant.ts';
import type { Turn } from '../../core/turn.ts';
import { BROKEN, type Experiment, type Outcome } from '../../rca/blame/experiment.ts';
import { Probes } from '../../rca/instrument/probes.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { run } from '../../run.ts';

export interface BlameJob {
  /** Run once before the first experiment, to load the program: only known sites are counted or patched. */
  readonly warmUp: Experiment['run'];
  readonly experiment: Experiment;
}

export class ExperimentRunner {
  readonly #catalog = new Catalog();
  readonly #probes = new Probes();
  #loaded = '';

  constructor() {
    this.#probes.install();
  }

  async run({ warmUp, experiment }: BlameJob): Promise<Outcome> {
    const { target, bug, workload } = warmUp.scenario;
    const program = JSON.stringify([target, bug, workload]);
    try {
      if (program !== this.#loaded) await this.#run({ run: warmUp });
      this.#loaded = program;
      return await this.#run(experiment);
    } catch (thrown) {
      // A patched program may return anything, including what no client or checker expects.
      if (experiment.patch !== undefined || thrown instanceof FaultlineError) return BROKEN;
      throw thrown;
    }
  }

  async #run(experiment: Experiment): Promise<Outcome> {
    const { scenario, plan, load, failure } = experiment.run;
    const { detail } = experiment;
    const probes = this.#probes;
    const nodes = new Set(nodesOfScenario(scenario));
    const onTurn = (turn: Turn | null) => probes.turn(turn?.skewMs ?? 0, turn !== null && nodes.has(turn.on));
    probes.begin(experiment);
    const { results, history } = await run({
      scenario,
      catalog: this.#catalog,
      observers: { onTurn, wrapInvariants: (invariants) => withoutProbes(invariants, probes) },
      soughtChecker: failure.checker,
      ...(plan && { plan }),
      ...(load && { load }),
    });
    return {
      fails: anomaliesLike(failure, results).length > 0,
      isClean: results.every(({ valid }) => valid !== false),
      undecided: results.filter(({ valid }) => valid === 'unknown').map(({ checker }) => checker),
      responses: responsesIn(history),
      steps: probes.steps,
      ...(detail !== undefined && { coverage: probes.coverage(), observed: observedIn(history) }),
      ...(detail === 'patches' && { patches: probes.patches() }),
    };
  }
}

function withoutProbes(invariants: StateInvariants<unknown>, probes: Probes): StateInvariants<unknown> {
  return (cluster) =>
    [probes.suspended(() => invariants(cluster))]
      .flat()
      .map((monitor) =>
        Object.fromEntries(
          HOOK_NAMES.filter((name) => monitor[name] !== undefined).map((name) => [
            name,
            (...all: unknown[]) => probes.suspended(() => Reflect.apply(monitor[name]!, monitor, all)),
          ]),
        ),
      );
}

/** A fix may turn a wrong success into a rightful rejection. */
function responsesIn(history: History): number {
  let count = 0;
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) && responseKind(history.typeAt(i), history.errorAt(i)) === 'served') count++;
  }
  return count;
}

function observedIn(history: History): NonNullable<Outcome['observed']> {
  const results = new Set<string>();
  const served: Record<string, number> = {};
  const rejected: Record<string, number> = {};
  const indeterminate: Record<string, number> = {};
  let hash = 0;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) === 'invoke') continue;
    const result = JSON.stringify([history.fAt(i), history.typeAt(i), history.keyAt(i), history.valueAt(i)]);
    results.add(result);
    hash = hashString(`${hash} ${result}`);
    const [type, error] = [history.typeAt(i), history.errorAt(i)];
    const [counts, kind] =
      responseKind(type, error) === 'served'
        ? [served, history.fAt(i)]
        : [type === 'fail' ? rejected : indeterminate, error ?? type];
    counts[kind] = (counts[kind] ?? 0) + 1;
  }
  const chars = [...results].reduce((sum, { length }) => sum + length, 0);
  return { hash, results: results.size, chars, served, rejected, indeterminate };
}

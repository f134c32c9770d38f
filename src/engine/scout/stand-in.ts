/** The simulator as a stand-in for a real deployment: it runs the scenarios of a real soak. */
import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Random } from '../../core/random.ts';
import { type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { distinctSettings } from '../../core/setting.ts';
import { capabilitiesOf } from '../../run/capabilities.ts';
import { optionsInUse } from '../../run/resolve/fault-parameters.ts';
import { resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import type { SeedResult } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { realDeployment } from '../search/real-deployment.ts';
import { Search } from '../search/search.ts';
import { scenarioOf } from '../seeds/seed.ts';
import { runSeeds, type SeedOutcome } from '../seeds/seed-loop.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import type { Simulator } from './lead-search.ts';
import { variationsOf } from './variations.ts';

export interface ScoutRequest {
  /** That of the real soak. */
  readonly input: ScenarioInput;
  readonly recipes?: readonly string[] | undefined;
  readonly firstSeed: number;
}

export class StandIn implements Simulator {
  readonly #input: ScenarioInput;
  readonly #target: LoadedTarget;
  readonly #search: Search;
  readonly #context: Context;
  #seedCount = 0;

  static async create({ input, recipes, firstSeed }: ScoutRequest, context: Context): Promise<StandIn> {
    const { plugin: target } = await context.catalog.target(input.target);
    // As for overlapping seeds, the wall time of a simulated seed is not what its recipe costs.
    const real = { ...(await realDeployment(input, context.catalog))!, overlaps: true };
    const search = new Search(input, target, firstSeed, Infinity, real, recipes);
    const { plugin: deployment } = await context.catalog.find('deployment', SIMULATOR);
    const simulated = capabilitiesOf({ target, deployment, workload: input.workload });
    search.leaveOut(real.capabilities.filter((each) => !simulated.includes(each)));
    return new StandIn(input, target, search, context);
  }

  private constructor(input: ScenarioInput, target: LoadedTarget, search: Search, context: Context) {
    this.#input = input;
    this.#target = target;
    this.#search = search;
    this.#context = context;
  }

  /** The seeds that have run to their end. */
  get seedCount(): number {
    return this.#seedCount;
  }

  async sample(seed: number, hasInvariants: boolean): ReturnType<Simulator['sample']> {
    const spec = this.#search.next(seed);
    const scenario = await scenarioOf(spec, this.#context.catalog);
    const outcome = await this.#run(hasInvariants ? scenario : { ...scenario, invariants: false });
    this.#search.learn(spec, outcome);
    return 'error' in outcome ? undefined : { scenario, result: outcome.result };
  }

  async rerun(scenario: Scenario): Promise<SeedResult | undefined> {
    const outcome = await this.#run({ ...scenario, invariants: false });
    return 'error' in outcome ? undefined : outcome.result;
  }

  async variationsOf(scenario: Scenario, random: Random): Promise<Partial<Scenario>[]> {
    const { realRateMax = Infinity } = await this.#context.catalog.workload(scenario);
    return variationsOf(scenario, { input: this.#input, target: this.#target, realRateMax }, random);
  }

  async #run(real: Scenario): Promise<SeedOutcome> {
    let outcome: SeedOutcome = { error: this.#context.signal.reason, reproduce: null };
    try {
      const scenario = await simulatedScenario(real, this.#context.catalog);
      const onOutcome = (own: SeedOutcome): boolean => {
        outcome = own;
        return true;
      };
      const jobs = [{ spec: { scenario, isRecoveryOpen: isRecoveryOpen(this.#input) } }];
      // A failure needs no replay, because other seeds and the real deployment test it.
      await runSeeds({ jobs, execution: { kind: 'inline' }, storesFailure: true, onOutcome }, this.#context);
    } catch (error) {
      if (!(error instanceof BadInputError)) throw error;
      outcome = { error, reproduce: null };
    }
    if (!('error' in outcome)) this.#seedCount++;
    return outcome;
  }
}

/** Throws `BadInputError` if the simulator cannot run the scenario. */
export async function simulatedScenario(real: Scenario, catalog: Catalog): Promise<Scenario> {
  const { hosts: _hosts, kubernetes: _kubernetes, nemeses, nemesisOptions, schedule, ...portable } = real;
  const { plugin: target } = await catalog.target(real.target);
  // A simulated run would draw the settings that a real run leaves at their defaults.
  const fixed = distinctSettings(real.settings).filter(([name, { by }]) => {
    const { sampled, simulated } = target.settings?.[name] ?? {};
    return by !== 'target' || (sampled ?? simulated) !== undefined;
  });
  const settings = Object.fromEntries(fixed.map(([name, { value }]) => [name, value]));
  const faults = schedule ? { schedule } : { nemeses };
  const options = nemesisOptions && { nemesisOptions: optionsInUse(real) };
  return resolveScenario({ ...portable, ...faults, ...options, settings, on: SIMULATOR }, catalog);
}

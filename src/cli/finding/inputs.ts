/**
 * Finds the files and programs that a failure needs, by loading its target and simulating it. A stored list
 * would not do: a run directory from elsewhere could then choose which of the user's files are exported.
 */
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import type { HostLookup, NativeInput } from '../../core/fingerprint.ts';
import { type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { composeTarget } from '../../deployments/compose/stack.ts';
import type { Context } from '../../engine/context.ts';
import { simulatedInput } from '../../engine/explain/simulator-search.ts';
import { observeInputs } from '../../input-files.ts';
import { assemble } from '../../run/assemble.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { type RunOutcome, run } from '../../run.ts';
import { isProject, type LoadedTarget } from '../../target/kinds.ts';
import { installationOf } from '../../target/server-target.ts';
import { composeInputs } from './compose-inputs.ts';
import type { NeededFiles, Tree } from './project-files.ts';
import type { Subject } from './subject.ts';

/** Enough for each kind of operation to load its code. */
const PROBE_LOAD = { timeLimitS: 2, rate: 20, seed: 1 };

export interface Inputs extends NeededFiles {
  readonly target: LoadedTarget;
  readonly native: readonly NativeInput[];
  readonly lookups: readonly HostLookup[];
  readonly images: readonly string[];
  /** Only for a simulated failure. */
  readonly replayed: RunOutcome | undefined;
}

export async function findInputs(subject: Subject, context: Context): Promise<Inputs> {
  const { scenario, shrunk } = subject;
  const seen = new Set<string>();
  const parts = await observeInputs(seen, () => assemble(scenario, context.catalog));
  const { plugin: target, file } = parts.target;
  const needsProbe = shrunk === undefined && target.kind !== 'env' && !isProject(target);
  let outcome: RunOutcome | undefined;
  if (shrunk !== undefined) outcome = await observeInputs(seen, () => replay(subject, context));
  else if (needsProbe) outcome = await observeInputs(seen, () => probe(scenario, context));
  const replayed = shrunk && outcome;
  const native = outcome?.nativeFiles ?? [];
  const lookups = outcome?.hostLookups ?? [];
  const read = [...seen, ...native.filter((each) => typeof each === 'string')].map((each) =>
    path.resolve(each),
  );
  if (target.kind === 'compose') {
    const declared = composeInputs(composeTarget(target).stack);
    return { ...declared, target, native, lookups, replayed, read: [...read, ...declared.read] };
  }
  const trees: Tree[] = [];
  if (needsProbe && outcome === undefined) {
    context.observer.note('the simulator cannot show which files the target reads; copying its directory');
    trees.push({ root: path.resolve(installationOf(target).from ?? path.dirname(file)) });
  }
  return { target, native, lookups, replayed, read, trees, withheld: new Map(), images: [] };
}

async function replay({ scenario, failure, shrunk }: Subject, context: Context): Promise<RunOutcome> {
  const { catalog, signal, observer } = context;
  observer.note('replaying the shrunk run, to see which files it reads');
  const outcome = await run({ scenario, plan: shrunk!.plan, catalog, signal });
  if (anomaliesLike(failure, outcome.results).length > 0) return outcome;
  const remedy = 'restore the code that failed, or find and explain the failure again';
  throw new BadInputError('bad-option', `the shrunk run no longer fails with the present files; ${remedy}`);
}

/** A real deployment does not show what its programs read. Undefined if they do not work in the simulator. */
async function probe(
  real: Scenario,
  { catalog, signal, observer }: Context,
): Promise<RunOutcome | undefined> {
  observer.note(`running the target briefly on ${SIMULATOR}, to see which files it reads`);
  try {
    const scenario = await resolveScenario({ ...simulatedInput(real), ...PROBE_LOAD, nemeses: [] }, catalog);
    const outcome = await run({ scenario, catalog, signal });
    return outcome.evidence.notReady === undefined ? outcome : undefined;
  } catch (thrown) {
    if (thrown instanceof BadInputError) return undefined;
    throw thrown;
  }
}

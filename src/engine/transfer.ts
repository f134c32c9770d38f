/**
 * Takes a simulated failure to a real deployment, and counts the runs that fail in the same way. The forms of
 * the failure take turns until one of them shows it. That form gets the remaining runs.
 */
import { BadInputError } from '../core/errors.ts';
import { HANG } from '../core/hang-error.ts';
import { type Failure, withoutCrash } from '../core/reproduction.ts';
import { isShrunk, isSimulated, type TransferForm } from '../core/scenario.ts';
import { STATE_INVARIANTS } from '../core/state-invariant.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { anomaliesLike } from '../run/trial.ts';
import type { RealRun, Transfer } from '../views/transfer.ts';
import { type Context, inSeries } from './context.ts';
import { type RecordedSeed, type RecordingRequest, recordedRun } from './recorded-run.ts';
import { type Destination, realForms, type SimulatedFailure } from './transfer/forms.ts';
import { checkFaults } from './transfer/needs.ts';
import { stagedRecovery } from './transfer/staged-recovery.ts';

/** These checks look inside the simulated nodes. */
const SIMULATOR_CHECKS: readonly string[] = [STATE_INVARIANTS, HANG, 'livelock'];

export interface TransferRequest {
  readonly known: SimulatedFailure;
  readonly destination: Destination;
  readonly count: number;
  /** Set if all runs must have this form. */
  readonly form?: TransferForm | undefined;
  readonly runsDir: string;
  onRun(run: RealRun, number: number): void;
}

/** Whether a real run can report this failure. */
export function isObservable({ checker }: Pick<Failure, 'checker'>): boolean {
  return !SIMULATOR_CHECKS.includes(checker);
}

export function transfer(request: TransferRequest, context: Context): Promise<Transfer> {
  return inSeries(context, (shared) => runForms(request, shared));
}

async function runForms(request: TransferRequest, context: Context): Promise<Transfer> {
  const { known, destination, count, runsDir } = request;
  const { catalog, signal } = context;
  const { source, failure } = known;
  const { plugin: deployment } = await catalog.find('deployment', destination.on);
  if (!isSimulated(known.scenario) || deployment.deterministic) {
    const actual = `from ${known.scenario.on} to ${deployment.name}`;
    const message = `--on takes a failure from the simulator to a real deployment, not ${actual}; omit --on`;
    throw new BadInputError('bad-option', message);
  }
  await checkFaults(known, deployment, catalog);
  const all = await realForms(known, destination, catalog);
  const forms = all.filter(({ name }) => name === (request.form ?? name));
  if (forms.length === 0) throw new BadInputError('bad-option', `--form faults: ${source} has no faults`);

  const sought = isObservable(failure) ? 'same' : 'other';
  const runs: RealRun[] = [];
  for (let i = 0; i < count && !signal.aborted; i++) {
    const proven = runs.find(({ outcome }) => outcome === sought)?.form;
    const { name: form, ...subject } = forms.find(({ name }) => name === proven) ?? forms[i % forms.length]!;
    // The first run of a form has the seed that has failed in the simulator.
    const seed = subject.scenario.seed + runs.filter((each) => each.form === form).length;
    const scenario = { ...subject.scenario, seed, transfer: { source, form } };
    const position = { number: i + 1, count };
    const run = await realRun({ ...subject, scenario, runsDir, report: true, position }, context);
    runs.push({ form, run, ...comparedOutcome(run.result, failure) });
    request.onRun(runs.at(-1)!, i + 1);
    // Every further run would wait for the same start timeout.
    if (runs.every((each) => each.run.result.evidence?.notReady !== undefined)) break;
  }
  return {
    source,
    on: deployment.name,
    failure,
    isShrunk: isShrunk(known.scenario),
    isObservable: isObservable(failure),
    planned: count,
    runs,
  };
}

/** A plan has its own timing. The other forms wait for the recovery only as long as the system needs. */
async function realRun(request: RecordingRequest, context: Context): Promise<RecordedSeed> {
  const { scenario, planUse } = request;
  const staged = planUse === 'elastic' ? undefined : await stagedRecovery(scenario, context.catalog);
  if (staged === undefined) return recordedRun(request, context);
  const run = await recordedRun({ ...request, ...staged }, context);
  // A check that follows the load, such as that of the nodes' health, cannot extend the run.
  const isTooEarly = run.isCurable && run.seed.scenario.recoveryS < scenario.recoveryS;
  return isTooEarly ? recordedRun(request, context) : run;
}

function comparedOutcome(result: RunResult, failure: Failure): Pick<RealRun, 'outcome' | 'reason'> {
  const reason = result.reasons[0] ?? null;
  if (result.valid !== false) return { outcome: result.valid === true ? 'passed' : 'unknown', reason };
  // A check that a starved machine has made unknown may still list its anomalies.
  const failed = result.results.filter(({ valid }) => valid === false);
  // A real node reports its crash through its log, which may lack the frame that the simulator knows.
  const [same] = [failure, withoutCrash(failure)].flatMap((each) => anomaliesLike(each, failed));
  return same
    ? { outcome: 'same', reason: `${failure.checker}: ${same.message}` }
    : { outcome: 'other', reason };
}

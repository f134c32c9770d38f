/**
 * Before any new seed, each failure of the history gets the fix experiment: an open one to see whether it is
 * fixed, and a fixed one to see whether it is back.
 */

import path from 'node:path';
import { FaultlineError } from '../../core/errors.ts';
import { asFailure, DISK_MODEL, type Baseline as VariantBaseline } from '../../core/reproduction.ts';
import { SUITE_FILES } from '../../core/runs-layout.ts';
import { isSimulated, type Scenario } from '../../core/scenario.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { codeRunBy } from '../../store/scenario-modules.ts';
import { displayPath } from '../../text/format.ts';
import { anomaliesOf } from '../../views/seed.ts';
import type { StoredFailingRun, TrackedFailure } from '../../views/suite-history.ts';
import { type Context, inStep } from '../context.ts';
import { fingerprintField } from '../fingerprint.ts';
import { searchWith, type VariantSearch } from '../fix/search.ts';
import { VariantRunner } from '../fix/variant-runner.ts';
import { swarm } from '../seeds/swarm.ts';
import type { Baseline } from './baseline.ts';
import { descriptionOf } from './description.ts';
import { isOpen } from './failure-history.ts';
import { isSameKind, sameAmong, signatureAs, signatureOf, symptomsOf } from './failure-kind.ts';
import { keptRun, shrunkFinding, shrunkView, storeSighting, type Workbench } from './finding.ts';
import { isOf } from './shard.ts';
import type { Finding, Retry } from './triage.ts';
import { type Cell, inputOf } from './unit.ts';

export interface Retrying extends Workbench {
  readonly cells: readonly Cell[];
  readonly previous: Baseline | null;
  /** Called when a retry has failed and that has been stored. */
  onFailure(): void;
}

/** The shards divide the failures among them. */
export async function retryFailures(request: Retrying, context: Context): Promise<void> {
  const { store, previous, cells } = request;
  if (previous?.name !== store.head.name) return;
  for (const [index, failure] of previous.history.failures.entries()) {
    const { signature, run } = failure;
    const isDone = store.triage.retries.some((each) => each.signature === signature);
    const cell = run && cellFor(run.scenario, failure.cells, cells);
    if (context.signal.aborted) return;
    if (isDone || !cell || !isOf(store.head.shard, 0, index)) continue;
    const known = { ...run, scenario: await asConfigured(run.scenario, cell, context) };
    const { findings, ...retry } = await retried({ failure, known, cell: cell.id }, request, context);
    if (!context.signal.aborted) store.addTriage({ findings, retries: [{ signature, ...retry }] });
  }
}

/** A stored scenario is data. It may run only in the simulator, and only the code that its cell names. */
export function cellFor(
  scenario: Scenario,
  ids: readonly string[],
  cells: readonly Cell[],
): Cell | undefined {
  return cells.find((cell) => {
    if (!ids.includes(cell.id) || !isSimulated(scenario)) return false;
    const input = inputOf(cell);
    const named = codeRunBy(input);
    return input.target === scenario.target && codeRunBy(scenario).every((name) => named.includes(name));
  });
}

/** A failure may be fixed by a change of the suite file, to a setting or to what is checked. */
async function asConfigured(scenario: Scenario, { work }: Cell, { catalog }: Context): Promise<Scenario> {
  if (!('input' in work)) return scenario;
  const now = await swarm(work.input, scenario.seed, catalog);
  const settings = Object.entries(now.settings).map(([name, setting]) => {
    const stored = scenario.settings[name];
    return [name, stored?.by === 'seed' && setting.by !== 'user' ? stored : setting];
  });
  const { checkerOptions: _, invariants: __, ...rest } = scenario;
  const { checkerOptions, invariants, consistencyModels } = now;
  return {
    ...rest,
    settings: Object.fromEntries(settings),
    consistencyModels,
    ...(checkerOptions && { checkerOptions }),
    ...(invariants === false && { invariants }),
  };
}

interface Attempt {
  readonly failure: TrackedFailure;
  readonly known: StoredFailingRun;
  readonly cell: string;
}

async function retried(
  attempt: Attempt,
  request: Retrying,
  context: Context,
): Promise<Omit<Retry, 'signature'> & { readonly findings: Finding[] }> {
  const { failure, known } = attempt;
  try {
    const { runner, check } = await inStep(`retrying ${failure.signature}`, context, async () => {
      const runner = await VariantRunner.start(known, context);
      return { runner, check: await searchWith(runner, known) };
    });
    if (check.valid !== false || check.outcome.evidence.interrupted)
      return { status: check.status, evidence: check.message, findings: [] };
    const finding = await findingOf(check, attempt, request, context);
    const findings = [finding];
    // A new seed can meet any bug, even one with this signature. The variants closest to the shrunk run
    // confirm an earlier fix, but cannot establish one: the same bug may have lost its timing there.
    const baseline = isOpen(failure) ? undefined : known.baseline && closestOf(known.baseline);
    const narrow = baseline && (await searchWith(runner, { ...known, baseline }, { isNarrow: true }));
    if (narrow?.status === 'fixed') return { status: 'fixed', evidence: narrow.message, findings };
    if (sameAmong([failure], finding)) return { status: 'fails', evidence: check.message, findings };
    return { status: 'inconclusive', evidence: `its retry ran into ${finding.signature}`, findings };
  } catch (thrown) {
    if (!(thrown instanceof FaultlineError)) throw thrown;
    // The retry may have failed before the error.
    const { provisional = [] } = request.store.triage;
    const findings = provisional.filter(({ retryOf }) => retryOf === failure.signature).slice(-1);
    return { status: 'inconclusive', evidence: `it could not be retried: ${thrown.message}`, findings };
  }
}

/** The part of a baseline that is most like the shrunk run. Undefined if only new seeds have failed. */
function closestOf({ variants: { retimed, loaded }, ...rest }: VariantBaseline): VariantBaseline | undefined {
  const variants = retimed ? { retimed } : loaded && { loaded };
  return variants && { ...rest, variants };
}

/** Only the unchanged run of an open failure is known to be that failure; any other is shrunk to find out. */
async function findingOf(
  { shown, outcome, now }: VariantSearch,
  { failure, known, cell }: Attempt,
  request: Retrying,
  context: Context,
): Promise<Finding> {
  const { store } = request;
  const symptoms = symptomsOf(shown.scenario, anomaliesOf(outcome.results));
  const own = symptoms.find((each) => isSameKind(each, failure));
  const symptom = own ?? symptoms[0]!;
  const { plan } = shown;
  const isExact = own !== undefined && now.runs === 0;
  const smallest = plan && {
    version: 1 as const,
    ...(isExact && known),
    ...shown,
    plan,
    failure: asFailure(symptom),
    ...fingerprintField(outcome.nativeFiles),
    diskModel: DISK_MODEL,
  };
  const name = path.posix.join(SUITE_FILES.runs, `${failure.signature}.json`);
  const file = smallest && store.write(name, reproductionText(smallest));
  const lead = { ...shown, scenario: { ...shown.scenario, ...(file && { file: displayPath(file) }) } };
  const [signature, needs] = [own ? signatureAs(failure, own) : failure.signature, failure.needs];
  const isSame = isExact && isOpen(failure) && needs !== null;
  const provisional = {
    ...symptom,
    ...(isSame ? { signature, needs } : { signature: signatureOf(symptom, null, cell), needs: null }),
    ...{ cell, place: null, retryOf: failure.signature, report: null, shrunk: null, note: null, kinds: [] },
    ...(file && { file: name }),
    reproduce: reproduceCommand(lead.scenario),
    run: keptRun({ ...lead, failure: symptom }),
  };
  store.addTriage({ provisional: [provisional] });
  if (!request.known.isAcknowledged({ ...provisional, signature, needs })) request.onFailure();
  const stored = await storeSighting({ lead, symptom, cell, place: null }, store, context);
  if (context.signal.aborted) return provisional;
  if (!isSame) return { ...(await shrunkFinding(stored, request, context)), ...(file && { file: name }) };
  if (!file) return { ...stored.finding, signature, needs };
  const shrunk = await shrunkView({ smallest, run: stored.recorded, file }, store, context);
  // The failure was shrunk on an earlier commit, so its faults are not confirmed as necessary on this one.
  const run = { dir: stored.recorded.dir, failure: symptom, shrunk: { smallest, isMinimal: false } };
  return { ...stored.finding, ...(await descriptionOf(run, context)), signature, needs, shrunk, file: name };
}

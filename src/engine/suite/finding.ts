/** Makes a finding of a failing run: stores the run, shrinks it, and determines what it needs. */
import path from 'node:path';
import { FaultlineError } from '../../core/errors.ts';
import { asFailure, DISK_MODEL, type Reproduction } from '../../core/reproduction.ts';
import { FILES, removeRun } from '../../store/run-directory.ts';
import { readRun } from '../../store/stored-run.ts';
import { shrunkRunLines } from '../../text/history-lines.ts';
import { sizeOf, sizeText, strictDiskText } from '../../text/shrink.ts';
import { anomaliesOf, type RecordedRun } from '../../views/seed.ts';
import type { ShrunkFailure } from '../../views/suite.ts';
import type { StoredFailingRun } from '../../views/suite-history.ts';
import { type Context, inStep } from '../context.ts';
import { recordedRun } from '../recorded-run.ts';
import { pluginsOf, reproductionOf, shrinkAndRecord } from '../shrink.ts';
import { descriptionOf } from './description.ts';
import {
  type InvalidLine,
  isSameKind,
  kindOf,
  markerOf,
  type Symptom,
  signatureOf,
  symptomOfLine,
  symptomsOf,
} from './failure-kind.ts';
import { type Evidence, identify, type ShrinkResult } from './identify.ts';
import type { KnownFailures } from './known.ts';
import { attribute, type Lead, needsOf } from './needs.ts';
import type { SuiteStore } from './suite-store.ts';
import type { Finding } from './triage.ts';

/** The history keeps a longer plan only as its scenario. */
const PLAN_CHARS_MAX = 50_000;

export interface Workbench {
  readonly store: SuiteStore;
  readonly jobs: number;
  /** Seconds for shrinking one failure. */
  readonly shrinkS: number;
  readonly known: KnownFailures;
}

/** All that the result of a seed tells by itself. */
export function bareFinding(line: InvalidLine): Finding {
  const { cell, place, reproduce, scenario, run } = line;
  const symptom = symptomOfLine(line);
  const bare = { ...symptom, cell, place, reproduce, needs: null, shrunk: null, kinds: [] };
  const signature = signatureOf(symptom, null, cell);
  if (run === undefined)
    return {
      ...bare,
      signature,
      report: null,
      note: null,
      run: keptRun({ scenario, failure: symptom }),
    };
  const note = 'a real run is shrunk by reruns, which a suite does not do; run "faultline explain" on it';
  return { ...bare, signature, report: `runs/${run}/${FILES.report}`, note, run: null };
}

export interface Sighting extends Pick<Finding, 'cell' | 'place'> {
  readonly lead: Lead;
  /** In case the run does not fail when it is stored. */
  readonly symptom: Symptom;
  /** The trace hash, if the run is known to replay. */
  readonly replayedHash?: string | null;
}

export interface Stored {
  readonly finding: Finding;
  readonly recorded: RecordedRun;
}

/** The finding is not shrunk. An interrupted run is removed, because it may end before its failure. */
export async function storeSighting(
  sighting: Sighting,
  store: SuiteStore,
  context: Context,
): Promise<Stored> {
  const { lead, cell, place, replayedHash = null } = sighting;
  const recorded = await recordedRun(
    { ...lead, runsDir: store.runsDir, report: true, replayedHash },
    context,
  );
  if (context.signal.aborted) removeRun(recorded.dir);
  const symptoms = symptomsOf(lead.scenario, recorded.seed.anomalies);
  const symptom = symptoms.find((each) => isSameKind(each, sighting.symptom)) ?? sighting.symptom;
  const finding = {
    ...symptom,
    ...(await descriptionOf({ dir: recorded.dir, failure: symptom }, context)),
    cell,
    place,
    signature: signatureOf(symptom, null, cell),
    needs: null,
    reproduce: recorded.result.reproduce,
    report: reportOf(recorded, store),
    shrunk: null,
    note: null,
    run: keptRun({ ...lead, failure: symptom }),
    kinds: [],
    assertions: recorded.seed.assertions?.filter(({ status }) => status === 'failed') ?? [],
  };
  return { finding, recorded };
}

/** A failure that cannot be shrunk is still a failure; the note says why. */
export async function shrunkFinding(
  { finding, recorded }: Stored,
  workbench: Workbench,
  context: Context,
): Promise<Finding> {
  const { store, jobs, shrinkS } = workbench;
  if (shrinkS === 0 || context.signal.aborted) return finding;
  try {
    const isFirst = anomaliesOf(recorded.result.results)[0]?.type === finding.type;
    // Shrinking may follow an earlier violation instead, but a signature names one crash or assertion.
    const failure = isFirst && markerOf(finding) === '' ? undefined : finding;
    const request = { stored: readRun(recorded.dir), failure, budgetMs: shrinkS * 1000, jobs };
    const { shrinking, run } = await shrinkAndRecord(
      request,
      { runsDir: store.runsDir, report: true },
      context,
    );
    if (context.signal.aborted) {
      removeRun(run.dir);
      return finding;
    }
    const { smallest, file, isMinimal, strictDisk } = shrinking;
    const diskNote = strictDisk === undefined ? null : `the failure ${strictDiskText(strictDisk)}`;
    const shrink = { ...progressOf(finding, smallest, run.dir, context), isMinimal };
    const symptoms = symptomsOf(smallest.scenario, anomaliesOf(run.result.results));
    // A seed can meet two bugs. The signature names the one that is left after shrinking, and so must this.
    const { reason, crash } = symptoms.find((each) => isSameKind(each, finding)) ?? finding;
    // The description of the first run does not fit the report of the shrunk one.
    const { headline: _, conclusion: __, ...undescribed } = finding;
    return {
      ...undescribed,
      reason,
      ...(crash && { crash }),
      ...(await descriptionOf({ dir: run.dir, failure: smallest.failure, shrunk: shrinking }, context)),
      ...(await identify(finding, { shrink, ...causesFor(finding, () => smallest, workbench, context) })),
      shrunk: await shrunkView({ smallest, run, file }, store, context),
      note: isMinimal ? diskNote : `shrinking was not complete after ${shrinkS} s; raise "shrink"`,
      run: keptRun(smallest),
      kinds: [...new Set(symptoms.map(kindOf))],
    };
  } catch (thrown) {
    if (!(thrown instanceof FaultlineError)) throw thrown;
    const whole = () => reproductionOf(readRun(recorded.dir), finding);
    // A shrink without time for one replay is an incomplete one whose smallest run is the whole run.
    const isOutOfTime = thrown.code === 'no-time' && !context.signal.aborted;
    const shrink = isOutOfTime ? progressOf(finding, whole(), recorded.dir, context) : null;
    return {
      ...finding,
      ...(await identify(finding, { shrink, ...causesFor(finding, whole, workbench, context) })),
      note: isOutOfTime
        ? `shrinking could not replay the run once in ${shrinkS} s; raise "shrink"`
        : thrown.message,
    };
  }
}

/** An incomplete shrink that has got as far as `smallest`, whose run is stored in `dir`. */
function progressOf({ id }: Finding, smallest: Reproduction, dir: string, context: Context): ShrinkResult {
  const needs = () => needsOf(smallest, readRun(dir).history, context);
  return {
    isMinimal: false,
    nemeses: smallest.scenario.nemeses,
    needs: () => inStep(`finding the faults that ${id} needs`, context, needs),
  };
}

function causesFor(
  finding: Finding,
  leadOf: () => Lead,
  { store, known }: Workbench,
  context: Context,
): Omit<Evidence, 'shrink'> {
  const { id, cell } = finding;
  const ofCell = store.triage.findings.filter((each) => each.cell === cell && each.needs !== null);
  return {
    causes: [...known.shrunk, ...ofCell],
    async causeAmong(candidates) {
      try {
        // The most severe symptom of the run may be another crash or assertion.
        const lead = { ...leadOf(), ...(markerOf(finding) !== '' && { symptom: finding }) };
        const compare = () => attribute(lead, { known: candidates, isStrict: false }, context);
        return (await inStep(`comparing ${id} with the known failures`, context, compare)).cause;
      } catch (thrown) {
        if (thrown instanceof FaultlineError) return undefined;
        throw thrown;
      }
    },
  };
}

export async function shrunkView(
  {
    smallest,
    run,
    file,
  }: { readonly smallest: Reproduction; readonly run: RecordedRun; readonly file: string },
  store: SuiteStore,
  { catalog }: Context,
): Promise<ShrunkFailure> {
  return {
    size: sizeText(sizeOf(smallest, (await pluginsOf(smallest, catalog)).pairs)),
    steps: shrunkRunLines(readRun(run.dir).history, run.result),
    file: relativeTo(store, file),
    report: reportOf(run, store),
  };
}

export function keptRun({
  scenario: { file: _, ...scenario },
  plan,
  failure,
}: StoredFailingRun): StoredFailingRun {
  return {
    scenario,
    failure: asFailure(failure),
    diskModel: DISK_MODEL,
    ...(plan && JSON.stringify(plan).length <= PLAN_CHARS_MAX && { plan }),
  };
}

export function reportOf({ report }: RecordedRun, store: SuiteStore): string | null {
  return report === null ? null : relativeTo(store, report);
}

export function relativeTo(store: SuiteStore, file: string): string {
  return path.relative(store.dir, file).split(path.sep).join('/');
}

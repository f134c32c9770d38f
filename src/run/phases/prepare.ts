/**
 * The first phase of a run: find its plug-ins, protect the user's files, and check a described client. This
 * phase encloses the others, because it may start them again, and may check the client after a failure.
 */
import path from 'node:path';
import { Catalog } from '../../catalog.ts';
import type { Plan } from '../../core/plan.ts';
import type { RunSeries } from '../../core/run-series.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunEvidence } from '../../core/verdict/run-evidence.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { assemble, type Parts } from '../assemble.ts';
import { type CheckedRun, type CheckRequest, withClientCheck } from '../client-check.ts';
import type { RunWatch } from '../client-evidence.ts';
import { clusterSpec } from '../cluster-spec.ts';
import type { JournalSetup, Recorder } from '../journal.ts';
import { type LearningReports, type LearningRequest, scenarioWithResources } from '../learned-resources.ts';
import { maskOf } from '../mask.ts';
import { withNativeFallback } from '../native-fallback.ts';
import { ineffectiveFaults } from '../resolve/cluster-size.ts';
import { UserErrors } from '../user-errors.ts';
import { UserFileBackup } from '../user-file-backup.ts';

export interface PrepareOptions extends LearningReports {
  readonly scenario: Scenario;
  readonly catalog?: Catalog;
  /** Operations to perform, in place of the generators. */
  readonly plan?: Plan;
  readonly recorder?: Recorder;
  /** Set if further real runs follow this one. */
  readonly series?: RunSeries | undefined;
  /** Ends the run early; it is still healed and checked. */
  readonly signal?: AbortSignal;
  /** Reports slow steps before the workload starts. */
  onPhase?(doing: string): void;
  /** Reports how the run departs from what the user wrote. */
  onNote?(text: string): void;
  /** Receives the scenario with its resources, if it has any, before the nodes start. */
  onResources?(scenario: Scenario): Promise<void>;
  /** The run starts again with this scenario: on the native runtime, or after the check of its client. */
  onRestart?(scenario: Scenario): void;
}

/** What the later phases work with. */
export interface Setup extends JournalSetup {
  /** The scenario is complete: it has its resources, and the runtime of each node. */
  readonly scenario: Scenario;
  readonly plan: Plan | undefined;
  readonly catalog: Catalog;
  readonly signal: AbortSignal | undefined;
  readonly userErrors: UserErrors;
  /** Starts further clusters, which nothing records. */
  readonly checkRequest: CheckRequest;
  /** Masks a note and passes it to the user. */
  note(text: string): void;
}

export async function prepare<Outcome extends { readonly valid: Verdict; readonly evidence: RunEvidence }>(
  options: PrepareOptions,
  attempt: (setup: Setup) => Promise<Outcome>,
): Promise<Outcome> {
  const { plan, recorder } = options;
  const [outcome, backup] = await withCheckRequest(options, async (check, given) => {
    const { catalog } = check;
    const mask = maskOf(given.target.plugin, given.workload.name);
    const note = (text: string): void => options.onNote?.(mask.text(text));
    for (const text of ineffectiveFaults(options.scenario, given.nemeses, given.capabilities)) note(text);
    const learned = await scenarioWithResources(check, given);
    const parts = learned === options.scenario ? given : await assemble(learned, catalog);
    if (learned.resources !== undefined) await options.onResources?.(learned);
    const restart = (scenario: Scenario): void => {
      recorder?.restart?.(scenario);
      options.onRestart?.(scenario);
    };
    const attemptWith = (scenario: Scenario, watch: RunWatch | undefined): Promise<Outcome> => {
      if (scenario !== learned) restart(scenario);
      const signals = [options.signal, watch?.signal].filter((each) => each !== undefined);
      const signal = signals.length > 1 ? AbortSignal.any(signals) : signals[0];
      const userErrors = new UserErrors(parts.hasUserCode);
      const setup = { scenario, plan, catalog, parts, mask, recorder, signal, userErrors, note };
      const checkRequest = { ...check, scenario };
      return userErrors.watch(() => attempt({ ...setup, onOp: watch?.onOp, checkRequest }));
    };
    const run: CheckedRun<Outcome> = {
      make: (watch) =>
        withNativeFallback({ ...check, scenario: learned }, given, (each) => attemptWith(each, watch)),
      discard: () => restart(learned),
    };
    return [await withClientCheck(check, parts, run), UserFileBackup.of(given, catalog)] as const;
  });
  const userFileCopies = backup?.copyDirectory;
  if (userFileCopies === undefined) return outcome;
  return { ...outcome, evidence: { ...outcome.evidence, userFileCopies } };
}

/** Lets `work` start clusters for the check of a client. The user's files are saved, and errors masked. */
export async function withCheckRequest<T>(
  options: PrepareOptions,
  work: (check: LearningRequest, parts: Parts) => Promise<T>,
): Promise<T> {
  const { catalog = new Catalog(), series } = options;
  const parts = await assemble(options.scenario, catalog);
  const mask = maskOf(parts.target.plugin, parts.workload.name);
  const start: CheckRequest['start'] = async (scenario, calm, userErrors, signal) =>
    calm.deployment.start({
      ...clusterSpec(scenario, calm, userErrors),
      ...(options.recorder?.dir && { runsDir: path.dirname(options.recorder.dir) }),
      isForCheck: true,
      series,
      signal,
      onPhase: (doing) => options.onPhase?.(`checking the client: ${doing}`),
      onWarning: (text) => options.onNote?.(`checking the client: ${mask.text(text)}`),
    });
  const checked = (): Promise<T> => work({ ...options, catalog, start }, parts);
  const backup = UserFileBackup.of(parts, catalog);
  return (backup?.during(checked, (text) => options.onNote?.(text)) ?? checked()).catch((thrown) => {
    throw mask.error(thrown);
  });
}

/** The first screen: the verdict, the scenario, the totals and the reproduce command. */

import type {
  CheckResult,
  FaultRecord,
  History,
  HistorySource,
  ReportInput,
  RunResult,
  Verdict,
} from '../../../src/index.ts';
import {
  damagedFilesOf,
  damagedFilesText,
  evidenceTotals,
  failingRoundText,
  failoverText,
  hitsOf,
  invalidInReadingOrder,
  isLivenessOnly,
  likelyCause,
  NEMESIS_PROCESS,
  originalRunText,
  probesOf,
  quoted,
  shrunkNodeCountOf,
  slowRecoveryText,
  TYPE,
  warningsBesideSlowRecovery,
  withStartsCredited,
} from '../../../src/index.ts';
import { capitalised, clip, commandPieces, countText, durationText, plural } from '../format.ts';
import { coloursOf } from './bands.ts';
import { frequencyOf } from './frequency.ts';
import type { Lead } from './lead.ts';
import { otherFailures } from './other-failures.ts';
import type { Witness } from './witness.ts';

const SENTENCE_CHARS_MAX = 500;
const SENTENCE_LARGE_CHARS_MAX = 170;
const REASONS_MAX = 8;
const TOTALS_MAX = 6;

export interface VerdictLabel {
  /** For style: `valid`, `invalid`, `unknown`. */
  readonly name: string;
  readonly word: string;
  readonly sign: string;
}

export function verdictLabel(verdict: Verdict): VerdictLabel {
  if (verdict === true) return { name: 'valid', word: 'Valid', sign: '✓' };
  if (verdict === false) return { name: 'invalid', word: 'INVALID', sign: '✗' };
  return { name: 'unknown', word: 'Unknown', sign: '?' };
}

export function heroOf(input: ReportInput, { witness, conclusion, isOfAnotherRun, deferred = [] }: Lead) {
  const { result, history, source, cause } = input;
  const sentence = sentenceOf(result, witness);
  const headline = result.valid === false && witness !== null ? witness.headline : null;
  // Other failures are only counted here; their witnesses are under Checks.
  const failures = invalidInReadingOrder(result.results);
  // A page that opens with an explanation shows the first violation of the explained run instead.
  const violation =
    cause === undefined || cause.isPreliminary || deferred.length > 0
      ? likelyCause(result.results, history)
      : undefined;
  const others = [
    ...(witness === null ? [] : otherFailures(failures, witness, violation)),
    ...(witness === null ? result.reasons : reasonsBesideAnomalies(result)).filter(
      (reason) => reason !== sentence,
    ),
  ];
  // The last sentence of a conclusion says what the clients saw, which a reader needs first.
  const sentences = headline === null ? [] : conclusion.map((each) => clip(each, SENTENCE_CHARS_MAX));
  const opening = (sentences.join(' ') || sentence).toLowerCase();
  const { faults } = isOfAnotherRun ? input.explained! : result;
  const shrunkCommand = isOfAnotherRun ? cause?.reproduce : undefined;
  const needsNoFault = sentences.length > 0 && faults.length === 0 && source === undefined;
  const nodeCount = isOfAnotherRun ? input.explained!.shrunkNodeCount : shrunkNodeCountOf(result.scenario);
  const condition = nodeCount === undefined ? '' : `with ${plural(nodeCount, 'node')}, `;
  const { counts, extent } = frequencyOf(input, witness, isOfAnotherRun);
  return {
    verdict: verdictLabel(result.valid),
    headline,
    symptom: sentences.at(-1) ?? null,
    conclusion: sentences.slice(0, -1),
    remarks: [...counts, ...(needsNoFault ? [`${condition}needs no fault`] : [])].join('; '),
    extent,
    isOfAnotherRun,
    originalRun: originalRunText(result.scenario),
    failingRound: failingRoundOf(result, isOfAnotherRun),
    anomalyArgument: witness && quoted(String(witness.type)),
    explanation: deferred.map((each) => clip(each, SENTENCE_CHARS_MAX)),
    isRerun: result.traceHash === null,
    isUnshrunk: cause?.isUnshrunk === true,
    shrunkCommand: shrunkCommand === undefined ? null : commandPieces(shrunkCommand),
    sentence: capitalised(clip(sentence, SENTENCE_CHARS_MAX)),
    slowRecovery: result.slowestRecovery
      ? {
          text: capitalised(slowRecoveryText(result.slowestRecovery)),
          command: commandPieces(result.slowestRecovery.reproduce),
        }
      : null,
    warnings: warningsBesideSlowRecovery(result).map(({ message }) =>
      capitalised(clip(message, SENTENCE_CHARS_MAX)),
    ),
    longSentence: sentence.length > SENTENCE_LARGE_CHARS_MAX,
    // Unless the page opens with the witness's message, the witness gets its own sentence.
    witnessMessage:
      witness === null || opening.includes(witness.message.toLowerCase())
        ? null
        : capitalised(witness.message),
    likelyCause: violation === undefined ? null : clip(violation.message, SENTENCE_CHARS_MAX),
    reasons: others.slice(0, REASONS_MAX).map((reason) => capitalised(clip(reason, SENTENCE_CHARS_MAX))),
    moreReasonCount: Math.max(0, others.length - REASONS_MAX),
    what: source === undefined ? whatOf(result) : whatOfFile(source, result),
    command: commandPieces(result.reproduce),
    next: nextCommand(input),
    checks: result.results.map(checkLine),
    injected: injectedOf(result),
    metrics: metricsOf(result, history),
  };
}

function failingRoundOf(
  { valid, scenario, failingRound }: RunResult,
  isOfAnotherRun: boolean,
): string | null {
  if (valid !== false || failingRound === undefined) return null;
  const text = `${isOfAnotherRun ? 'in the original run, ' : ''}${failingRoundText(scenario, failingRound)}.`;
  return capitalised(clip(text, SENTENCE_CHARS_MAX));
}

function reasonsBesideAnomalies({ causes, reasons, results }: RunResult): string[] {
  if (causes !== undefined)
    return causes.filter(({ code }) => code !== 'anomaly').map(({ message }) => message);
  // A run of an older release has only the texts, in which a checker's finding starts with its name.
  const failures = results.filter(({ valid }) => valid === false);
  return reasons.filter((reason) => !failures.some(({ checker }) => reason.startsWith(`${checker}: `)));
}

/** For a stored run that failed and has not been explained yet. */
function nextCommand({ result, dir, cause }: ReportInput) {
  if (result.valid !== false || dir === undefined || (cause !== undefined && !cause.isPreliminary))
    return null;
  const command = commandPieces(`npx --no-install faultline explain ${quoted(dir)}`);
  if (cause !== undefined) return { purpose: 'shrink this run, and test what the failure needs.', command };
  return { purpose: 'shrink this run, and add the cause to this report.', command };
}

function sentenceOf(result: RunResult, witness: Witness | null): string {
  if (result.valid === false && witness !== null) return witness.message;
  const reason = result.reasons[0];
  if (result.valid !== true && reason !== undefined) return reason;
  const probes = probesOf(result);
  const { ok, fail, info } = probes ?? result.counts;
  const done = plural(ok + fail + info, probes ? 'probe' : 'operation');
  const injected = result.faults.filter((fault) => fault.effectCount > 0).length;
  const under = injected === 0 ? 'without faults' : `under ${plural(injected, 'fault')}`;
  if (result.valid === true && isLivenessOnly(result))
    return `Liveness only: the services are up after ${done} ${under}.`;
  return result.valid === true
    ? `All checks pass: ${done} ${under}, and no anomaly.`
    : `The run is inconclusive: ${done} ${under}.`;
}

/** `raft with bug stale-read · register · partition, kill · …`, each part with what it is. */
function whatOf({ scenario, provenance }: RunResult) {
  const nemeses = scenario.nemeses.length === 0 ? 'none' : scenario.nemeses.join(', ');
  return [
    { name: 'target', value: scenario.target },
    ...(scenario.bug === null ? [] : [{ name: 'planted bug', value: scenario.bug }]),
    { name: 'workload', value: scenario.workload },
    { name: 'nemeses', value: nemeses },
    { name: 'on', value: `${scenario.on}, ${plural(scenario.nodes, 'node')}` },
    { name: 'seed', value: String(scenario.seed) },
    { name: 'started', value: provenance.startedAt },
  ];
}

function whatOfFile({ file }: HistorySource, { provenance }: RunResult) {
  return [
    { name: 'history file', value: file },
    { name: 'written', value: provenance.startedAt },
  ];
}

function checkLine(check: CheckResult) {
  return {
    checker: check.label ?? check.checker,
    verdict: verdictLabel(check.valid),
    summary: clip(check.summary, SENTENCE_CHARS_MAX),
  };
}

/** What each nemesis did, all its faults taken together. */
function injectedOf(result: RunResult) {
  const all = withStartsCredited(result.faults);
  return [...coloursOf(result)].map(([nemesis, colour]) => {
    const faults = all.filter((fault) => fault.nemesis === nemesis);
    const effective = faults.filter((fault) => fault.effectCount > 0);
    const lastedMs = faults.reduce(
      (sum, fault) => sum + (fault.untilMs ?? result.durationMs) - fault.atMs,
      0,
    );
    return {
      nemesis,
      colour,
      times: plural(faults.length, 'time'),
      effective: effective.length === 0 ? null : plural(effective.length, 'time'),
      lasted: durationText(Math.max(0, lastedMs)),
      seen: seenText(effective),
    };
  });
}

/** The evidence taken together: `links 54, messages stopped 4,016`. */
function seenText(faults: readonly FaultRecord[]): string {
  const totals = evidenceTotals(faults).slice(0, TOTALS_MAX);
  const texts = totals.map(({ what, value, unit }) => `${what} ${countText(value)}${unit && ` ${unit}`}`);
  const files = damagedFilesOf(faults);
  if (files.length > 0) texts.push(`in ${damagedFilesText(files)}`);
  // A step fault can hit several messages, and its evidence counts those.
  const hitCount = faults.flatMap(hitsOf).length;
  return (hitCount > 0 ? `${plural(hitCount, 'hit')}: ` : '') + texts.join(', ');
}

function metricsOf(result: RunResult, history: History) {
  const probes = probesOf(result);
  const { ok, fail, info } = probes ?? result.counts;
  const injected = result.faults.filter((fault) => fault.effectCount > 0).length;
  return [
    probes
      ? { name: 'probes', value: countText(ok + fail + info), kind: '' }
      : { name: 'operations', value: countText(invocationCount(history)), kind: '' },
    { name: 'ok', value: countText(ok), kind: 'ok' },
    { name: 'fail', value: countText(fail), kind: 'fail' },
    { name: 'info', value: countText(info), kind: 'info' },
    { name: 'faults that took effect', value: `${injected} of ${result.faults.length}`, kind: '' },
    ...(result.failoverSummary
      ? [{ name: 'leader', value: failoverText(result.failoverSummary), kind: '' }]
      : []),
    { name: 'length of the run', value: durationText(result.durationMs), kind: '' },
  ];
}

function invocationCount(history: History): number {
  const { type, process } = history.columns();
  let count = 0;
  for (let i = 0; i < history.length; i++) {
    if (type[i] === TYPE.invoke && process[i] !== NEMESIS_PROCESS) count++;
  }
  return count;
}

/** The evidence of a stored run: what was recorded with it, and whether its files are still whole. */
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { countOutcomes } from '../run/analysis.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { displayPath, moment, plural } from '../text/format.ts';

export function evidenceOf(stored: StoredRun): RunEvidence {
  const { history, result } = stored;
  const historyLines = history.length;
  // Without a result nothing shows the kind of target. That of an external server has the stricter rules.
  const recorded =
    result === null ? { historyLines, logLines: 0, isExternal: true } : recordedIn(result, historyLines);
  // Older runs name a plug-in only by its path. If one of those was idle, the recorded verdict says so.
  const evidence = { nemeses: stored.scenario.nemeses.filter((name) => !/[./]/.test(name)), ...recorded };
  const incomplete = incompleteness(stored);
  return incomplete === undefined ? evidence : { ...evidence, incomplete };
}

/** Releases up to 3f510be7 stored no evidence, so it is inferred from the verdict and the results. */
function recordedIn({ evidence, valid, reasons, results }: RunResult, historyLines: number): RunEvidence {
  if (evidence !== undefined) return evidence;
  const inferred = {
    historyLines,
    logLines: 0,
    isExternal: results.every(({ checker }) => checker !== 'stats'),
  };
  if (results.some(({ checker }) => checker === 'node-protocol')) return { ...inferred, isAborted: true };
  if (valid !== 'unknown') return inferred;
  // Only a failed replay outweighs an anomaly.
  if (results.some((each) => each.valid === false)) return { ...inferred, replayDifference: 'as recorded' };
  return { ...inferred, recordedReasons: reasons.length === 0 ? ['no reason was given'] : reasons };
}

/** Says why a run is not whole: it did not finish, or its files were cut since. Undefined if it is whole. */
export function incompleteness(stored: StoredRun): string | undefined {
  const { dir, history, logs, result, truncated } = stored;
  const endNs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1);
  const there = `${plural(history.length, 'line')} of its history, up to ${moment(endNs)}`;
  if (result === null)
    return `${displayPath(dir)} did not finish; read ${there}${truncated ? '; a truncated last line is ignored' : ''}`;
  if (!isHistoryWhole(stored, result))
    return `${displayPath(dir)} is damaged: ${there}, do not match its result`;
  const logLines = result.evidence?.logLines ?? 0;
  if (logs.length >= logLines) return undefined;
  return `${displayPath(dir)} is damaged: its logs have ${logs.length} of the ${logLines} entries that were checked`;
}

function isHistoryWhole({ history }: StoredRun, { evidence, counts }: RunResult): boolean {
  if (evidence !== undefined) return history.length === evidence.historyLines;
  const { ok, fail, info } = countOutcomes(history);
  return ok === counts.ok && fail === counts.fail && info === counts.info;
}

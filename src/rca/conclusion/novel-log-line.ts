/**
 * Chooses the log line that a conclusion quotes, by when and where its kind occurs, and never by its words.
 *
 * For example, a client logs "connected" at its start, "GET /a" for each request, "socket closed" eight times
 * during an outage of its server, and then "giving up". The first kind precedes the fault, and the second
 * accompanies operations that succeed, so neither is new. The third repeats, as a symptom does. The last one
 * reports a change of state, and is quoted.
 */
import { isHarnessLine } from '../../core/harness-lines.ts';
import type { History } from '../../core/history/history.ts';
import { parseRoleEvent } from '../../core/log-event.ts';
import { logEventName } from '../../core/log-event-name.ts';
import type { LogLine } from '../../core/log-line.ts';
import { withMessagesFolded } from '../../core/log-messages.ts';
import type { ConclusionInput } from './facts.ts';
import { endMsOf, scopeOf, startMsOf } from './scope.ts';

/** A recording has the log lines among its actions. */
type LoggedRun = Pick<ConclusionInput, 'history' | 'faults' | 'actions' | 'outages'> &
  Partial<Pick<ConclusionInput, 'logs'>>;

type Period = readonly [fromMs: number, untilMs: number];

export interface LogQuery {
  /** The time of the fault. */
  readonly sinceMs: number;
  /** The nodes that took part in the failure, the most suspect first. */
  readonly nodes: readonly string[];
  /** Prefers the kind that a node logged most often during the witness, such as its reason for each error. */
  readonly wantsSymptom?: boolean;
}

/** A kind of line that a node logs more often reports a symptom. */
const RARE_MAX = 3;
/** So many operations of each function suffice to show what a node logs for all of them. */
const SAMPLES_MAX = 20;

export function novelLogLine(
  input: LoggedRun & Pick<ConclusionInput, 'anomaly' | 'unshrunk'>,
  { sinceMs, nodes, wantsSymptom }: LogQuery,
): LogLine | undefined {
  const { anomaly, unshrunk } = input;
  const { ops, fromMs, untilMs } = scopeOf(input);
  const kinds = linesByKind(input);
  const original = unshrunk && linesByKind(unshrunk);
  const successes = successPeriods(input.history, ops);
  const originalSuccesses = unshrunk ? successPeriods(unshrunk.history, []) : [];
  const isNew = (kind: string, lines: readonly LogLine[]): boolean => {
    // Shrinking moves a fault towards the start, and removes the operations that went well.
    const unshrunkLines = original?.get(kind) ?? [];
    return (
      msOf(lines[0]!) > sinceMs &&
      !unshrunkLines.some((line) => msOf(line) < (unshrunk!.faults[0]?.atMs ?? 0)) &&
      !accompanies(lines, successes) &&
      !accompanies(unshrunkLines, originalSuccesses) &&
      (wantsSymptom || !(followsRestarts(lines, input) || followsRestarts(unshrunkLines, unshrunk)))
    );
  };
  // The message of a crash already has the program's last words.
  const isStated = ({ text }: LogLine): boolean =>
    anomaly.crash !== undefined &&
    [anomaly.message, ...anomaly.crash.output].some((each) => each.includes(text.trim()));
  const novel = [...kinds].filter(([kind, lines]) => isNew(kind, lines)).map(([, lines]) => lines);
  for (const node of new Set(nodes)) {
    const own = novel
      .map((lines) => lines.filter((line) => line.node === node && msOf(line) < untilMs && !isStated(line)))
      .filter((lines) => lines.length > 0)
      .sort((a, b) => a[0]!.timeNs - b[0]!.timeNs);
    const [commonest = []] = own
      .map((lines) => lines.filter((line) => msOf(line) > fromMs))
      .sort((a, b) => b.length - a.length);
    if (wantsSymptom && commonest.length > 1) return commonest[0];
    const rare = own.filter(({ length }) => length <= RARE_MAX).map(([first]) => first!);
    // A restarted node first reports what it has found. Any other is in the state that it reported last.
    const downMs = lastDownMs(input, node, untilMs);
    const line =
      rare.find((each) => downMs >= sinceMs && msOf(each) > downMs) ?? rare.at(-1) ?? own.at(-1)?.[0];
    if (line !== undefined) return line;
  }
  return undefined;
}

function msOf({ timeNs }: LogLine): number {
  return timeNs / 1e6;
}

/** Omits stack frames, faultline's own lines, and the roles, which a conclusion states as elections. */
function linesByKind({ logs, actions = [] }: LoggedRun): Map<string, LogLine[]> {
  const all =
    logs ??
    actions.flatMap((each) =>
      each.kind === 'log' ? { node: each.node, timeNs: each.timeNs, text: each.text } : [],
    );
  const kinds = new Map<string, LogLine[]>();
  for (const line of withMessagesFolded(all)) {
    const kind = logEventName(line.text);
    if (kind === '' || isHarnessLine(line.text) || parseRoleEvent(line.text) !== undefined) continue;
    if (!kinds.has(kind)) kinds.set(kind, []);
    kinds.get(kind)!.push(line);
  }
  return kinds;
}

/** For each function, the periods of its first successful operations outside the witness. */
function successPeriods(history: History, witness: readonly number[]): Period[][] {
  const periods = new Map<string, Period[]>();
  const excluded = new Set(witness);
  for (let op = 0; op < history.length; op++) {
    if (!history.isClient(op) || history.typeAt(op) !== 'invoke' || history.outcomeOf(op) !== 'ok') continue;
    const own = periods.get(history.fAt(op)) ?? [];
    if (own.length < SAMPLES_MAX && !excluded.has(op))
      own.push([startMsOf(history, op), endMsOf(history, op)]);
    periods.set(history.fAt(op), own);
  }
  return [...periods.values()];
}

/** Whether such a line comes during most operations of some function. One operation may be a coincidence. */
function accompanies(lines: readonly LogLine[], functions: readonly (readonly Period[])[]): boolean {
  const hasLine = ([fromMs, untilMs]: Period): boolean =>
    lines.some((line) => msOf(line) >= fromMs && msOf(line) <= untilMs);
  return functions.some((periods) => 2 * periods.filter(hasLine).length > Math.max(periods.length, 2));
}

/** Whether a node has logged such a line after most of its restarts, of which it had several. */
function followsRestarts(lines: readonly LogLine[], run: LoggedRun | undefined): boolean {
  return [...new Set(lines.map(({ node }) => node))].some((node) => {
    const outages = (run?.outages ?? []).filter((each) => each.node === node);
    const lives = outages.flatMap(({ fromMs, untilMs }, i): Period[] =>
      untilMs === null ? [] : [[fromMs, outages[i + 1]?.fromMs ?? Infinity]],
    );
    const hasLine = ([fromMs, untilMs]: Period): boolean =>
      lines.some((line) => line.node === node && msOf(line) > fromMs && msOf(line) <= untilMs);
    return 2 * lives.filter(hasLine).length > Math.max(lives.length, 2);
  });
}

function lastDownMs({ outages = [] }: LoggedRun, node: string, beforeMs: number): number {
  return outages.findLast((each) => each.node === node && each.fromMs < beforeMs)?.fromMs ?? -Infinity;
}

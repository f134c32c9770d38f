/** Replays a simulated run with everything recorded. A worker can do that, and send the record. */
import { setImmediate } from 'node:timers/promises';
import type { Catalog } from '../../catalog.ts';
import type { LogLine } from '../../core/cluster.ts';
import type { NodeEvent } from '../../core/node-event.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import type { SentMessage } from '../../core/sent-message.ts';
import { STATE_INVARIANTS } from '../../core/state-invariant.ts';
import { type Anomaly, mergeVerdicts } from '../../core/verdict/verdict.ts';
import type { RecordedReplay } from '../../rca/recorded-replay.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { type RunOutcome, run } from '../../run.ts';

export interface ReplayRecord extends RecordedReplay, Pick<RunOutcome, 'results' | 'outages'> {
  readonly leaderships?: RunOutcome['evidence']['leaderships'] | undefined;
  readonly trace: { readonly hash: string };
  /** Empty unless the replay was recorded with `hasActions`. */
  readonly actions: readonly ProgramAction[];
  /** The anomaly that matches the reproduction's failure; undefined if the run passes. */
  readonly anomaly: Anomaly | undefined;
}

export interface RecordOptions {
  readonly hasActions?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** Replays a run, and records its messages, logs and node events. */
export async function recordReplay(
  { scenario, plan, failure }: Reproduction,
  catalog: Catalog,
  { hasActions = false, signal }: RecordOptions = {},
): Promise<ReplayRecord> {
  // A replay blocks this process; between two, the progress line and signals get their turn.
  await setImmediate();
  const messages: SentMessage[] = [];
  const lines: LogLine[] = [];
  const recorder = { dir: '', op() {}, log: (line: LogLine) => lines.push(line) };
  const onSend = (sent: SentMessage) => messages.push(sent);
  const events: NodeEvent[] = [];
  const onNodeEvent = (event: NodeEvent) => events.push(event);
  const actions: ProgramAction[] = [];
  const onAction = (action: ProgramAction) => actions.push(action);
  const {
    history,
    faults,
    results,
    trace,
    evidence,
    outages = [],
  } = await run({
    scenario,
    plan,
    catalog,
    recorder,
    observers: { onSend, onNodeEvent, ...(hasActions && { onAction }) },
    ...(signal && { signal }),
  });
  const [anomaly] = anomaliesLike(failure, results);
  const witness = anomaly?.ops ?? [];
  // An invariant may report the bug in every run, even one in which clients see nothing wrong.
  const relevant = results.filter(
    ({ checker }) => checker !== STATE_INVARIANTS || checker === failure.checker,
  );
  const valid = mergeVerdicts(relevant.map((each) => each.valid));
  return {
    messages,
    lines,
    events,
    history,
    faults,
    witness,
    valid,
    results,
    trace: { hash: trace!.hash },
    outages,
    leaderships: evidence.leaderships,
    actions,
    anomaly,
  };
}

/** The message diagram of a stored run, for its report. */
import { bySeverity, invalidBySeverity } from '../core/anomalies.ts';
import type { History } from '../core/history.ts';
import type { RunResult } from '../core/run-result.ts';
import { nodeIds } from '../core/scenario.ts';
import { messageDiagram } from '../rca/message-diagram.ts';
import { readMessageEvents } from '../store/message-log.ts';
import type { LamportDiagram } from '../views/report.ts';

/**
 * Null unless the run has recorded its messages and has an anomaly. It is the one that the report leads with.
 */
export function recordedMessages(dir: string, result: RunResult, history: History): LamportDiagram | null {
  const { scenario, faults, results } = result;
  const anomaly = bySeverity(invalidBySeverity(results)[0]?.anomalies ?? [])[0];
  if (anomaly === undefined) return null;
  const nodes = scenario.nodeNames ?? nodeIds(scenario.nodes);
  return messageDiagram({
    history,
    faults,
    nodes,
    anomaly,
    read: (isWanted) => readMessageEvents(dir, isWanted),
  });
}

/** The message diagram of a stored run, for its report. */

import { withoutHealWaits } from '../core/faults/heal-waits.ts';
import type { History } from '../core/history/history.ts';
import { isSimulated, nodeIds } from '../core/scenario.ts';
import { leadingAnomaly } from '../core/verdict/leading-anomaly.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { messageDiagram } from '../rca/message-diagram.ts';
import { readMessageEvents } from '../store/message-log.ts';
import type { LamportDiagram } from '../views/report.ts';

/**
 * Null unless the run has recorded its messages and has an anomaly. It is the one that the report leads with.
 */
export function recordedMessages(dir: string, result: RunResult, history: History): LamportDiagram | null {
  const { scenario, faults, results } = result;
  const anomaly = leadingAnomaly(results)?.anomaly;
  if (anomaly === undefined) return null;
  const nodes = scenario.nodeNames ?? nodeIds(scenario.nodes);
  return messageDiagram({
    history,
    faults: withoutHealWaits(faults, history, isSimulated(scenario)),
    nodes,
    anomaly,
    read: (isWanted) => readMessageEvents(dir, isWanted),
  });
}

/** Adds the files that Maelstrom's users and their scripts look for to a run directory. */
import type { History } from '../core/history/history.ts';
import { nodeIds } from '../core/scenario.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { ednLine } from '../formats/edn-writer.ts';
import { maelstromResults } from '../formats/maelstrom-results.ts';
import { AppendFile } from '../store/append-file.ts';
import { containedPath, writeContained } from '../store/contained-file.ts';
import { readRun } from '../store/stored-run.ts';

export function writeMaelstromFiles(dir: string, result: RunResult): void {
  const { history, logs, scenario } = readRun(dir);
  writeContained(dir, 'results.edn', maelstromResults(result));
  const file = new AppendFile(containedPath(dir, 'history.edn'), () => `the run is stored in ${dir}`);
  try {
    for (const line of historyLines(history)) file.append(line);
  } finally {
    file.close();
  }
  // Standard error as the node wrote it; `logs/` has the same with times.
  for (const node of scenario.nodeNames ?? nodeIds(scenario.nodes)) {
    const lines = logs.filter((line) => line.node === node).map(({ text }) => `${text}\n`);
    writeContained(dir, `node-logs/${node}.log`, lines.join(''));
  }
}

/** Both events of a final read are marked `:final? true`, as in Maelstrom. */
function* historyLines(history: History): Generator<string> {
  for (const op of history) {
    const invocation = op.type === 'invoke' ? op.index : history.pairOf(op.index);
    const isFinal = op.f === 'read' && history.valueAt(invocation) === 'final';
    if (!isFinal) yield ednLine(op);
    else yield `${ednLine(op.type === 'ok' ? op : { ...op, value: null }).slice(0, -2)}, :final? true}\n`;
  }
}

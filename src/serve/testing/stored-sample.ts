/** Synthetic runs on disk for tests, written by the real `RunWriter`. */

import html from '../../../reports/html/index.ts';
import { type SampleOptions, sampleRun } from '../../../reports/testing/sample-run.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunResult } from '../../core/verdict/run-result.ts';
import { RunWriter } from '../../store/run-writer.ts';

export interface StoredSample extends SampleOptions {
  readonly runsDir: string;
  readonly startedAt: Date;
  readonly scenario?: Partial<Scenario>;
  /** Also render the report, which is slow. */
  readonly hasReport?: boolean;
  /** Write only half of the history, and no result. */
  readonly isUnderWay?: boolean;
}

/** Writes the run, and returns its directory. */
export async function storedSample(sample: StoredSample): Promise<string> {
  const { runsDir, startedAt, hasReport = false, isUnderWay = false, ...options } = sample;
  const input = sampleRun({ opCount: 200, ...options });
  const scenario: Scenario = { ...input.result.scenario, ...sample.scenario };
  const writer = RunWriter.create({ scenario, runsDir, startedAt });
  const count = input.history.length;
  for (let i = 0; i < (isUnderWay ? count / 2 : count); i++) writer.op(input.history.op(i));
  for (const line of input.logs) writer.log(line);
  if (!isUnderWay) {
    const provenance = { ...input.result.provenance, startedAt: startedAt.toISOString() };
    const result: RunResult = { ...input.result, scenario, provenance };
    writer.result(result);
    if (hasReport) writer.file(html.fileName, await html.render({ ...input, result }));
  }
  writer.close();
  return writer.dir;
}

/** The input of a report, with faults that end when they were undone, and not when their heals completed. */
import { isSimulated, type ReportInput, withoutHealWaits } from '../../../src/index.ts';

export function withDatedFaults(input: ReportInput): ReportInput {
  const { result, history, explained } = input;
  const isVirtual = isSimulated(result.scenario);
  return {
    ...input,
    result: { ...result, faults: withoutHealWaits(result.faults, history, isVirtual) },
    ...(explained && {
      explained: { ...explained, faults: withoutHealWaits(explained.faults, explained.history, isVirtual) },
    }),
  };
}

/** Describes the nearest passing run: where it diverges from the failing one, and with what effect. */
import { invocationText } from '../../rca/lamport-diagram.ts';
import type { Difference, Outcome, PassingRun } from '../../rca/nearest-passing-run.ts';
import type { LamportDiagram, PassingRunDiagram } from '../../views/report.ts';
import { moment } from '../format.ts';
import { changeText } from './counterfactual.ts';

const DIFFERENCES_MAX = 3;

/** The passing run as the report shows it, from where it diverges. */
export function passingRunDiagramOf(nearestPassing: PassingRun, whole: LamportDiagram): PassingRunDiagram {
  const rows = whole.rows.filter(({ atMs }) => atMs >= nearestPassing.divergesNs / 1e6);
  return { partsMs: nearestPassing.divergesNs / 1e6, sentences: differenceLines(nearestPassing), rows };
}

function differenceLines({ change, divergesNs, differences }: PassingRun): string[] {
  return [
    `The nearest passing run is identical up to ${moment(divergesNs)}. In it, ${changeText(change)}.`,
    ...differences.slice(0, DIFFERENCES_MAX).map(differenceText),
  ];
}

function differenceText({ f, key, argument, text, client, fails, passes }: Difference): string {
  const what = text === undefined ? invocationText({ f, key, value: argument }) : `${f} ${text}`;
  return `"${what}" of process ${client} gets ${outcomeText(passes)} there, and ${outcomeText(fails)} here.`;
}

function outcomeText({ type, value, text }: Outcome): string {
  if (type === 'none') return 'no response';
  return `${type} ${text ?? JSON.stringify(value)}`.trimEnd();
}

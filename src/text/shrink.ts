/** The result of shrinking, as console text and JSON. */

import path from 'node:path';
import type { FaultPair } from '../core/faults/nemesis.ts';
import { isSameFailure, type Reproduction } from '../core/reproduction.ts';
import { isFault } from '../rca/planned-faults.ts';
import { hasShortWaits } from '../rca/short-waits.ts';
import { pValue, SIGNIFICANCE, type Tally } from '../rca/tally.ts';
import type { Cutoff, Shrinking } from '../views/shrinking.ts';
import { duration, plural } from './format.ts';
import type { Size, SizeJson } from './json/failures.ts';

export function sizeOf({ plan, scenario }: Reproduction, pairs: readonly FaultPair[]): Size {
  return {
    faults: plan.ops.filter((op) => isFault(op, pairs)).length,
    operations: plan.ops.filter(({ thread }) => thread >= 0).length,
    nodes: scenario.nodes,
    lengthMs: (plan.endNs ?? 0) / 1e6,
  };
}

export function sizeText({ faults, operations, nodes, lengthMs }: Size): string {
  const parts = [plural(faults, 'fault'), plural(operations, 'operation'), plural(nodes, 'node')];
  return `${parts.join(', ')}, ${duration(lengthMs)}`;
}

export const CUTOFF_TEXTS: Readonly<Record<Cutoff, string>> = {
  budget: 'the budget ran out',
  interrupted: 'the command was interrupted',
};

const UNFINISHED = 'the search has not finished';

export function summaryLine(shrinking: Shrinking): string {
  const { original, smallest, pairs, isMinimal, cutoff } = shrinking;
  const reason = cutoff === null ? UNFINISHED : CUTOFF_TEXTS[cutoff];
  const effect = shrinking.isExit ? 'ends the exit or changes its message' : 'ends this type of failure';
  const proof = isMinimal
    ? `removing any one fault or operation ${effect}`
    : `${reason}, so it may not be minimal`;
  const { type } = original.failure;
  const instead = isSameFailure(original.failure, smallest.failure)
    ? ''
    : ` It shows the first violation, ${smallest.failure.type}, because ${type} needs many faults; ` +
      `--anomaly ${type} follows that instead.`;
  const unconfirmed = hasShortWaits(smallest, original)
    ? ' It waits less than the original run, so it may show only a delay.'
    : '';
  const [after, before] = [smallest, original].map((run) => sizeText(sizeOf(run, pairs)));
  const sizes = after === before ? `The run still has ${after}` : `Shrunk to ${after}, from ${before}`;
  return [`${sizes}: ${proof}.${instead}${unconfirmed}`, ...strictDiskLines(shrinking)].join(' ');
}

export function strictDiskLines({ strictDisk }: Shrinking): string[] {
  return strictDisk === undefined ? [] : [`The failure ${strictDiskText(strictDisk)}.`];
}

/** Continues "The failure". */
export function strictDiskText({ failing, runs }: Tally): string {
  const isEstablished = pValue({ failing, runs }, { failing: 0, runs }) < SIGNIFICANCE;
  return (
    `${isEstablished ? 'needs' : 'may need'} the strict disk model, disk: 'posix': with 'ext4' this run passes, ` +
    `and 0/${runs} reruns fail instead of ${failing}/${runs}`
  );
}

export function sizeJson({
  original,
  smallest,
  pairs,
  isMinimal,
  strictDisk,
  runs,
  wallMs,
  file,
}: Shrinking): SizeJson {
  return {
    file: path.resolve(file),
    size: sizeOf(smallest, pairs),
    originalSize: sizeOf(original, pairs),
    isMinimal,
    ...(strictDisk && { strictDisk }),
    failure: smallest.failure,
    replays: runs,
    shrinkMs: Math.round(wallMs),
  };
}

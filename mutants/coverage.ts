/** Which parts of a target its workloads reach at all: a change anywhere else cannot be noticed. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { faultline, SHORT_RUN } from './faultline.ts';

interface Range {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly count: number;
}

/** Ranges of a file as V8 counts them: the smallest around a place tells. One list for each run. */
type Reached = ReadonlyMap<string, readonly (readonly Range[])[]>;

export async function coverageOf(target: string, workloads: readonly string[]): Promise<Reached> {
  const folder = mkdtempSync(path.join(tmpdir(), 'faultline-coverage-'));
  try {
    for (const workload of workloads) {
      const words = ['test', target, '--workload', workload, '--nemesis', 'all', ...SHORT_RUN];
      await faultline(words, { environment: { NODE_V8_COVERAGE: folder } });
    }
    return read(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function read(folder: string): Reached {
  const reached = new Map<string, Range[][]>();
  for (const name of readdirSync(folder)) {
    const { result } = JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as {
      readonly result: readonly {
        readonly url: string;
        readonly functions: readonly { readonly ranges: Range[] }[];
      }[];
    };
    for (const { url, functions } of result) {
      if (!url.startsWith('file:')) continue;
      const file = fileURLToPath(url);
      reached.set(file, [...(reached.get(file) ?? []), functions.flatMap(({ ranges }) => ranges)]);
    }
  }
  return reached;
}

export function isReached(reached: Reached, file: string, offset: number): boolean {
  return (reached.get(file) ?? []).some((ranges) => {
    const around = ranges.filter(({ startOffset, endOffset }) => startOffset <= offset && offset < endOffset);
    const size = ({ startOffset, endOffset }: Range) => endOffset - startOffset;
    const smallest = around.reduce<Range | null>((a, b) => (a === null || size(b) <= size(a) ? b : a), null);
    return smallest !== null && smallest.count > 0;
  });
}

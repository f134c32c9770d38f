/**
 * The results of shrinking trials, so that an interrupted shrink resumes. Results hold for one behaviour of
 * the system only, so the log is tied to a trace hash and is discarded when the hash differs.
 */
import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import * as v from 'valibot';
import { FORMAT_VERSIONS, newerFormatError } from '../core/format-versions.ts';
import type { Trial } from '../core/reproduction.ts';
import { AppendFile } from './append-file.ts';
import { readContained } from './contained-file.ts';

const HEADER = v.object({ version: v.optional(v.number(), 1), traceHash: v.optional(v.unknown()) });
const ENTRY = v.object({
  key: v.string(),
  trial: v.looseObject({
    fails: v.boolean(),
    provenNs: v.number(),
    witness: v.array(v.number()),
    traceHash: v.string(),
  }),
});

export class TrialLog {
  readonly #known = new Map<string, Trial>();
  readonly #file: AppendFile;

  constructor(path: string, traceHash: string) {
    const [first = '', ...lines] = readContained(dirname(path), basename(path))?.split('\n') ?? [];
    const header = parseLine(HEADER, first);
    if (header !== undefined && header.version > FORMAT_VERSIONS.trials)
      throw newerFormatError('trials', path, header.version);
    const isCurrent = header?.traceHash === traceHash;
    if (!isCurrent) rmSync(path, { force: true });
    for (const line of isCurrent ? lines : []) {
      const entry = parseLine(ENTRY, line);
      if (entry !== undefined) this.#known.set(entry.key, entry.trial);
    }
    this.#file = new AppendFile(path, () => 'earlier trials are safe');
    if (!isCurrent) this.#file.append(`${JSON.stringify({ version: FORMAT_VERSIONS.trials, traceHash })}\n`);
  }

  get size(): number {
    return this.#known.size;
  }

  get(key: string): Trial | undefined {
    return this.#known.get(key);
  }

  add(key: string, { nativeFiles: _, ...trial }: Trial): void {
    this.#known.set(key, trial);
    this.#file.append(`${JSON.stringify({ key, trial })}\n`);
  }

  close(): void {
    this.#file.close();
  }
}

/** Undefined for a torn or damaged line, whose trial is then run again. */
function parseLine<S extends v.GenericSchema>(schema: S, line: string): v.InferOutput<S> | undefined {
  try {
    return v.parse(schema, JSON.parse(line));
  } catch {
    return undefined;
  }
}

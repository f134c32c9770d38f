/** Short runs of the target `TUNED`, and the settings that they saw. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import type { JsonOutput } from './user.ts';

export const BRIEF = '-t 0.3 --recovery 0.1 --no-report';

/** The distinct settings that nodes and clients saw in their `Env`. */
export function found({ run }: JsonOutput): unknown[] {
  const directory = path.join(run, 'logs');
  const lines = readdirSync(directory).flatMap((name) =>
    readFileSync(path.join(directory, name), 'utf8').split('\n'),
  );
  const tuned = lines.filter((line) => line.includes('tuned') && line.includes('segmentBytes'));
  expect(tuned.length).toBeGreaterThan(2);
  return [
    ...new Set(tuned.map((line) => /"segmentBytes":(\d+),"reads":"(\w+)"/.exec(line)?.slice(1).join(' '))),
  ];
}

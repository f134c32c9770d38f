/**
 * What the blind benchmark searches for: planted bugs and mechanical mutants. A hash of each name puts it
 * into the tuning half or the held-out half, for good.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../src/catalog.ts';
import { hashString } from '../../src/core/random.ts';
import { DIST } from '../paths.ts';
import { isInFunction } from './operators.ts';
import { type Mutant, sampleOf } from './sample.ts';

export const HALVES = ['tuning', 'held-out'] as const;
export type Half = (typeof HALVES)[number];

export interface Subject {
  /** `TARGET/BUG` or `TARGET/MUTANT_ID`. A renamed bug keeps its first name. */
  readonly id: string;
  readonly target: string;
  readonly description: string;
  /** One of these two is set. */
  readonly bug?: string;
  readonly mutant?: Mutant;
}

export function halfOf(id: string): Half {
  return HALVES[hashString(id) & 1]!;
}

/** The planted bugs that the build in `dist` has, under the names that they have there. */
export async function plantedSubjects(target: string, half: Half, dist: string): Promise<Subject[]> {
  const catalog = new Catalog();
  const found = await catalog.find('target', target);
  const subjects: Subject[] = [];
  for (const each of catalog.bugNames(found)) {
    const { name, formerName = name } = (await catalog.findBug(found, each)).plugin;
    const id = `${target}/${formerName}`;
    const bug = [name, formerName].find((file) =>
      existsSync(path.join(dist, 'targets', target, 'bugs', `${file}.js`)),
    );
    if (bug !== undefined && halfOf(id) === half) subjects.push({ id, target, description: name, bug });
  }
  return subjects;
}

export interface MutantSample {
  readonly half: Half;
  readonly count: number;
  /** The sample starts after this many mutants. */
  readonly skip: number;
  /** The build that is measured. */
  readonly dist: string;
  /** The sample has only mutants that all these builds have, so that their results can be compared. */
  readonly commonTo: readonly string[];
}

/** Only code inside functions is mutated: the rest is mostly tuning constants. */
export function mutantSubjects(target: string, sample: MutantSample): Subject[] {
  const { half, count, skip, dist, commonTo } = sample;
  const others = [DIST, ...commonTo]
    .filter((each) => each !== dist)
    .map((each) => new Set(sampleOf(target, Infinity, each).map(({ id }) => id)));
  const subjects: Subject[] = [];
  for (const mutant of sampleOf(target, Infinity, dist)) {
    if (subjects.length === skip + count) break;
    const id = `${target}/${mutant.id}`;
    if (halfOf(id) !== half || !others.every((ids) => ids.has(mutant.id))) continue;
    if (!isInFunction(mutant.mutation, readFileSync(path.join(dist, mutant.file), 'utf8'))) continue;
    subjects.push({ id, target, description: `${mutant.place}: ${mutant.mutation.what}`, mutant });
  }
  return subjects.slice(skip);
}

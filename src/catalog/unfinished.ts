/** Finds the parts of a description that `init` has left for the user to fill in. */
import { dottedPath, type Path, type Problem } from '../core/schema.ts';

export const UNFINISHED: RegExp = /<TODO\b[^<>]*>/;

/** The first such part, in a key or a value. `at` is the path of `data`. */
export function unfinishedProblem(data: unknown, at: Path = []): Problem | undefined {
  const [marker] = [at.at(-1), data].flatMap(
    (each) => (typeof each === 'string' && UNFINISHED.exec(each)) || [],
  );
  if (marker !== undefined) {
    const place = dottedPath(at.filter((key) => !UNFINISHED.test(String(key))));
    return { path: at, message: `the description is unfinished: replace ${marker} in ${place}` };
  }
  if (typeof data !== 'object' || data === null) return undefined;
  for (const [key, value] of Object.entries(data)) {
    const problem = unfinishedProblem(value, [...at, Array.isArray(data) ? Number(key) : key]);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

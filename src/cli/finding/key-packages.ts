/** Selects the few third-party packages that a finding is about, from all that the run loaded. */
import path from 'node:path';
import { packagePath } from '../../core/code-position.ts';
import { isLibrary, KEY_PACKAGES_MAX, type Version } from '../../views/finding.ts';
import { isCited, type RunSteps } from '../../views/steps.ts';

/**
 * The libraries in the stacks of the steps that the conclusion cites, or else the project's direct
 * dependencies. `texts` are the contents of the exported files, by path. `uses` has each library's own
 * dependencies.
 */
export function keyPackages(
  versions: readonly Version[],
  steps: RunSteps | undefined,
  texts: ReadonlyMap<string, string>,
  uses: ReadonlyMap<string, readonly string[]>,
): Version[] {
  const libraries = versions.filter(isLibrary);
  const loaded = (names: readonly string[]): Version[] =>
    [...new Set(names.map(normalized))].flatMap((name) =>
      libraries.filter((each) => normalized(each.libraryName ?? each.name) === name),
    );
  const cited = loaded(
    steps === undefined ? [] : citedStacks(steps).flatMap((each) => withoutHelpers(each, uses)),
  );
  const direct = loaded([...texts].flatMap(([file, text]) => dependenciesIn(file, text)));
  if (cited.length === 0) return direct;
  // A library that calls its driver from a callback leaves no frame of its own in the stack.
  const callers = direct.filter(({ name }) => dependsOn(name, cited[0]!.name, uses));
  return [...new Set([...callers.slice(0, KEY_PACKAGES_MAX - 1), ...cited])].slice(0, KEY_PACKAGES_MAX);
}

function dependsOn(name: string, dependency: string, uses: ReadonlyMap<string, readonly string[]>): boolean {
  const reached = new Set(uses.get(name));
  for (const each of reached) for (const next of uses.get(each) ?? []) reached.add(next);
  return reached.has(dependency);
}

/** A helper, such as a promise adapter, serves another package of the stack, and does not use the driver. */
function withoutHelpers(stack: readonly string[], uses: ReadonlyMap<string, readonly string[]>): string[] {
  const driver = stack.at(-1)!;
  return stack.filter(
    (name) =>
      name === driver || dependsOn(name, driver, uses) || !stack.some((each) => dependsOn(each, name, uses)),
  );
}

/** The packages of each cited step. The outermost comes first: it is the one that the project calls. */
function citedStacks({ steps, frames, addresses }: RunSteps): string[][] {
  // The stack of a client's step has faultline's own libraries.
  const nodes = new Set(addresses.map(({ node }) => node));
  return steps
    .filter((step) => isCited(step) && nodes.has(step.lanes[0]!))
    .map(({ stack = [] }) =>
      stack
        .toReversed()
        .flatMap(
          (index) => /^(@[^/]+\/)?[^/]+/.exec(packagePath(frames[index]?.file ?? '') ?? '')?.[0] ?? [],
        ),
    );
}

function dependenciesIn(file: string, text: string): string[] {
  const name = path.basename(file);
  if (name === 'requirements.txt') return text.match(/^\w[\w.-]*/gm) ?? [];
  if (name !== 'package.json') return [];
  try {
    return Object.keys(JSON.parse(text).dependencies ?? {});
  } catch {
    // The package manager reports such a file itself.
    return [];
  }
}

/** pip ignores case, and the difference between these separators. */
function normalized(name: string): string {
  return name.toLowerCase().replace(/[_.]/g, '-');
}

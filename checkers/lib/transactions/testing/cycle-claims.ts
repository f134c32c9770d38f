/** Compares the reported cycles with all existing ones, returning a message if they are wrong. */
import { impliedBy } from '../anomaly-types.ts';
import { modelsRuledOut } from '../consistency-models.ts';
import { type Cycle, type CycleKind, kindOf } from '../cycle-kinds.ts';
import { type ComponentKinds, cyclesByForce, type Dependency } from './all-cycles.ts';

/**
 * Every cycle must consist of these dependencies and be classified correctly; every component must have one;
 * and every kind that exists must be found, implied by one that was found, or declared undecided.
 */
export function wrongWithCycles(
  cycles: readonly Cycle[],
  dependencies: readonly Dependency[],
  undecided: readonly CycleKind[] = [],
): string | undefined {
  const known = new Set(dependencies.map(String));
  for (const cycle of cycles) {
    const wrong = wrongWith(cycle, known);
    if (wrong !== undefined) return `${cycle.kind} ${wrong}: ${JSON.stringify(cycle.steps)}`;
  }
  for (const component of cyclesByForce(dependencies)) {
    const wrong = wrongWithComponent(component, cycles, undecided);
    if (wrong !== undefined) return `component ${component.nodes}: ${wrong}`;
  }
  return undefined;
}

function wrongWith({ kind, steps }: Cycle, known: ReadonlySet<string>): string | undefined {
  const isClosed = steps.every(({ to }, i) => to === steps[(i + 1) % steps.length]!.from);
  if (!isClosed) return 'is not closed';
  if (new Set(steps.map(({ from }) => from)).size < steps.length) return 'passes a transaction twice';
  const made = steps.find(({ from, to, type }) => !known.has(String([from, to, type])));
  if (made !== undefined) return `has a dependency that is none: ${JSON.stringify(made)}`;
  const right = kindOf(steps.map(({ type }) => type));
  return right === kind ? undefined : `should be ${right}`;
}

function wrongWithComponent(
  { nodes, kinds }: ComponentKinds,
  cycles: readonly Cycle[],
  undecided: readonly CycleKind[],
): string | undefined {
  const found = cycles.filter(({ steps }) => nodes.includes(steps[0]!.from)).map(({ kind }) => kind);
  if (found.length === 0) return `no cycle, and there are ${[...kinds]}`;
  const made = found.find((kind) => !kinds.has(kind));
  if (made !== undefined) return `${made} found, and there are ${[...kinds]}`;
  const missed = [...kinds].find(
    (kind) => !impliedBy(found).has(kind) && !isSubsumed(kind, found) && !undecided.includes(kind),
  );
  return missed === undefined ? undefined : `${missed} missed, and found ${found}`;
}

/**
 * Deciding whether a simple cycle without adjacent rw edges exists is hard. If the walk that was found splits
 * into smaller cycles, a more severe one decides, and rules out everything that the other would.
 */
function isSubsumed(kind: CycleKind, found: readonly CycleKind[]): boolean {
  const out = modelsRuledOut(found);
  return kind.startsWith('G-nonadjacent') && [...modelsRuledOut([kind])].every((model) => out.has(model));
}

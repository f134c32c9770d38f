/** Validates what is special about the steps of the workload `watch`. */
import type { Step } from '../clients/protocol.ts';
import type { Section } from '../clients/sections.ts';
import { placeholdersIn, templatesIn } from '../clients/template.ts';
import type { Path } from '../core/schema.ts';
import { type Problems, problemAt } from './step-problems.ts';

function uses(data: unknown, ...names: string[]): boolean {
  return placeholdersIn(data).some(({ name }) => names.includes(name));
}

export function* feedProblems({ protocol, operations }: Section, at: Path): Problems {
  for (const [f, steps] of operations) {
    const predicate =
      f === 'watch' ? watchProblem(steps[0]!) : f === 'write' ? writeProblem(steps) : undefined;
    const path = [...at, protocol, f];
    if (predicate !== undefined) yield problemAt(path, predicate);
    if (f === 'read' && steps.at(-1)!.changes === undefined)
      yield problemAt(path, 'needs "changes" in its last step, with the paths of key, value and revision');
    if (steps.some((step) => (step.next ?? step.nextLink) !== undefined || uses(step, 'page', 'offset')))
      yield problemAt(path, 'must return one snapshot, and so cannot have pages');
  }
}

function writeProblem(steps: readonly Step[]): string | undefined {
  const others = steps.map(({ each: _each, ...step }) => templatesIn(step));
  if (steps.every(({ each }) => each === undefined))
    return uses(others, 'writes') ? 'uses {writes}, and so needs "each"' : undefined;
  if (!uses(others, 'writes')) return 'has "each", and so must use {writes}';
  return uses(others, 'key', 'value') ? 'has "each", and so may use {key} and {value} only there' : undefined;
}

function watchProblem({ oneKey, changes: _changes, progress, compacted, ...step }: Step): string | undefined {
  if (!uses(step, 'from', 'after') || (oneKey && !uses({ ...step, ...oneKey }, 'from', 'after')))
    return 'must use {from} or {after}, also with "oneKey"';
  if (uses(step, 'key')) return 'watches all keys, and so may use {key} only under "oneKey"';
  if (oneKey !== undefined && !uses(oneKey, 'key')) return 'must use {key} under "oneKey"';
  if (compacted?.oldest !== undefined && compacted.through !== undefined)
    return 'must have only one of "compacted.oldest" and "compacted.through"';
  if (step.stream === 'websocket' && !/^\s*GET\s/.test(step.request!))
    return 'opens a WebSocket, and so must use GET; "json" is its first message';
  if (progress?.send !== undefined && step.stream !== undefined && step.stream !== 'websocket')
    return `has "progress.send", but a stream of the kind "${step.stream}" cannot send messages`;
  return undefined;
}

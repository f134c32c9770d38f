/**
 * Forbids import cycles between files, including type imports. The exception is a cycle within one directory
 * that does not consist of value imports alone.
 */
import path from 'node:path';
import { type Edge, edgesOf } from './imports.ts';
import type { Project, Violation } from './project.ts';

export function cycles(project: Project): Violation[] {
  const edges = edgesOf(project).filter(({ kind }) => kind === 'value' || kind === 'type');
  return components(edges)
    .filter((files) => !isForgiven(files, edges))
    .map((files) => {
      const problem = `is in a cycle of imports: ${files.join(', ')}`;
      return { file: files[0]!, line: 0, problem, fix: 'Move what both need into a file of its own' };
    });
}

function isForgiven(files: readonly string[], edges: readonly Edge[]): boolean {
  const directories = new Set(files.map((file) => path.posix.dirname(file)));
  const values = edges.filter(({ kind, from }) => kind === 'value' && files.includes(from.path));
  return directories.size === 1 && components(values).length === 0;
}

type Graph = ReadonlyMap<string, readonly string[]>;

function graphOf(edges: readonly Edge[]): Graph {
  const graph = new Map<string, string[]>();
  for (const { from, to } of edges) {
    const known = graph.get(from.path);
    if (known === undefined) graph.set(from.path, [to.path]);
    else known.push(to.path);
  }
  return graph;
}

/** The sorted strongly connected components, by Tarjan's algorithm; a file that imports itself counts. */
function components(edges: readonly Edge[]): string[][] {
  const graph = graphOf(edges);
  const found: string[][] = [];
  const stack: string[] = [];
  /** A file's position on the stack; infinite once its component is complete. */
  const positions = new Map<string, number>();
  /** Returns the lowest position that the file reaches. */
  function visit(file: string): number {
    const known = positions.get(file);
    if (known !== undefined) return known;
    const position = stack.push(file) - 1;
    positions.set(file, position);
    const imported = graph.get(file) ?? [];
    const lowest = Math.min(position, ...imported.map(visit));
    if (lowest < position) return lowest;
    const files = stack.splice(position);
    for (const each of files) positions.set(each, Infinity);
    if (files.length > 1 || imported.includes(file)) found.push(files.sort());
    return Infinity;
  }
  for (const file of graph.keys()) visit(file);
  return found;
}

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

/** The sorted strongly connected components; a file that imports itself counts as one. */
function components(edges: readonly Edge[]): string[][] {
  const graph = graphOf(edges);
  const reach = new Map([...graph.keys()].map((file) => [file, reachable(graph, file)]));
  const found = new Map<string, string[]>();
  for (const [file, others] of reach) {
    const mutual = [...others].filter((other) => reach.get(other)?.has(file)).sort();
    if (mutual.length > 0) found.set(mutual.join(), mutual);
  }
  return [...found.values()];
}

/** The files that this one imports, directly or transitively. */
function reachable(graph: Graph, file: string): Set<string> {
  const seen = new Set(graph.get(file) ?? []);
  for (const each of seen) for (const next of graph.get(each) ?? []) seen.add(next);
  return seen;
}

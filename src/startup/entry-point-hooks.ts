/** The hooks with which Node's loader replaces the sources of some modules. */
import type { LoadFnOutput } from 'node:module';

let replacements: ReadonlyMap<string, string> = new Map();

/** `sources` has the new sources by URL. */
export function initialize(sources: ReadonlyMap<string, string>): void {
  replacements = sources;
}

export function load<Loaded>(
  url: string,
  _: unknown,
  nextLoad: (url: string) => Loaded,
): Loaded | LoadFnOutput {
  const source = replacements.get(url);
  return source === undefined ? nextLoad(url) : { format: 'module', source, shortCircuit: true };
}

/** Lets fault localization instrument the modules of simulated programs. */

/** Gets the body of a CommonJS module, and its source map as JSON. It must preserve line numbers. */
export type Rewriter = (code: string, file: string, sourceMap: string | null) => string;

let rewriter: Rewriter = (code) => code;

/** Applies to the files that this process compiles from now on. */
export function rewriteCodeWith(next: Rewriter): void {
  rewriter = next;
}

export const rewritten: Rewriter = (code, file, sourceMap) => rewriter(code, file, sourceMap);

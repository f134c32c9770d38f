/** The parts of a simulated program's own files that one run has executed. */

/** A function or a `catch` block. */
export interface NamedSite {
  /** Its index among the sites of its file. */
  readonly site: number;
  readonly kind: 'function' | 'catch';
  /** For a `catch` block, that of the function around it. */
  readonly name: string;
}

/** A site is a statement, a function or a `catch` block. Positions are in the source, and count from 1. */
export interface FileSites {
  /** Absolute. */
  readonly file: string;
  /** A hash of the file's path and sites. With the index of a site, it identifies that in every process. */
  readonly id: number;
  readonly lines: readonly number[];
  readonly columns: readonly number[];
  readonly named: readonly NamedSite[];
}

export interface FileCoverage extends FileSites {
  /** For each site, the simulated time at which it first ran on any machine, or `NEVER`. */
  readonly firstRunNs: readonly number[];
}

export const NEVER = -1;

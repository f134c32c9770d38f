/** What the probes of all programs record in one run. */
import { type FileCoverage, type FileSites, NEVER } from '../../../core/code-coverage.ts';

/** The values of `PROBE_PARAMETERS`. */
export type ProbeArguments = readonly [ran: Float64Array, now: () => number];

export class CoverageLog {
  readonly #files = new Map<number, { readonly sites: FileSites; readonly ran: Float64Array }>();
  readonly #ofNodes = new Set<string>();
  readonly #now: () => number;

  constructor(nowNs: () => number) {
    this.#now = () => nowNs() - NEVER;
  }

  /** A file that no node loads belongs to the target or its clients, and is not reported. */
  argumentsFor(sites: FileSites, isOfNode: boolean): ProbeArguments {
    if (isOfNode) this.#ofNodes.add(sites.file);
    if (!this.#files.has(sites.id))
      this.#files.set(sites.id, { sites, ran: new Float64Array(sites.lines.length) });
    return [this.#files.get(sites.id)!.ran, this.#now];
  }

  get files(): FileCoverage[] {
    return [...this.#files.values()]
      .filter(({ sites }) => this.#ofNodes.has(sites.file))
      .map(({ sites, ran }) => ({ ...sites, firstRunNs: Array.from(ran, (time) => time + NEVER) }));
  }
}

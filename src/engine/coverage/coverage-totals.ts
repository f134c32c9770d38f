/** Merges the coverage of seeds. Its memory depends on the program and the nemeses, not on the seeds. */
import { type FileCoverage, type FileSites, NEVER } from '../../core/code-coverage.ts';
import { type DamagedFile, mergedDamagedFiles } from '../../core/faults/corruption/damaged-files.ts';
import {
  type CoveredFile,
  isMostlyDown,
  type NemesisCoverage,
  pairsOf,
  type SeedCoverage,
  type SoakCoverage,
  servedFewWrites,
} from '../../views/coverage.ts';
import type { SeedResult } from '../../views/seed.ts';
import { ProgramTotals } from './program-totals.ts';

/** A program may give each of its files a new name. */
const DAMAGED_FILES_MAX = 1000;

interface Counted {
  readonly sites: FileSites;
  /** For each site, the seeds in which it ran. */
  readonly seeds: Uint32Array;
}

export class CoverageTotals {
  readonly programs = new ProgramTotals();
  readonly #nemeses = new Map<string, NemesisCoverage>();
  readonly #pairs = new Set<string>();
  /** By `id`. A file has several entries if programs compile it differently. */
  readonly #files = new Map<number, Counted>();
  #underFaultsMs = 0;
  #downMs = 0;
  #damagedFiles: readonly DamagedFile[] = [];
  readonly #possible: readonly string[];

  /** `possible`: the nemeses that seeds are sampled from, unless the user has named them. */
  constructor(possible: readonly string[] = []) {
    this.#possible = possible;
  }

  /** Adds the coverage of a seed, and returns the result without it, which is small enough to retain. */
  take({ coverage, ...result }: SeedResult): SeedResult {
    if (coverage !== undefined) this.add(coverage);
    const hasTestedLittle =
      coverage?.writes && coverage.nemeses.length > 0 && servedFewWrites(coverage.writes);
    return hasTestedLittle ? { ...result, servedFewWrites: true } : result;
  }

  add({ nemeses, pairs, underFaultsMs, downMs, damagedFiles, code = [], programs = [] }: SeedCoverage): void {
    for (const { name, faults, ok } of nemeses) {
      const before = this.#nemeses.get(name) ?? { faults: 0, ok: 0 };
      this.#nemeses.set(name, { name, faults: before.faults + faults, ok: before.ok + ok });
    }
    for (const pair of pairs) this.#pairs.add(JSON.stringify(pair));
    this.#underFaultsMs += underFaultsMs;
    this.#downMs += downMs;
    if (damagedFiles !== undefined)
      this.#damagedFiles = mergedDamagedFiles([...this.#damagedFiles, ...damagedFiles]).slice(
        0,
        DAMAGED_FILES_MAX,
      );
    for (const file of code) this.#addFile(file);
    for (const program of programs) this.programs.add(program);
  }

  #addFile({ firstRunNs, ...sites }: FileCoverage): void {
    if (!this.#files.has(sites.id))
      this.#files.set(sites.id, { sites, seeds: new Uint32Array(firstRunNs.length) });
    const { seeds } = this.#files.get(sites.id)!;
    for (const [site, atNs] of firstRunNs.entries()) if (atNs !== NEVER) seeds[site]!++;
  }

  get summary(): SoakCoverage {
    const names = [...this.#nemeses.keys()].sort();
    // A soak that samples the nemeses never tries to pair one that must be named.
    const isPaired = (name: string): boolean => this.#possible.length === 0 || this.#possible.includes(name);
    const pairs = pairsOf(names.filter(isPaired));
    const counted = [...this.#files.values()];
    const programs = this.programs.summary;
    const paths = [...new Set(counted.map(({ sites }) => sites.file))].sort();
    return {
      nemeses: names.map((name) => this.#nemeses.get(name)!),
      untried: this.#possible.filter((name) => !this.#nemeses.has(name)),
      pairs: pairs.filter((pair) => this.#pairs.has(JSON.stringify(pair))),
      missedPairs: pairs.filter((pair) => !this.#pairs.has(JSON.stringify(pair))),
      underFaultsMs: this.#underFaultsMs,
      downMs: this.#downMs,
      ...(this.#damagedFiles.length > 0 && { damagedFiles: this.#damagedFiles }),
      isMostlyDown: isMostlyDown({ downMs: this.#downMs, underFaultsMs: this.#underFaultsMs }),
      files: paths.map((file) => coveredFile(counted.filter(({ sites }) => sites.file === file))),
      ...(programs.length > 0 && { programs }),
    };
  }
}

/** Sites of different compilations are the same if they are of one kind and start at one position. */
function coveredFile(compilations: readonly Counted[]): CoveredFile {
  const merged = new Map<string, { kind: string; name: string; line: number; seeds: number }>();
  for (const { sites, seeds } of compilations) {
    const named = new Map(sites.named.map((each) => [each.site, each]));
    for (const [site, line] of sites.lines.entries()) {
      const { kind = 'statement', name = '' } = named.get(site) ?? {};
      const key = `${kind} ${line}:${sites.columns[site]}`;
      merged.set(key, { kind, name, line, seeds: Math.max(seeds[site]!, merged.get(key)?.seeds ?? 0) });
    }
  }
  const all = [...merged.values()].sort((a, b) => a.line - b.line);
  const lines = new Map<number, number>();
  for (const { line, seeds } of all) lines.set(line, Math.min(seeds, lines.get(line) ?? seeds));
  const ofKind = (wanted: string) => all.flatMap(({ kind, ...site }) => (kind === wanted ? site : []));
  return {
    file: compilations[0]!.sites.file,
    functions: ofKind('function'),
    catches: ofKind('catch'),
    lines: [...lines],
  };
}

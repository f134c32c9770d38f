/** Gives each simulated cell of a suite the search of a soak. */
import type { Catalog } from '../../catalog.ts';
import { Search } from '../search/search.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedOutcome } from '../seeds/seed-loop.ts';
import type { Cell, Unit } from './unit.ts';

interface CellSearch {
  readonly search: Search;
  /** For a cell with a fixed number of seeds, all that were chosen so far. */
  readonly specs: SeedSpec[] | null;
}

export class CellSearches {
  readonly #searches: ReadonlyMap<string, CellSearch>;

  static async of(cells: readonly Cell[], catalog: Catalog): Promise<CellSearches> {
    const searches = new Map<string, CellSearch>();
    for (const { id, work, seeds } of cells) {
      if (!('input' in work)) continue;
      // A target that cannot be loaded is reported by its seeds.
      const found = await catalog.target(work.input.target).catch(() => undefined);
      if (found === undefined) continue;
      const search = new Search(work.input, found.plugin, work.firstSeed, seeds ?? Infinity);
      searches.set(id, { search, specs: seeds === null ? null : [] });
    }
    return new CellSearches(searches);
  }

  private constructor(searches: ReadonlyMap<string, CellSearch>) {
    this.#searches = searches;
  }

  specOf({ cell, place, work, spec }: Unit): SeedSpec {
    if (spec !== undefined) return spec;
    if ('scenario' in work) return work;
    const own = this.#searches.get(cell);
    if (own === undefined) return { input: work.input, seed: work.firstSeed + place, open: 'sampled' };
    const { search, specs } = own;
    if (specs === null) return search.next(work.firstSeed + place);
    while (specs.length <= place) specs.push(search.next(work.firstSeed + specs.length));
    return specs[place]!;
  }

  /** All shards must agree on a fixed number of seeds, so those are chosen without regard to outcomes. */
  learns({ cell }: Unit): boolean {
    return this.#searches.get(cell)?.specs === null;
  }

  learn(unit: Unit, spec: SeedSpec, outcome: SeedOutcome): void {
    if (this.learns(unit)) this.#searches.get(unit.cell)!.search.learn(spec, outcome);
  }
}

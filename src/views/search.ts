/** What a guided soak has learned about a system, and which recipes it has tried. */
import type { NodeId } from '../core/node.ts';

export type Call = readonly [caller: NodeId, callee: NodeId];

export interface Topology {
  /** The calls to dependencies. */
  readonly calls: readonly Call[];
  /** Nodes that run the same program, and talk to each other as peers. */
  readonly replicas: readonly NodeId[];
  /** Nodes that are called by a node other than their peers. */
  readonly dependencies: readonly NodeId[];
  /** Nodes that write files, or at which the calls for a client's request end. */
  readonly stores: readonly NodeId[];
  /** Nodes that call a dependency, but that no chain of calls from a client reaches. */
  readonly workers: readonly NodeId[];
}

export interface MissedPurpose {
  readonly workload: string;
  /** The latest seed that missed, and what it left untested. */
  readonly seed: number;
  readonly gap: string;
}

export interface RecipeCoverage {
  readonly name: string;
  /** The finished seeds of the recipe. */
  readonly seeds: number;
  /** Those of them whose verdict is unknown, as when no fault took effect. */
  readonly unknownSeeds: number;
  /** The further seeds that it takes to try the recipe once. Some recipes run for each workload. */
  readonly missingSeeds: number;
  /** The workloads on which the recipe has had valid seeds, but none that did what the recipe is for. */
  readonly missedPurpose?: readonly MissedPurpose[];
  /** Set if the seeds of the recipe have no faults. */
  readonly isFaultFree?: true;
}

export interface InapplicableRecipe {
  readonly name: string;
  readonly reason: string;
}

export interface SearchSummary {
  /** Set if the user has named the recipes. */
  readonly named?: {
    readonly inapplicable: readonly InapplicableRecipe[];
    /** Set if `burst` is not among them: the finished bursts that ran only to observe the system. */
    readonly lightBursts?: number;
  };
  /** Set if the target is a server, and a seed has shown its traffic. */
  readonly topology?: Topology;
  /** The recipes that apply to the system and to the user's options. */
  readonly recipes: readonly RecipeCoverage[];
  /** The recipes that would apply too, with what a soak on this deployment lacks for each. */
  readonly omitted?: readonly { readonly name: string; readonly needs: readonly string[] }[];
}

export function untriedRecipes(search: SearchSummary | undefined): readonly RecipeCoverage[] {
  return search?.recipes.filter(({ missingSeeds }) => missingSeeds > 0) ?? [];
}

/** The recipes that have had seeds, but do not count as run, because those missed their purpose. */
export function missedRecipes(search: SearchSummary | undefined): readonly RecipeCoverage[] {
  return search?.recipes.filter(({ missedPurpose }) => missedPurpose !== undefined) ?? [];
}

export function untriedFaultRecipes(search: SearchSummary | undefined): string[] {
  return untriedRecipes(search).flatMap(({ name, isFaultFree }) => (isFaultFree ? [] : name));
}

/** The table of recipes in docs/reference/search.md. */
import type { Load, Recipe } from '../../src/engine/search/recipe.ts';
import { RECIPES } from '../../src/engine/search/recipes.ts';
import { withTable } from './marked-table.ts';

function rangeText(values: readonly number[]): string {
  return [...new Set([Math.min(...values), Math.max(...values)])].join('–');
}

function loadText(loads: readonly Load[]): string {
  if (loads.length === 0) return 'Varies';
  return `${rangeText(loads.map(({ rate }) => rate))}/s for ${rangeText(loads.map(({ timeLimitS }) => timeLimitS))} s`;
}

function row({ name, requires, summary, loads, finds, weight, envWeight, isPerWorkload }: Recipe): string[] {
  return [
    `\`${name}\`${isPerWorkload ? ' †' : ''}`,
    requires === 'rareCalls' ? 'rare file calls' : (requires ?? ''),
    summary,
    loadText(loads),
    finds,
    envWeight === undefined ? `${weight}` : `${weight} (${envWeight})`,
  ];
}

export function withRecipeTable(page: string): string {
  const header = ['Recipe', 'Needs', 'Faults and victims', 'Operations', 'Aimed at', 'Weight'];
  return withTable(page, header, RECIPES.map(row));
}

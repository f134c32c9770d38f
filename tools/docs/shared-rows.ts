/** Finds the rows that several sections of a generated page have in common, so that each is stated once. */

/** Its first cell is its name. */
export type Row = readonly string[];

export interface OwnRows {
  readonly rows: readonly Row[];
  /** The names of the other rows, by the section that states them. */
  readonly elsewhere: ReadonlyMap<string, readonly string[]>;
}

/**
 * A row belongs to the first section that has it. A later section repeats it only if the two share fewer than
 * `sharedMin` rows, which are not worth following a link for.
 */
export function splitShared(
  sections: readonly (readonly [name: string, rows: readonly Row[]])[],
  sharedMin: number,
): Map<string, OwnRows> {
  const owners = new Map<string, string>();
  const ownerOf = (row: Row) => owners.get(JSON.stringify(row));
  const result = new Map<string, OwnRows>();
  for (const [name, all] of sections) {
    const elsewhere = new Map<string, string[]>();
    for (const owner of new Set(all.flatMap((row) => ownerOf(row) ?? []))) {
      const names = all.filter((row) => ownerOf(row) === owner).map(([first]) => first!);
      if (names.length >= sharedMin) elsewhere.set(owner, names);
    }
    const rows = all.filter((row) => !elsewhere.has(ownerOf(row) ?? name));
    for (const row of rows) if (ownerOf(row) === undefined) owners.set(JSON.stringify(row), name);
    result.set(name, { rows, elsewhere });
  }
  return result;
}

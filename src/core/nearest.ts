/** Suggests what the user may have meant. */

/** Damerau-Levenshtein distance: insertions, deletions, substitutions and adjacent transpositions. */
export function editDistance(from: string, to: string): number {
  const rows: number[][] = [Array.from({ length: to.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    for (let j = 1; j <= to.length; j++) {
      const same = from[i - 1] === to[j - 1] ? 0 : 1;
      let best = Math.min(rows[i - 1]![j]! + 1, row[j - 1]! + 1, rows[i - 1]![j - 1]! + same);
      const swapped = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      if (swapped) best = Math.min(best, rows[i - 2]![j - 2]! + 1);
      row.push(best);
    }
    rows.push(row);
  }
  return rows[from.length]![to.length]!;
}

/** The known name closest to the input, or undefined if none is close. */
export function nearest(typed: string, known: readonly string[]): string | undefined {
  const ranked = known
    .map((name) => ({ name, distance: name.startsWith(typed) ? 0.5 : editDistance(typed, name) }))
    .filter(({ name, distance }) => distance <= Math.max(2, Math.floor(name.length / 3)))
    .sort((a, b) => a.distance - b.distance || (a.name < b.name ? -1 : 1));
  return ranked[0]?.name;
}

/** Like `nearest`, but not if half of the input would change: two edits turn `all` into `lab`. */
export function nearestPlausible(typed: string, known: readonly string[]): string | undefined {
  const editsMax = Math.max(1, (typed.length - 1) / 2);
  const plausible = known.filter((name) => name.startsWith(typed) || editDistance(typed, name) <= editsMax);
  return nearest(typed, plausible);
}

/** What other tools call the bundled plug-ins. No spelling distance connects these names. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  clock: ['skew', 'drift', 'time'],
  kill: ['crash', 'sigkill'],
  pause: ['freeze', 'sigstop', 'hang'],
  partition: ['split', 'netsplit', 'isolate'],
  packet: ['delay', 'latency', 'loss', 'netem'],
  restart: ['reboot', 'sigterm'],
  sim: ['simulator', 'simulation'],
};

/** Like `nearest`, but also finds a synonym, or a name that is one word of the input, as in `clock-skew`. */
function meant(typed: string, known: readonly string[]): string | undefined {
  const synonymOf = (word: string): string | undefined =>
    Object.keys(SYNONYMS).find((name) => known.includes(name) && SYNONYMS[name]!.includes(word));
  const words = typed.toLowerCase().split(/[-_ ]/);
  return (
    synonymOf(typed) ??
    nearestPlausible(typed, known) ??
    words.find((word) => known.includes(word)) ??
    words.map(synonymOf).find((name) => name !== undefined)
  );
}

/** The error message for an unknown name, with the closest match and the choices. */
export function unknownName(kind: string, typed: string, known: readonly string[]): string {
  const near = meant(typed, known);
  const hint = near === undefined ? '' : `; did you mean "${near}"?`;
  const choices = known.length === 0 ? 'there are none' : `there are: ${known.join(', ')}`;
  return `unknown ${kind} "${typed}"${hint || ';'} ${hint ? `(${choices})` : choices}`;
}

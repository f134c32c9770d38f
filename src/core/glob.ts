/** Translates globs with `*`, `**`, `?` and character classes into regular expressions. */

const WILDCARDS: Readonly<Record<string, string>> = {
  '**/': '(.*/)?',
  '**': '.*',
  '*': '[^/]*',
  '?': '[^/]',
};

/** Matches the paths that the glob names and those below them. The glob and the paths start with a slash. */
export function globPattern(glob: string): RegExp {
  const source = glob
    .replace(/\/$/, '')
    .replace(
      /\*\*\/?|\[[^\]]+\]|[^\w/]/g,
      (part) => WILDCARDS[part] ?? (part.length > 1 ? part : `\\${part}`),
    );
  return new RegExp(`^${source}(/|$)`);
}

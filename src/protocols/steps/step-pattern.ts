/**
 * A pattern is the name of a step in which `{name}` stands for one word, as in `GET /users/{name}`. Matching
 * needs no knowledge of the run, so a fault with a pattern also works in a replay with fewer operations.
 */
const ANY_WORD = '{name}';
/** Splitting keeps these, so the words have the even indexes. */
const SEPARATOR = /([ /(),;:"`])/;

/** Undefined unless the names differ in exactly one word, which is not their verb. */
export function patternOf(a: string, b: string): string | undefined {
  const [parts, others] = [a.split(SEPARATOR), b.split(SEPARATOR)];
  if (parts.length !== others.length) return undefined;
  const [index = 0, ...further] = parts.flatMap((part, i) => (part === others[i] ? [] : i));
  const isOneWord = index > 0 && index % 2 === 0 && further.length === 0;
  return isOneWord && parts[index] !== '' && others[index] !== ''
    ? parts.with(index, ANY_WORD).join('')
    : undefined;
}

/** False if `pattern` has no `{name}`. */
export function matchesPattern(pattern: string, name: string): boolean {
  if (!pattern.includes(ANY_WORD)) return false;
  const [parts, others] = [pattern.split(SEPARATOR), name.split(SEPARATOR)];
  const fits = (part: string, i: number): boolean =>
    part === ANY_WORD ? others[i] !== '' : part === others[i];
  return parts.length === others.length && parts.every(fits);
}

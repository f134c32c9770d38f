/** Caches the analysis of texts that programs send again and again, such as statements and scripts. */

/** A program that puts its values into its SQL sends ever new texts. */
const CHARACTERS_MAX = 1 << 19;

export function cachedByText<T>(analyze: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  let characters = 0;
  return (text) => {
    if (results.has(text)) return results.get(text)!;
    characters += text.length;
    if (characters > CHARACTERS_MAX) {
      results.clear();
      characters = text.length;
    }
    const result = analyze(text);
    results.set(text, result);
    return result;
  };
}

/** The last sentence of a conclusion says what the clients saw, which a reader needs first. */
export function symptomFirst(conclusion: readonly string[]): string[] {
  return [...conclusion.slice(-1), ...conclusion.slice(0, -1)];
}

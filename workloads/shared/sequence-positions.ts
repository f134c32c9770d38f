/** Where the `sequence` workload inserts its elements. A target's client derives the position in this way. */

export const POSITIONS = 8;

/** The index at which the element is inserted. In a shorter list it is appended. */
export function insertionIndexOf(element: number): number {
  return element % POSITIONS;
}

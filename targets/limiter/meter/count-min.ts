/**
 * A count-min sketch (Cormode and Muthukrishnan, 2005): approximate counts for millions of keys in fixed
 * memory. A key maps to one shared counter in each row, and its estimate is the minimum of them. The estimate
 * is never too low, and exceeds the true count by more than e / WIDTH of the total with probability at most
 * e^-DEPTH. Counters saturate.
 */
import { hash3, hashString } from '../../../src/index.ts';

export const WIDTH = 2048;
export const DEPTH = 5;

export class CountMin {
  protected readonly cells = this.newCells();

  /** 32-bit counters, 40 KB in total. */
  protected newCells(): Uint32Array | Uint16Array {
    return new Uint32Array(WIDTH * DEPTH);
  }

  add(key: string, amount: number): void {
    const column = columnsOf(key);
    for (let row = 0; row < DEPTH; row++) this.addTo(row * WIDTH + column(row), amount);
  }

  protected addTo(cell: number, amount: number): void {
    this.cells[cell] = Math.min(0xffff_ffff, this.cells[cell]! + amount);
  }

  estimate(key: string): number {
    const column = columnsOf(key);
    let min = Number.POSITIVE_INFINITY;
    for (let row = 0; row < DEPTH; row++) min = Math.min(min, this.cells[row * WIDTH + column(row)]!);
    return min;
  }

  save(): readonly number[] {
    return [...this.cells];
  }

  restore(cells: readonly number[]): void {
    this.cells.set(cells);
  }
}

/**
 * A key's column in each row, mixed from all 64 bits of two hashes. Double hashing (`first + row * second`)
 * would use only 21 of them, so among a thousand keys two would often collide in every row.
 */
function columnsOf(key: string): (row: number) => number {
  const first = hashString(key);
  const second = hashString(`\u0001${key}`);
  return (row) => hash3(row, first, second) & (WIDTH - 1);
}

/** The parts of a guest's memory that it shares with other processes or a file, and its replaced code. */
import type { Credentials } from '../../../sim/kernel/credentials.ts';
import type { RandomInstruction } from '../abi/random-instructions.ts';
import { FutexTable, type FutexWord } from './futexes.ts';

/** What shared mappings refer to. `onRelease` is called when nothing does any more. */
export class SharedMemory {
  readonly futexes = new FutexTable();
  readonly #onRelease: () => void;
  userCount = 0;

  constructor(onRelease: () => void = () => {}) {
    this.#onRelease = onRelease;
  }

  retain(): void {
    this.userCount++;
  }

  release(): void {
    if (--this.userCount === 0) this.#onRelease();
  }
}

/** Of System V shared memory. It counts as a user of its memory until it is removed. */
export interface Segment {
  key: number;
  isRemoved?: boolean;
  readonly creator: Credentials;
  readonly bytes: number;
  readonly fd: number;
  readonly memory: SharedMemory;
}

export interface Region {
  readonly start: number;
  readonly end: number;
  /** Of `start` in `memory`. */
  readonly offset: number;
  readonly memory: SharedMemory;
}

export class AddressSpace {
  /** The instructions that breakpoints replace, by the address that follows each. */
  readonly randomTraps = new Map<number, RandomInstruction>();
  readonly #futexes = new FutexTable();
  #regions: readonly Region[] = [];
  #processCount = 1;

  /** For a child of `fork`. */
  copy(): AddressSpace {
    const copy = new AddressSpace();
    for (const region of this.#regions) copy.add(region);
    for (const [address, instruction] of this.randomTraps) copy.randomTraps.set(address, instruction);
    return copy;
  }

  /** For a child of `vfork`. */
  share(): AddressSpace {
    this.#processCount++;
    return this;
  }

  leave(): void {
    if (--this.#processCount === 0) this.remove(0, Infinity);
  }

  add(region: Region): void {
    region.memory.retain();
    this.remove(region.start, region.end);
    this.#regions = [...this.#regions, region];
  }

  within(start: number, end: number): Region[] {
    return this.#regions.filter((region) => region.start < end && start < region.end);
  }

  remove(start: number, end: number): void {
    for (const after of this.randomTraps.keys())
      if (start < after && after <= end) this.randomTraps.delete(after);
    const hit = this.within(start, end);
    if (hit.length === 0) return;
    const rests = hit
      .flatMap((each) => [
        { ...each, end: start },
        { ...each, start: end, offset: each.offset + end - each.start },
      ])
      .filter((rest) => rest.start < rest.end);
    this.#regions = [...this.#regions.filter((region) => !hit.includes(region)), ...rests];
    for (const { memory } of rests) memory.retain();
    for (const { memory } of hit) memory.release();
  }

  futexAt(address: number, isPrivate: boolean): FutexWord {
    const [region] = isPrivate ? [] : this.within(address, address + 1);
    if (region === undefined) return { table: this.#futexes, key: address };
    return { table: region.memory.futexes, key: region.offset + address - region.start };
  }
}

/**
 * A volume is the set of files on the node's disk that share its name prefix. It lives as long as its claim.
 */
import type { Disk } from '../../../src/index.ts';

const VOLUME = /^volume-[0-9a-f-]{36}-/;

/** The volume's file name prefix. */
export function volumeOf(claimUid: string): string {
  return `volume-${claimUid}-`;
}

export class Volumes {
  readonly #disk: Disk;
  #retained: readonly string[] = [];
  #isClearing = false;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** Deletes all volumes except these. */
  keep(volumes: readonly string[]): void {
    const isSame =
      volumes.length === this.#retained.length && volumes.every((each) => this.#retained.includes(each));
    this.#retained = volumes;
    if (isSame || this.#isClearing) return;
    this.#isClearing = true;
    this.#disk.list((_, files) => {
      this.#isClearing = false;
      const isOld = (file: string) =>
        VOLUME.test(file) && !this.#retained.some((each) => file.startsWith(each));
      for (const file of files.filter(isOld)) this.#disk.remove(file);
    });
  }
}

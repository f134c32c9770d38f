/** Finds an exported function in a shared library. */

import { readLong } from './words.ts';

const HEADER = { sectionsAt: 40, sectionCount: 60 } as const;
const SECTION = { type: 4, address: 16, offset: 24, size: 32, link: 40, bytes: 64 } as const;
const SYMBOL = { name: 0, section: 6, address: 8, size: 16, bytes: 24 } as const;
const SHT_DYNSYM = 11;

export interface FileRange {
  readonly offset: number;
  readonly length: number;
}

/** Where its code is in the file. */
export function findFunction(library: Buffer, name: string): FileRange | undefined {
  const sections = Array.from({ length: library.readUInt16LE(HEADER.sectionCount) }, (_, i) =>
    library.subarray(readLong(library, HEADER.sectionsAt) + SECTION.bytes * i),
  );
  const contentOf = (section: Buffer): Buffer =>
    library.subarray(readLong(section, SECTION.offset)).subarray(0, readLong(section, SECTION.size));
  const table = sections.find((each) => each.readUInt32LE(SECTION.type) === SHT_DYNSYM);
  if (table === undefined) return undefined;
  const symbols = contentOf(table);
  const nameAt = contentOf(sections[table.readUInt32LE(SECTION.link)]!).indexOf(`${name}\0`);
  for (let at = 0; at < symbols.length; at += SYMBOL.bytes) {
    if (symbols.readUInt32LE(at + SYMBOL.name) !== nameAt) continue;
    const section = sections[symbols.readUInt16LE(at + SYMBOL.section)]!;
    const inSection = readLong(symbols, at + SYMBOL.address) - readLong(section, SECTION.address);
    return {
      offset: readLong(section, SECTION.offset) + inSection,
      length: readLong(symbols, at + SYMBOL.size),
    };
  }
  return undefined;
}

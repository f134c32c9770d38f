/** Reads the sections and symbols of an ELF file. A damaged file makes it throw. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { readLong } from './words.ts';

const HEADER = { entry: 24, sectionsAt: 40, sectionCount: 60, namesSection: 62, bytes: 64 } as const;
const SECTION = { name: 0, flags: 8, address: 16, offset: 24, size: 32, link: 40, bytes: 64 } as const;
const SYMBOL = { name: 0, info: 4, section: 6, address: 8, size: 16, bytes: 24 } as const;
const STT_FUNC = 2;
const SHF_EXECINSTR = 4;

export interface FileRange {
  readonly offset: number;
  readonly length: number;
}

export interface Section extends FileRange {
  readonly address: number;
  readonly link: number;
  readonly isCode: boolean;
}

export interface FunctionSymbol {
  readonly name: string;
  readonly address: number;
  readonly length: number;
}

export class ElfFile {
  /** The address of the first instruction, before relocation. */
  readonly entry: number;
  readonly #fd: number;
  readonly #size: number;
  readonly #sections: readonly Section[];
  readonly #names: readonly string[];

  /** Only the parts that `use` needs are read, because debug information can be very large. */
  static read<T>(file: string, use: (elf: ElfFile) => T): T {
    const fd = openSync(file, 'r');
    try {
      return use(new ElfFile(fd));
    } finally {
      closeSync(fd);
    }
  }

  private constructor(fd: number) {
    this.#fd = fd;
    this.#size = fstatSync(fd).size;
    const header = this.content({ offset: 0, length: HEADER.bytes });
    const count = header.readUInt16LE(HEADER.sectionCount);
    const table = this.content({
      offset: readLong(header, HEADER.sectionsAt),
      length: count * SECTION.bytes,
    });
    const entries = Array.from({ length: count }, (_, i) => table.subarray(i * SECTION.bytes));
    this.entry = readLong(header, HEADER.entry);
    this.#sections = entries.map((each) => ({
      address: readLong(each, SECTION.address),
      offset: readLong(each, SECTION.offset),
      length: readLong(each, SECTION.size),
      link: each.readUInt32LE(SECTION.link),
      isCode: (each.readUInt32LE(SECTION.flags) & SHF_EXECINSTR) !== 0,
    }));
    const names = this.content(this.#sections[header.readUInt16LE(HEADER.namesSection)]);
    this.#names = entries.map((each) => textAt(names, each.readUInt32LE(SECTION.name)));
  }

  section(name: string): Section | undefined {
    return this.#sections[this.#names.indexOf(name)];
  }

  get codeSections(): Section[] {
    return this.#sections.filter(({ isCode }) => isCode);
  }

  /** A missing section is empty. The result is a part of `buffer`, if there is one. */
  content({ offset, length }: FileRange = { offset: 0, length: 0 }, buffer?: Buffer): Buffer {
    if (!(offset >= 0 && length >= 0 && offset + length <= this.#size))
      throw new RangeError('a part of the ELF file lies outside it');
    const bytes = buffer?.subarray(0, length) ?? Buffer.alloc(length);
    readSync(this.#fd, bytes, 0, length, offset);
    return bytes;
  }

  /** The functions that the file defines. */
  functions(tableName: '.symtab' | '.dynsym'): FunctionSymbol[] {
    const table = this.section(tableName);
    if (table === undefined) return [];
    const [symbols, names] = [this.content(table), this.content(this.#sections[table.link])];
    const found: FunctionSymbol[] = [];
    for (let at = 0; at + SYMBOL.bytes <= symbols.length; at += SYMBOL.bytes) {
      const isFunction = (symbols[at + SYMBOL.info]! & 0xf) === STT_FUNC;
      if (!isFunction || symbols.readUInt16LE(at + SYMBOL.section) === 0) continue;
      found.push({
        name: textAt(names, symbols.readUInt32LE(at + SYMBOL.name)),
        address: readLong(symbols, at + SYMBOL.address),
        length: readLong(symbols, at + SYMBOL.size),
      });
    }
    return found;
  }
}

/** The string that starts at `at` and ends before a zero. */
export function textAt(bytes: Buffer, at: number): string {
  const end = at < 0 ? -1 : bytes.indexOf(0, at);
  if (end === -1) throw new RangeError('a name in the ELF file lies outside its table');
  return bytes.toString('utf8', at, end);
}

/** Where the code of an exported function is in a shared library. */
export function findFunction(library: string, name: string): FileRange | undefined {
  return ElfFile.read(library, (elf) => {
    const [symbol, text] = [
      elf.functions('.dynsym').find((each) => each.name === name),
      elf.section('.text'),
    ];
    return symbol && text && { offset: text.offset + symbol.address - text.address, length: symbol.length };
  });
}

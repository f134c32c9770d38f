/** What a program or a library says about its instructions: their functions and their callers. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { ElfFile, type FunctionSymbol, type Section } from '../abi/elf.ts';
import { type AddressRange, type UnwoundFunction, unwoundFunctions } from '../abi/unwind-table.ts';
import { goSymbols } from '../coverage/go-functions.ts';
import { cName, isRustProgram, type Namer, rustNamer } from '../coverage/symbol-names.ts';
import { type FrameRule, frameRule } from './frame-rule.ts';

/** Go has no `.eh_frame`, but its functions save `rbp`. */
const BY_FRAME_POINTER: FrameRule = { base: 'rbp', offset: 16, rbpAt: -16 };
/** The packages outside Go's standard library start with a domain. */
const GO_OWN = /^(main\.|(?!golang\.org\/x\/)[\w-]+\.[\w.-]+\/)/;
/** The wrappers of system calls in glibc and in musl. */
const C_LIBRARY = /^(libc|libpthread|ld-musl)[-.]/;

/** One instruction of a stack. */
export interface Frame {
  /** The position in its file, which does not depend on where the file is mapped. */
  readonly offset: number;
  readonly name: string;
  /** `scheduler` is Go's runtime, whose own calls stop all goroutines. */
  readonly owner: 'program' | 'library' | 'scheduler';
  /** Undefined if the caller cannot be found. */
  readonly rule: FrameRule | undefined;
}

interface Tables {
  readonly sections: readonly Section[];
  readonly unwinding: Buffer;
  /** Each of these lists is sorted by address. */
  readonly unwound: readonly UnwoundFunction[];
  readonly symbols: readonly FunctionSymbol[];
  readonly ofGo: readonly FunctionSymbol[];
  readonly nameOf: Namer;
}

/** By the identity of a file, since a program may be rebuilt while this process lives. */
const FILES = new Map<string, CodeFile>();

export class CodeFile {
  readonly #name: string;
  readonly #tables: Tables | undefined;
  readonly #frames = new Map<number, Frame>();

  /** Undefined if the file is gone, as the copy of a program on a simulated disk is. */
  static at(file: string): CodeFile | undefined {
    const stat = statSync(file, { throwIfNoEntry: false });
    if (stat === undefined) return undefined;
    const key = `${file} ${stat.ino} ${stat.size} ${stat.ctimeMs}`;
    if (!FILES.has(key)) FILES.set(key, new CodeFile(file));
    return FILES.get(key)!;
  }

  private constructor(file: string) {
    this.#name = path.basename(file);
    this.#tables = unlessDamaged(() => ElfFile.read(file, tablesOf));
  }

  frameAt(offset: number): Frame {
    if (!this.#frames.has(offset)) this.#frames.set(offset, this.#newFrame(offset));
    return this.#frames.get(offset)!;
  }

  #newFrame(offset: number): Frame {
    const tables = this.#tables;
    const owner = C_LIBRARY.test(this.#name) ? 'library' : 'program';
    const unnamed = {
      offset,
      name: `${this.#name}+0x${offset.toString(16)}`,
      owner,
      rule: undefined,
    } as const;
    const section = tables?.sections.find(
      (each) => offset >= each.offset && offset < each.offset + each.length,
    );
    if (tables === undefined || section === undefined) return unnamed;
    const address = section.address + offset - section.offset;
    const { name } = containing(tables.ofGo, address) ?? {};
    if (name !== undefined) {
      const ofGo = name.startsWith('runtime.') ? 'scheduler' : GO_OWN.test(name) ? 'program' : 'library';
      return { offset, name, owner: ofGo, rule: BY_FRAME_POINTER };
    }
    const [unwound, symbol] = [containing(tables.unwound, address), containing(tables.symbols, address)];
    const rule =
      unwound && unlessDamaged(() => frameRule(tables.unwinding, unwound.record, address - unwound.address));
    return { ...unnamed, ...(symbol && { name: tables.nameOf(symbol.name) ?? symbol.name }), rule };
  }
}

function tablesOf(elf: ElfFile): Tables {
  const sorted = <T extends AddressRange>(ranges: Iterable<T>): T[] =>
    [...ranges].filter(({ length }) => length > 0).sort((a, b) => a.address - b.address);
  const symbols = sorted(elf.functions(elf.section('.symtab') === undefined ? '.dynsym' : '.symtab'));
  return {
    sections: elf.codeSections,
    unwinding: elf.content(elf.section('.eh_frame')),
    unwound: sorted(unwoundFunctions(elf)),
    symbols,
    ofGo: goSymbols(elf),
    nameOf: isRustProgram(symbols.map(({ name }) => name)) ? rustNamer('') : cName,
  };
}

function containing<T extends AddressRange>(sorted: readonly T[], address: number): T | undefined {
  const range = sorted.findLast((each) => each.address <= address);
  return range !== undefined && address < range.address + range.length ? range : undefined;
}

/** The kernel does not read these tables, so a program may run although they are damaged. */
function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

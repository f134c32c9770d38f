/** Finds where the functions of a program start. */
import { statSync } from 'node:fs';
import type { NativeFunction, NativeProgram } from '../../../core/function-watch.ts';
import { ElfFile, type FunctionSymbol } from '../abi/elf.ts';
import { type FunctionEntry, goFunctions } from './go-functions.ts';
import { cName, isRustProgram, rustNamer } from './symbol-names.ts';

/** The version and encodings that every linker gives `.eh_frame_hdr` on x86-64. */
const UNWIND_FORMAT = 0x3b03_1b01;
const UNWIND = { count: 8, entries: 12, entryBytes: 8 } as const;
/** The rarely used part of a function, which is reached only after its start. */
const COLD_PART = /\.cold(\.\d+)?$/;

export interface FunctionTable {
  readonly program: Omit<NativeProgram, 'name'>;
  /** For each function, the distance of each of its copies from the program's entry point. */
  readonly offsets: readonly (readonly number[])[];
}

/** By path. */
const TABLES = new Map<string, FunctionTable>();

/** The table of a damaged file is empty. */
export function functionTable(file: string): FunctionTable {
  const { size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
  const id = `${file} ${size} ${mtimeMs}`;
  if (TABLES.get(file)?.program.id !== id) TABLES.set(file, tableOf(file, id));
  return TABLES.get(file)!;
}

/** The copies of a generic or specialized function have one name, and count as one function. */
function tableOf(file: string, id: string): FunctionTable {
  const byName = new Map<string | number, { readonly first: NativeFunction; readonly offsets: number[] }>();
  for (const { address, ...first } of readEntries(file)) {
    const key = first.name ?? address;
    if (!byName.has(key)) byName.set(key, { first, offsets: [] });
    byName.get(key)!.offsets.push(address);
  }
  const all = [...byName.values()];
  const program = { file, id, functions: all.map(({ first }) => first) };
  return { program, offsets: all.map(({ offsets }) => offsets) };
}

/** The addresses count from the entry point. */
function readEntries(file: string): FunctionEntry[] {
  try {
    return ElfFile.read(file, (elf) => {
      const text = elf.section('.text');
      if (text === undefined) return [];
      return (goFunctions(elf, text) ?? namedFunctions(elf) ?? strippedFunctions(elf))
        .filter(({ address }) => address >= text.address && address < text.address + text.length)
        .map((each) => ({ ...each, address: each.address - elf.entry }))
        .sort((a, b) => a.address - b.address);
    });
  } catch {
    // The kernel does not read these tables, so the program may run all the same.
    return [];
  }
}

function namedFunctions(elf: ElfFile): FunctionEntry[] | undefined {
  if (elf.section('.symtab') === undefined) return undefined;
  // The stubs of the C runtime have no size.
  const symbols = elf.functions('.symtab').filter(({ name, length }) => length > 0 && !COLD_PART.test(name));
  return ownFunctions(elf, symbols);
}

function ownFunctions(elf: ElfFile, symbols: readonly FunctionSymbol[]): FunctionEntry[] {
  const strings = (): string =>
    ['.rodata', '.debug_line'].map((name) => elf.content(elf.section(name)).toString('latin1')).join('\0');
  const nameOf = isRustProgram(symbols.map(({ name }) => name)) ? rustNamer(strings()) : cName;
  return symbols.flatMap(({ name: symbol, address }) => {
    const name = nameOf(symbol);
    return name === undefined ? [] : { name, address };
  });
}

/** The table for unwinding survives stripping, and so do the names of exported functions. */
function strippedFunctions(elf: ElfFile): FunctionEntry[] {
  const exported = elf.functions('.dynsym');
  const entries = ownFunctions(elf, exported);
  const section = elf.section('.eh_frame_hdr');
  const table = elf.content(section);
  if (section === undefined || table.readUInt32LE() !== UNWIND_FORMAT) return entries;
  const named = new Set(exported.map(({ address }) => address));
  for (let i = 0; i < table.readUInt32LE(UNWIND.count); i++) {
    const address = section.address + table.readInt32LE(UNWIND.entries + i * UNWIND.entryBytes);
    if (!named.has(address)) entries.push({ name: null, address });
  }
  return entries;
}

/** Reads the bounds of functions from `.eh_frame`. Stripping keeps it, and static programs lack its index. */
import { type ElfFile, textAt } from './elf.ts';

/** `DW_EH_PE_pcrel | DW_EH_PE_sdata4`, which compilers use unless a program exceeds 2 GiB. */
const RELATIVE = 0x1b;
/** By the low three bits of an encoding. */
const POINTER_BYTES: Readonly<Record<number, number>> = { 0: 8, 2: 2, 3: 4, 4: 8 };
/** Offsets in a record, which is a CIE if its `parent` is 0 and an FDE otherwise. */
const RECORD = { parent: 4, start: 8, length: 12, augmentation: 9 } as const;

export interface AddressRange {
  readonly address: number;
  readonly length: number;
}

export interface UnwoundFunction extends AddressRange {
  /** The offset of its FDE in the section. */
  readonly record: number;
}

export function* unwoundFunctions(elf: ElfFile): Generator<UnwoundFunction> {
  const section = elf.section('.eh_frame');
  if (section === undefined) return;
  const table = elf.content(section);
  const relativeParents = new Set<number>();
  for (let at = 0; at + RECORD.start <= table.length; at += 4 + table.readUInt32LE(at)) {
    if (table.readUInt32LE(at) === 0) continue;
    const parent = table.readUInt32LE(at + RECORD.parent);
    if (parent === 0 && addressEncoding(table, at) === RELATIVE) relativeParents.add(at);
    if (parent === 0 || !relativeParents.has(at + RECORD.parent - parent)) continue;
    const address = section.address + at + RECORD.start + table.readInt32LE(at + RECORD.start);
    yield { address, length: table.readUInt32LE(at + RECORD.length), record: at };
  }
}

/** How the functions of the CIE at `start` store their addresses. */
function addressEncoding(table: Buffer, start: number): number | undefined {
  const augmentation = textAt(table, start + RECORD.augmentation);
  if (!/^zP?L?R/.test(augmentation)) return undefined;
  let at = start + RECORD.augmentation + augmentation.length + 1;
  // Two alignments, the register of the return address, and the length of what follows, in LEB128.
  for (let numbers = 0; numbers < 4; at++) if (table.readUInt8(at) < 0x80) numbers++;
  if (augmentation.includes('P')) at += 1 + (POINTER_BYTES[table.readUInt8(at) & 7] ?? Infinity);
  return table[augmentation.includes('L') ? at + 1 : at];
}

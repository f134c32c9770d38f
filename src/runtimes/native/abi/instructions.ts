/**
 * Finds the length of x86-64 instructions, and where they jump. Each table has one character per opcode:
 *
 *     .  nothing follows       m  ModRM                 b  1 byte       B  ModRM and 1 byte
 *     w  2 bytes               e  3 bytes               d  4 bytes      a  an address
 *     z  2 or 4 bytes          Z  ModRM and `z`         v  2, 4 or 8 bytes
 *     t  ModRM, and `b` or `z` if it is `TEST`          p  a prefix     -  invalid, or an escape
 */
const ONE_BYTE = [
  'mmmmbz--mmmmbz-- mmmmbz--mmmmbz-- mmmmbzp-mmmmbzp- mmmmbzp-mmmmbzp-',
  'pppppppppppppppp ................ ---mppppzZbB.... bbbbbbbbbbbbbbbb',
  'BZ-Bmmmmmmmmmmmm ..........-..... aaaa....bz...... bbbbbbbbvvvvvvvv',
  'BBw.--BZe.w..b-. mmmm---.mmmmmmmm bbbbbbbbdd-b.... p.pp..tt......mm',
]
  .join('')
  .replaceAll(' ', '');
/** After `0F`. */
const TWO_BYTES = [
  'mmmm-.....-.-m.B mmmmmmmmmmmmmmmm mmmm----mmmmmmmm ......-.--------',
  'mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm BBBBmmm.mm--mmmm',
  'dddddddddddddddd mmmmmmmmmmmmmmmm ...mBmmm...mBmmm mmmmmmmmmmBmmmmm',
  'mmBmBBBm........ mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm',
]
  .join('')
  .replaceAll(' ', '');
/** By the number that VEX, EVEX and XOP give a table. Table 1 is `TWO_BYTES`. */
const UNIFORM_TABLES: Readonly<Record<number, string>> = { 2: 'm', 3: 'B', 5: 'm', 6: 'm', 8: 'B', 9: 'm' };
const FIXED_BYTES: Readonly<Record<string, number>> = { '.': 0, m: 0, b: 1, B: 1, w: 2, e: 3, d: 4 };
const PREFIX = { operandSize: 0x66, addressSize: 0x67 } as const;
const REX_W = 8;
const LENGTH_MAX = 15;

export interface Instruction {
  readonly end: number;
  /** Where a direct jump leads. */
  readonly target: number | undefined;
  /** `next` if the following instruction can run after it, and `computed` for an indirect jump. */
  readonly flow: 'next' | 'stop' | 'computed';
}

interface Opcode {
  /** 0 for `ONE_BYTE`. */
  readonly table: number;
  /** The position of its last byte. */
  readonly at: number;
}

function opcodeAt(code: Buffer, at: number): Opcode {
  const [first, second = 0] = [code[at], code[at + 1]];
  if (first === 0x0f && second === 0x38) return { table: 2, at: at + 2 };
  if (first === 0x0f && second === 0x3a) return { table: 3, at: at + 2 };
  if (first === 0x0f) return { table: 1, at: at + 1 };
  if (first === 0xc5) return { table: 1, at: at + 2 };
  if (first === 0xc4 || (first === 0x8f && (second & 0x1f) >= 8)) return { table: second & 0x1f, at: at + 3 };
  return first === 0x62 ? { table: second & 7, at: at + 4 } : { table: 0, at };
}

/** Of the ModRM byte at `at`, with its SIB byte and displacement. */
function operandBytes(code: Buffer, at: number): number {
  const [mode, memory] = [code[at]! >> 6, code[at]! & 7];
  if (mode === 3) return 1;
  const base = memory === 4 ? code[at + 1]! & 7 : memory;
  return (memory === 4 ? 2 : 1) + (mode === 1 ? 1 : mode === 2 || base === 5 ? 4 : 0);
}

/** Undefined if the bytes are no instruction that is known here, or if it does not end within `code`. */
export function decode(code: Buffer, start: number): Instruction | undefined {
  let next = start;
  while (next - start < LENGTH_MAX && ONE_BYTE[code[next]!] === 'p') next++;
  const prefixes = code.subarray(start, next);
  const { table, at } = opcodeAt(code, next);
  const opcode = code[at]!;
  const form = [ONE_BYTE, TWO_BYTES][table]?.[opcode] ?? UNIFORM_TABLES[table] ?? '-';
  const extension = (code[at + 1]! >> 3) & 7;
  const isWide = ((prefixes.at(-1) ?? 0) & 0xf8) === 0x40 + REX_W;
  const z = !isWide && prefixes.includes(PREFIX.operandSize) ? 2 : 4;
  const variableBytes: Readonly<Record<string, number>> = {
    z,
    Z: z,
    v: isWide ? 8 : z,
    a: prefixes.includes(PREFIX.addressSize) ? 4 : 8,
    t: extension > 1 ? 0 : opcode === 0xf6 ? 1 : z,
  };
  const immediateBytes = FIXED_BYTES[form] ?? variableBytes[form];
  if (immediateBytes === undefined) return undefined;
  const end = at + 1 + ('mBZt'.includes(form) ? operandBytes(code, at + 1) : 0) + immediateBytes;
  if (end > code.length) return undefined;
  const key = (table << 8) | opcode;
  const target = isJump(key) ? end + code.readIntLE(end - immediateBytes, immediateBytes) : undefined;
  return {
    end,
    target,
    flow: key === 0xff && extension === 4 ? 'computed' : STOPS.has(key) ? 'stop' : 'next',
  };
}

/** `RET`, `JMP`, `HLT` and `UD2`, each with the number of its table in the second byte. */
const STOPS: ReadonlySet<number> = new Set([0xc2, 0xc3, 0xe9, 0xeb, 0xf4, 0x10b]);

/** `Jcc` in both lengths, `LOOP` and `JMP`. */
function isJump(key: number): boolean {
  return key >> 4 === 0x7 || key >> 4 === 0x18 || key >> 2 === 0xe0 >> 2 || key === 0xe9 || key === 0xeb;
}

/**
 * The instructions of a function that its start leads to, by position. It is empty unless all of `code`
 * decodes, because a table of data in a function would hide where the instructions after it start.
 */
export function reachableInstructions(code: Buffer): Map<number, Instruction> {
  const all = new Map<number, Instruction>();
  for (let at = 0; at < code.length; at = all.get(at)!.end) {
    const instruction = decode(code, at);
    if (instruction === undefined) return new Map();
    all.set(at, instruction);
  }
  const reached = new Map<number, Instruction>();
  const pending = [0];
  for (const at of pending) {
    const instruction = all.get(at);
    if (instruction === undefined || reached.has(at)) continue;
    // A `switch` can lead anywhere in its function, and compilers keep its table in another section.
    if (instruction.flow === 'computed') return all;
    reached.set(at, instruction);
    if (instruction.flow === 'next') pending.push(instruction.end);
    if (instruction.target !== undefined) pending.push(instruction.target);
  }
  return reached;
}

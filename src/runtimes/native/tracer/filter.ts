/** The seccomp filter of a guest. Only calls that affect nothing but its own memory run without a stop. */
import { errnoNumber } from '../../../sim/kernel/errno.ts';
import { MAP, PROT } from '../abi/constants.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import { ints } from '../abi/words.ts';
import { AFTER_INJECTED_CALL } from './shared-area.ts';

const BPF = { LOAD: 0x20, AND: 0x54, JUMP_IF_EQUAL: 0x15, RETURN: 0x06 } as const;
/** Offsets in `struct seccomp_data`, of low halves. */
const FIELD = { number: 0, architecture: 4, address: 8, third: 32, fourth: 40 } as const;
const ACTION = { ALLOW: 0x7fff_0000, TRACE: 0x7ff0_0000, ERRNO: 0x5_0000, KILL: 0x8000_0000 } as const;
const X86_64 = 0xc000_003e;
/** Its effect depends on the memory pressure of the host. Callers fall back to `MADV_DONTNEED`. */
const MADV_FREE = 8;
const UNTRACED = ['rt_sigprocmask', 'rt_sigreturn', 'sigaltstack', 'brk', 'arch_prctl'] as const;

type Code = readonly Buffer[];

const instruction = (code: number, value: number, skipOtherwise = 0): Code => [
  ints(code | (skipOtherwise << 24), value),
];
const load = (field: number): Code => instruction(BPF.LOAD, field);
const answer = (action: number): Code => instruction(BPF.RETURN, action);

/** `body` must return. */
function ifEqual(value: number, ...body: readonly Code[]): Code {
  return [...instruction(BPF.JUMP_IF_EQUAL, value, body.flat().length), ...body.flat()];
}

function allowIf(field: number, mask: number, value: number): Code {
  const allowed = ifEqual(value, answer(ACTION.ALLOW));
  return [...load(field), ...instruction(BPF.AND, mask), ...allowed, ...answer(ACTION.TRACE)];
}

export function filterProgram(): { readonly length: number; readonly code: Buffer } {
  const isInjected = ifEqual(Math.floor(AFTER_INJECTED_CALL / 2 ** 32), answer(ACTION.ALLOW));
  const privateMemory = MAP.PRIVATE | MAP.ANONYMOUS;
  const refusal = answer(ACTION.ERRNO | errnoNumber('EINVAL'));
  const rules = [
    load(FIELD.address),
    ifEqual(AFTER_INJECTED_CALL | 0, load(FIELD.address + 4), isInjected),
    load(FIELD.number),
    ...UNTRACED.map((name) => ifEqual(numberOfCall(name), answer(ACTION.ALLOW))),
    ifEqual(numberOfCall('madvise'), load(FIELD.third), ifEqual(MADV_FREE, refusal), answer(ACTION.ALLOW)),
    ifEqual(numberOfCall('mprotect'), allowIf(FIELD.third, PROT.WRITE, 0)),
    ifEqual(
      numberOfCall('mmap'),
      allowIf(FIELD.fourth, privateMemory | MAP.SHARED | MAP.HUGETLB, privateMemory),
    ),
    answer(ACTION.TRACE),
  ];
  const code = [load(FIELD.architecture), ifEqual(X86_64, ...rules), answer(ACTION.KILL)].flat();
  return { length: code.length, code: Buffer.concat(code) };
}

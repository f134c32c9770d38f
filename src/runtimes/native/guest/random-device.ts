/**
 * C++'s `std::random_device` chooses `RDSEED`, `RDRAND` or a system call by the host's CPU. Wherever a guest
 * maps libstdc++, the function that returns a value is replaced, so that each host gets the same values.
 */
import { statSync } from 'node:fs';
import { type FileRange, findFunction } from '../abi/elf.ts';
import { hostRefuses } from '../tracer/host.ts';
import { PTRACE, type Tracee } from '../tracer/tracee.ts';

const LIBRARY = /\/libstdc\+\+\.so[\d.]*$/;
/** `std::random_device::_M_getval()`. */
const FUNCTION = '_ZNSt13random_device9_M_getvalEv';
/** Returns four bytes from `getrandom`. It is a whole number of words. */
const REPLACEMENT = Buffer.from(
  [
    /* endbr64 */ 'f30f1efa',
    /* push rax */ '50',
    /* mov rdi, rsp */ '4889e7',
    /* mov esi, 4 */ 'be04000000',
    /* xor edx, edx */ '31d2',
    /* mov eax, 318 */ 'b83e010000',
    /* syscall */ '0f05',
    /* pop rax */ '58',
    /* ret */ 'c3',
  ].join(''),
  'hex',
);
/** By path and time of modification. */
const FOUND = new Map<string, FileRange | undefined>();

/** `mapped` is the part of a real file that is now private code at `address`. The guest calls it `name`. */
export function seedRandomDevice(
  tracee: Tracee,
  name: string,
  file: string,
  mapped: FileRange,
  address: number,
): void {
  if (!LIBRARY.test(name)) return;
  const key = `${statSync(file).mtimeMs} ${file}`;
  if (!FOUND.has(key)) FOUND.set(key, findFunction(file, FUNCTION));
  const code = FOUND.get(key);
  if (code === undefined || code.length < REPLACEMENT.length) return;
  const start = code.offset - mapped.offset;
  if (start < 0 || start + REPLACEMENT.length > mapped.length) return;
  for (let at = 0; at < REPLACEMENT.length; at += 8) {
    const result = tracee.request(PTRACE.POKETEXT, address + start + at, REPLACEMENT.readBigInt64LE(at));
    if (result < 0) throw hostRefuses('ptrace', result);
  }
}

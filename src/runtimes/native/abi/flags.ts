/** Programs learn what a kernel supports from the flags that it rejects. */
import { fail } from '../../../sim/kernel/errno.ts';

export function checkFlags(flags: number, known: number): number {
  return (flags & ~known) === 0 ? flags | 0 : fail('EINVAL');
}

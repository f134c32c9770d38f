/** The runtime for any Linux program. */
import type { ProgramRuntime } from '../program-runtime.ts';
import { mentionsNode, programFile } from './program-file.ts';
import { whyNoAddon } from './tracer/addon.ts';

export const NATIVE_RUNTIME: ProgramRuntime = {
  accepts: (words, context) =>
    programFile(words[0] ?? '', context) !== undefined && !mentionsNode(words, context),
  whyNot([program = ''], context) {
    const isMissing = !program.includes('/') && programFile(program, context) === undefined;
    const reason = isMissing ? 'it is not installed' : whyNoAddon();
    return reason === undefined ? undefined : { reason: `its command is "${program}", but ${reason}` };
  },
  async load() {
    const { NativeRuntime } = await import('./runtime.ts');
    return (kernel) => new NativeRuntime(kernel);
  },
};

/** The runtime for any Linux program. */
import type { ProgramRuntime } from '../program-runtime.ts';
import { mentionsNode, programFile } from './program-file.ts';
import { tracerObstacle } from './tracer/addon.ts';

export const NATIVE_RUNTIME: ProgramRuntime = {
  accepts: (words, context) =>
    programFile(words[0] ?? '', context) !== undefined && !mentionsNode(words, context),
  whyNot([program = ''], context) {
    const isMissing = !program.includes('/') && programFile(program, context) === undefined;
    const obstacle = isMissing ? { toInstall: program, reason: 'it is not installed' } : tracerObstacle();
    return obstacle && { ...obstacle, reason: `its command is "${program}", but ${obstacle.reason}` };
  },
  async load() {
    const { NativeRuntime } = await import('./runtime.ts');
    return (kernel) => new NativeRuntime(kernel);
  },
};

/** The target `maelstrom:PROGRAM [ARGUMENT…]`: a node that speaks Maelstrom's protocol. */
import { quoted, wordsOf } from './escaping/shell-word.ts';

const PREFIX = 'maelstrom:';

export interface MaelstromCommand {
  readonly program: string;
  readonly args: readonly string[];
}

/** Undefined for any other kind of target. */
export function maelstromCommandOf(target: string): MaelstromCommand | undefined {
  if (!target.startsWith(PREFIX)) return undefined;
  const [program = '', ...args] = wordsOf(target.slice(PREFIX.length));
  return { program, args };
}

export function maelstromTargetName({ program, args }: MaelstromCommand): string {
  return PREFIX + [program, ...args].map(quoted).join(' ');
}

/** Whether it is JavaScript or TypeScript, which the simulator can run. */
export function isNodeProgram({ program }: MaelstromCommand): boolean {
  return /\.[cm]?[jt]s$/.test(program);
}

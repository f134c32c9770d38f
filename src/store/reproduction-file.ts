/** Reproduction files: small enough for a bug report, and run with `faultline test FILE.json`. */
import { BadInputError } from '../core/errors.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { readText } from './contained-file.ts';
import { REPRODUCTION_FORMAT } from './run-formats.ts';
import { DamagedFileError, parseStored } from './stored-json.ts';

export function isReproductionFile(name: string | undefined): name is string {
  return name?.endsWith('.json') === true;
}

/** Throws `BadInputError` if the file is missing or is not a reproduction. */
export function readReproduction(file: string): Reproduction {
  const text = readText(file);
  if (text === null) throw new BadInputError('no-such-file', `there is no file ${file}`);
  try {
    return parseStored(text, file, REPRODUCTION_FORMAT);
  } catch (thrown) {
    if (!(thrown instanceof DamagedFileError)) throw thrown;
    const hint = '"faultline shrink RUN" makes one from a failing run';
    throw new BadInputError(thrown.code, `${file} is not a reproduction; ${hint} (${thrown.reason})`, thrown);
  }
}

/** One operation per line, so that it is readable and diffs well. */
export function reproductionText({ plan, ...rest }: Reproduction): string {
  const { ops, ...others } = plan;
  const lines = ops.map((op) => `      ${JSON.stringify(op)}`).join(',\n');
  const head = JSON.stringify({ ...rest, plan: { ...others, ops: [] } }, null, 2);
  return `${head.replace(/"ops": \[\]/, () => `"ops": [\n${lines}\n    ]`)}\n`;
}

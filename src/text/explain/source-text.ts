/** The source location of a step, short enough for the end of its line on the console. */
import type { SourceFrame, Step } from '../../views/steps.ts';

const LENGTH_MAX = 50;
const PACKAGE_PREFIX = /^.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)[\\/]/;

/**
 * The step's own line and a caller: `store.js:34 append ← :120 update`. A long text loses the caller, then
 * directories, and then the function. It never loses the file's name or the line.
 */
export function sourceText({ stack = [], site = 0 }: Step, frames: readonly SourceFrame[]): string {
  const [own, ...outer] = stack.slice(site).map((index) => frames[index]!);
  if (own === undefined) return '';
  // A helper that this run uses only once is not recognized as one, and its caller is in another file.
  const caller =
    outer.find(({ file }) => file !== own.file) ?? outer.find(({ name }) => name !== '' && name !== own.name);
  const texts = namesOf(own.file, frames).map((file) => frameText(own, file));
  if (caller !== undefined) {
    const file = caller.file === own.file ? '' : namesOf(caller.file, frames)[0]!;
    texts.unshift(`${texts[0]} ← ${frameText(caller, file)}`);
  }
  return texts.find(({ length }) => length <= LENGTH_MAX) ?? `${baseNameOf(own.file)}:${own.line}`;
}

function frameText({ line, name }: SourceFrame, file: string): string {
  return `${file}:${line} ${name}`.trim();
}

/**
 * The names of a file, from the longest to its base name. The base name suffices, unless another file of the
 * run has it too, or the file is in a package. A bundled system is not shown as a package.
 */
function namesOf(file: string, frames: readonly SourceFrame[]): string[] {
  const base = baseNameOf(file);
  const [prefix = '', packageName] = PACKAGE_PREFIX.exec(file) ?? [];
  const owner = packageName === undefined || packageName === 'faultline' ? [] : [packageName];
  const isShared = frames.some((each) => each.file !== file && baseNameOf(each.file) === base);
  if (owner.length === 0 && !isShared) return [base];
  const parts = file.slice(prefix.length).split(/[\\/]/);
  const paths = parts.map((_, i) => [...owner, ...(i === 0 ? [] : ['…']), ...parts.slice(i)].join('/'));
  return [...paths, base];
}

function baseNameOf(file: string): string {
  return file.replace(/^.*[\\/]/, '');
}

/** The hunks of a diff, and files with only some of them applied. */

export interface Hunk {
  /** Relative to the root of the repository. */
  readonly file: string;
  /** Null if the file changes as a whole: it is new, deleted, binary, or not a regular file. */
  readonly lines: LineChange | null;
}

export interface LineChange {
  /** Index of the first line that is replaced, and its line number after the whole diff. */
  readonly index: number;
  readonly newLine: number;
  /** With their line terminators. */
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** `diff` is the output of `git diff -U0` for the two texts. Only its hunk headers are used. */
export function hunksOf(file: string, diff: string, before: string, after: string): Hunk[] {
  const [old, fresh] = [linesOf(before), linesOf(after)];
  return [...diff.matchAll(/(?:^|\n)@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@/g)].map((header) => {
    const [from, to] = [rangeOf(header[1]!, header[2]), rangeOf(header[3]!, header[4])];
    const lines = {
      index: from[0],
      newLine: to[0] + 1,
      removed: old.slice(...from),
      added: fresh.slice(...to),
    };
    return { file, lines };
  });
}

/** An empty range names the line before it. */
function rangeOf(line: string, count = '1'): [start: number, end: number] {
  const start = count === '0' ? Number(line) : Number(line) - 1;
  return [start, start + Number(count)];
}

/** The changes must be in the order of the diff. */
export function patched(before: string, changes: readonly LineChange[]): string {
  const lines = linesOf(before);
  let [text, done] = ['', 0];
  for (const { index, removed, added } of changes) {
    text += lines.slice(done, index).join('') + added.join('');
    done = index + removed.length;
  }
  return text + lines.slice(done).join('');
}

function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

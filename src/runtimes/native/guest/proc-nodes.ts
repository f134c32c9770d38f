/** What `/proc` and `/sys` are made of. Each part is computed when a program asks for it. */
import type { Description } from '../../../sim/kernel/descriptors.ts';

export interface ProcFile {
  readonly type: 'file';
  readonly text: () => string;
  /** Undefined if it is read-only. */
  readonly write?: ((text: string) => void) | undefined;
}

export interface ProcLink {
  readonly type: 'link';
  readonly target: () => string;
  /** It leads to this description, whatever its target says. */
  readonly description?: Description;
}

export interface ProcDirectory {
  readonly type: 'directory';
  readonly entries: () => ProcEntries;
  /** Finds the entries that it does not list. */
  readonly unlisted?: (name: string) => ProcNode | undefined;
}

export type ProcNode = ProcFile | ProcLink | ProcDirectory;
export type ProcEntries = Readonly<Record<string, ProcNode>>;

export function lines(...all: readonly (string | number)[]): string {
  return all.map((line) => `${line}\n`).join('');
}

export function file(text: () => string, write?: (text: string) => void): ProcFile {
  return { type: 'file', text, write };
}

export function link(target: () => string): ProcLink {
  return { type: 'link', target };
}

export function directory(entries: () => ProcEntries): ProcDirectory {
  return { type: 'directory', entries };
}

export interface Constants {
  readonly [name: string]: string | number | ProcNode | Constants;
}

/** A directory in which a string or a number is a file of one line, and a plain object a subdirectory. */
export function constants(values: Constants): ProcDirectory {
  const nodeOf = (value: Constants[string]): ProcNode => {
    if (typeof value !== 'object') return file(() => lines(value));
    return isNode(value) ? value : constants(value);
  };
  return directory(() =>
    Object.fromEntries(Object.entries(values).map(([name, each]) => [name, nodeOf(each)])),
  );
}

function isNode(value: ProcNode | Constants): value is ProcNode {
  return Object.values(value).some((field) => typeof field === 'function');
}

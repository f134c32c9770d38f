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
  /** The link leads to this description, whatever its target says. */
  readonly description?: Description;
}

export interface ProcDirectory {
  readonly type: 'directory';
  readonly entries: () => ProcEntries;
  /** Finds an entry without listing the others. It may find entries that are not listed. */
  readonly find?: (name: string) => ProcNode | undefined;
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

/** A directory whose names never change. Servers poll such files, so the entries are made only once. */
export function fixedDirectory(make: () => ProcEntries): ProcDirectory {
  let entries: ProcEntries | undefined;
  return directory(() => {
    entries ??= make();
    return entries;
  });
}

export function entryOf(parent: ProcDirectory, name: string): ProcNode | undefined {
  if (parent.find !== undefined) return parent.find(name);
  const entries = parent.entries();
  return Object.hasOwn(entries, name) ? entries[name] : undefined;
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
  return fixedDirectory(() =>
    Object.fromEntries(Object.entries(values).map(([name, each]) => [name, nodeOf(each)])),
  );
}

function isNode(value: ProcNode | Constants): value is ProcNode {
  return Object.values(value).some((field) => typeof field === 'function');
}

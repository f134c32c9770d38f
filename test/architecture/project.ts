/**
 * The project as the tidy rules see it: source files by path, parsed lazily and once. A rule is a function
 * from a project to violations, so its test can use a tiny in-memory project.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type ParseResult, parseSync } from 'vite';
import type { Node } from './syntax.ts';

/** A rule violation, with its location and a suggested fix. */
export interface Violation {
  readonly file: string;
  /** 1-based; 0 for the whole file. */
  readonly line: number;
  readonly problem: string;
  readonly fix: string;
}

export type Rule = (project: Project) => Violation[];

/** One line, with a location that most terminals make clickable. */
export function formatViolation({ file, line, problem, fix }: Violation): string {
  return `${file}${line > 0 ? `:${line}` : ''} ${problem}. ${fix}.`;
}

export class Source {
  /** Relative to the root, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly lines: readonly string[];
  #parsed: ParseResult | undefined;

  constructor(file: string, text: string) {
    this.path = file;
    this.text = text;
    this.lines = text.replace(/\n$/, '').split('\n');
  }

  get isTest(): boolean {
    return /\.test\.ts$|(^|\/)testing\/|^test\//.test(this.path);
  }

  get isCode(): boolean {
    return /\.(m?ts|mjs|js)$/.test(this.path);
  }

  #parse(): ParseResult {
    this.#parsed ??= parseSync(this.path, this.text, { preserveParens: false });
    const [error] = this.#parsed.errors;
    if (error !== undefined) throw new Error(`${this.path} cannot be parsed: ${error.message}`);
    return this.#parsed;
  }

  get program(): Node {
    return this.#parse().program as unknown as Node;
  }

  get comments(): ParseResult['comments'] {
    return this.#parse().comments;
  }

  lineAt(offset: number): number {
    let line = 1;
    for (let at = this.text.indexOf('\n'); at >= 0 && at < offset; at = this.text.indexOf('\n', at + 1))
      line++;
    return line;
  }
}

export class Project {
  readonly sources: ReadonlyMap<string, Source>;
  readonly all: readonly Source[];
  /** The TypeScript and JavaScript files. */
  readonly code: readonly Source[];
  /** Binary files, such as images, are listed but never read. */
  readonly binaries: readonly string[];

  constructor(sources: Iterable<Source>, binaries: readonly string[] = []) {
    this.sources = new Map([...sources].map((source) => [source.path, source]));
    this.all = [...this.sources.values()];
    this.code = this.all.filter((source) => source.isCode);
    this.binaries = binaries;
  }

  /** An in-memory project for tests: file contents by path. */
  static of(files: Readonly<Record<string, string>>): Project {
    return new Project(Object.entries(files).map(([file, text]) => new Source(file, text)));
  }

  /** All source files in the directory, excluding generated ones. */
  static read(root: string): Project {
    const files = filesBelow(root, '');
    const texts = files.filter((file) => !BINARY.test(file));
    return new Project(
      texts.map((file) => new Source(file, readFileSync(path.join(root, file), 'utf8'))),
      files.filter((file) => BINARY.test(file)),
    );
  }

  has(file: string): boolean {
    return this.sources.has(file);
  }
}

const SKIPPED: ReadonlySet<string> = new Set(['node_modules', '.git', 'dist', 'runs', '.cache']);
/** Written by or for a release, and never edited. */
const RECORDED = /^test\/compat\/(fixtures|released)$/;
const BINARY = /\.(png|jpg|ico|gz|zip|woff2|bin|log)$/;

function filesBelow(root: string, directory: string): string[] {
  return readdirSync(path.join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const file = directory === '' ? entry.name : `${directory}/${entry.name}`;
    // In a git worktree, .git is a file.
    if (SKIPPED.has(entry.name) || RECORDED.test(file)) return [];
    if (entry.isDirectory()) return filesBelow(root, file);
    return entry.isFile() ? [file] : [];
  });
}

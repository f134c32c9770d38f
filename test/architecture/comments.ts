/**
 * Every file opens with a comment on its purpose. Functions, classes and interfaces that the SDK exports have
 * a doc comment, unless the file is named after them, in which case its opening comment serves.
 */
import path from 'node:path';
import { reExportedBy } from './imports.ts';
import type { Project, Source, Violation } from './project.ts';
import { isNode, type Node, nameOf } from './syntax.ts';

const COMMENT_LENGTH_MIN = 20;
const DOCUMENTED: ReadonlySet<string> = new Set([
  'FunctionDeclaration',
  'ClassDeclaration',
  'TSInterfaceDeclaration',
]);

export function comments(project: Project): Violation[] {
  const sdk = project.sources.get('src/index.ts');
  const modules =
    sdk === undefined ? [] : reExportedBy(sdk).flatMap((file) => project.sources.get(file) ?? []);
  return [
    ...project.code.filter((source) => !hasOpening(source)).map(silent),
    ...modules.flatMap(undocumented),
  ];
}

function silent(source: Source): Violation {
  const problem = 'does not say what it is for';
  return { file: source.path, line: 1, problem, fix: 'Open it with a comment: its purpose, and the idea' };
}

/** Test files are exempt: their titles describe them. */
function hasOpening(source: Source): boolean {
  if (/\.test\.ts$/.test(source.path)) return true;
  const first = source.comments.find(({ start }) => !source.text.startsWith('#!', start));
  if (first === undefined || first.value.length < COMMENT_LENGTH_MIN) return false;
  const before = source.text.slice(0, first.start).replace(/^#!.*/, '');
  return before.trim() === '' && !/^\s*biome-ignore/.test(first.value);
}

function undocumented(source: Source): Violation[] {
  return (source.program.body as Node[])
    .filter((statement) => isNode(statement.declaration) && DOCUMENTED.has(statement.declaration.type))
    .filter((statement) => !isDocumented(statement, source))
    .map((statement) => ({
      file: source.path,
      line: source.lineAt(statement.start),
      problem: `${nameOf((statement.declaration as Node).id)} is in the SDK and has no doc comment`,
      fix: 'Say what it is: shapes, units, errors',
    }));
}

function isDocumented(statement: Node, source: Source): boolean {
  const name = nameOf((statement.declaration as Node).id) ?? '';
  const noun = name.replace(/\B[A-Z]/g, '-$&').toLowerCase();
  if (noun === path.posix.basename(source.path, '.ts')) return hasOpening(source);
  const doc = source.comments.findLast((each) => each.end <= statement.start && each.value.startsWith('*'));
  if (doc === undefined) return false;
  return (
    source.text
      .slice(doc.end, statement.start)
      .replace(/\/\/.*/g, '')
      .trim() === ''
  );
}

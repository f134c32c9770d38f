/** Every file opens with a comment on its purpose. */
import type { Project, Source, Violation } from './project.ts';

const COMMENT_LENGTH_MIN = 20;

export function comments(project: Project): Violation[] {
  return project.code.filter((source) => !hasOpening(source)).map(silent);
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

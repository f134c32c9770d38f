/**
 * A code block after `<!-- from FILE -->` must be a verbatim excerpt of that file, so that readers copy
 * tested code.
 */
import type { Project, Violation } from './project.ts';

const QUOTE = /<!-- from (\S+) -->\n```\w*\n([\s\S]*?)```/g;

export function quotes(project: Project): Violation[] {
  return project.all
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap((page) =>
      [...page.text.matchAll(QUOTE)]
        .filter(([, file, code]) => !project.sources.get(file!)?.text.includes(code!))
        .map((match) => ({
          file: page.path,
          line: page.lineAt(match.index),
          problem: `quotes what ${match[1]} does not say`,
          fix: 'Copy the lines again',
        })),
    );
}

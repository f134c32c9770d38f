/**
 * Forbidden text: machine-specific paths, package registry hosts (the lock file names none, so that any
 * registry works), and broken links between pages.
 */
import path from 'node:path';
import type { Project, Source, Violation } from './project.ts';

/** One letter of each word is in brackets, so that this file does not match itself. */
const HOME = /(?<![\w.$}-])\/(wor[k]|hom[e]|roo[t]|User[s])\//;
const REGISTRY = /npm[j]s\.(org|com)|yarn[p]kg|npm[m]irror|py[p]i\.org|crates[.]io|proxy[.]golang/;
const BARE_NPX = /np[x] faultline/;

export function machineTexts(project: Project): Violation[] {
  return project.all.flatMap((source) => [
    ...lines(
      source,
      HOME,
      'names a directory of one machine',
      'Use a relative path, or a temporary directory',
    ),
    ...lines(source, REGISTRY, 'names a package registry', 'Leave the choice to whoever installs'),
    ...(source.path.startsWith('test/compat/fixtures/')
      ? []
      : lines(
          source,
          BARE_NPX,
          'has a command that may download a package',
          'Write npx --no-install faultline',
        )),
    ...(source.path.endsWith('package-lock.json')
      ? lines(source, /"resolved":/, 'fixes where a package comes from', 'Delete the line; .npmrc omits them')
      : []),
  ]);
}

function lines(source: Source, banned: RegExp, problem: string, fix: string): Violation[] {
  return source.lines.flatMap((text, i) =>
    banned.test(text) ? [{ file: source.path, line: i + 1, problem, fix }] : [],
  );
}

const LINK = /\]\((?!https?:|#|mailto:)([^)#\s]+)[^)]*\)/g;

/** Links from Markdown pages to files and directories of the project. */
export function brokenLinks(project: Project): Violation[] {
  const files = [...project.sources.keys(), ...project.binaries];
  const exists = (target: string) => files.some((file) => file === target || file.startsWith(`${target}/`));
  return project.all
    .filter((source) => source.path.endsWith('.md'))
    .flatMap((source) =>
      source.lines.flatMap((text, i) =>
        [...text.matchAll(LINK)]
          .map((match) => path.posix.join(path.posix.dirname(source.path), match[1]!).replace(/\/$/, ''))
          .filter((target) => !exists(target))
          .map((target) => ({
            file: source.path,
            line: i + 1,
            problem: `links to ${target}, which is not there`,
            fix: 'Mend the link',
          })),
      ),
    );
}

const SECTION_LINK = /\]\(([\w./-]+\.md)?#([^)\s]+)\)/g;

/** The anchors that GitHub gives to a page's headings. A repeated heading gets a number. */
function anchors({ text }: Source): string[] {
  const headings = [...text.replace(/^```.*?^```/gms, '').matchAll(/^#+ (.*)/gm)];
  const slugs = headings.map(([, title]) =>
    title!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  return slugs.map((slug, i) => {
    const earlier = slugs.slice(0, i).filter((each) => each === slug).length;
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
}

/** Links to a section that its page does not have. */
export function brokenAnchors(project: Project): Violation[] {
  const pages = project.all.filter((source) => source.path.endsWith('.md'));
  const known = new Set(pages.flatMap((page) => anchors(page).map((anchor) => `${page.path}#${anchor}`)));
  return pages.flatMap(({ path: file, lines }) =>
    lines.flatMap((text, i) =>
      [...text.matchAll(SECTION_LINK)]
        .map(([, page, anchor]) => `${page ? path.posix.join(file, '..', page) : file}#${anchor}`)
        .filter((target) => !known.has(target))
        .map((target) => ({
          file,
          line: i + 1,
          problem: `links to ${target}, which is not a heading`,
          fix: 'Correct the link',
        })),
    ),
  );
}

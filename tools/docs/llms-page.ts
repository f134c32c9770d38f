/** `docs/llms.txt`: the manual's contents in the format of llmstxt.org, with one link in each line. */

const CONTENTS = 'docs/README.md';

export function llmsPage(readPage: (file: string) => string): string {
  const { name, description } = JSON.parse(readPage('package.json')) as Record<string, string>;
  const listed = new Set<string>();
  const sections = readPage(CONTENTS)
    .split(/^#+ /m)
    .slice(1)
    .map((section) => {
      const links = linkedPages(section).filter((link) => !listed.has(link) && listed.add(link));
      const items = links.map((link) => `- [${titleOf(readPage(`docs/${link}`))}](${link})`);
      return `## ${section.split('\n')[0]}\n\n${items.join('\n')}\n`;
    });
  return [`# ${name}\n`, `> ${description}\n`, ...sections].join('\n');
}

function linkedPages(markdown: string): string[] {
  return [...markdown.matchAll(/\]\(([^)#]+\.md)[)#]/g)].map(([, link]) => link!);
}

function titleOf(page: string): string {
  return /^# (.+)$/m.exec(page)![1]!;
}

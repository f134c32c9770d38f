/**
 * Composes a page from templates, styles and scripts. Handlebars escapes every value, script data is JSON
 * that cannot close a tag, and a Content Security Policy allows only our scripts, by hash, and no loading.
 * Text from the system under test therefore stays visible text.
 */
import { createHash } from 'node:crypto';
import path from 'node:path';
import { visibleText } from '../../src/index.ts';
import { readAsset } from './assets.ts';

/** The files of a page, relative to this directory. */
export interface PageFiles {
  /** The template of the whole page. */
  readonly page: string;
  /** Partials, named after their files without the extension. */
  readonly parts: readonly string[];
  readonly styles: readonly string[];
  readonly scripts: readonly string[];
  /** Further Content Security Policy directives. */
  readonly rules?: readonly string[];
}

type Template = (view: object) => string;

/** Compiling a page's templates takes longer than rendering a small report. */
const templates = new Map<string, Template>();

/** The page as HTML; templates find `styles`, `scripts` and `policy` beside what is in the view. */
export async function composed(files: PageFiles, view: object): Promise<string> {
  const key = JSON.stringify([files.page, files.parts]);
  const render = templates.get(key) ?? (await compiled(files));
  templates.set(key, render);
  const styles = files.styles.map(readAsset);
  const scripts = files.scripts.map(readAsset);
  const policy = policyOf(styles, scripts, files.rules);
  // Our files have no invisible characters, so any come from the system under test.
  return visibleText(render({ ...view, styles, scripts, policy }));
}

async function compiled(files: PageFiles): Promise<Template> {
  const { default: Handlebars } = await import('#handlebars');
  const engine = Handlebars.create();
  // Controls where lines break, without changing the text: not before a unit, and in JSON after a comma.
  const marked = (pattern: RegExp, markup: string) => (text: string) =>
    new engine.SafeString(engine.escapeExpression(text).replace(pattern, markup));
  const prose = marked(/\d[\d.]* m?s\b/g, '<span class="quantity">$&</span>');
  engine.registerHelper('prose', prose);
  // Text between backticks is code. Handlebars has escaped the backticks.
  engine.registerHelper(
    'quoting',
    (text: string) =>
      new engine.SafeString(`${prose(text)}`.replace(/&#x60;(.+?)&#x60;/g, '<code>$1</code>')),
  );
  engine.registerHelper('json', marked(/,(?! )/g, ',<wbr>'));
  for (const part of files.parts) engine.registerPartial(path.basename(part, '.hbs'), readAsset(part));
  return engine.compile(readAsset(files.page), { strict: true });
}

function policyOf(
  styles: readonly string[],
  scripts: readonly string[],
  rules: readonly string[] = ["form-action 'none'"],
): string {
  const all = [
    "default-src 'none'",
    "base-uri 'none'",
    `style-src ${styles.map(hashOf).join(' ')}`,
    `script-src ${scripts.map(hashOf).join(' ')}`,
    ...rules,
  ];
  return all.join('; ');
}

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** JSON that is safe inside a script element: no `<` can start a closing tag or a comment. */
export function scriptData(data: object): string {
  return JSON.stringify(data).replaceAll('<', '\\u003c');
}

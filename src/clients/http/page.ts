/** Finds the parts of an HTML page that a login needs: its forms and its meta tags. */
import { barePath, destination } from './links.ts';
import type { Texts } from './message.ts';

export interface Page {
  readonly meta: Texts;
  readonly inputs: Texts;
  /** The hidden fields of the first POST form for each action, by the action's bare path. */
  readonly forms: ReadonlyMap<string, Texts>;
  readonly asksForPassword: boolean;
}

export async function parsePage(html: string, path: string): Promise<Page> {
  const { Parser } = await import('htmlparser2');
  const meta: Record<string, string> = {};
  const inputs: Record<string, string> = {};
  const forms = new Map<string, Texts>();
  let hidden: Record<string, string> = {};
  let asksForPassword = false;
  new Parser({
    onopentag(tag, { name, type = '', value = '', content = '', action = '', method = '' }) {
      if (tag === 'meta' && name) meta[name] = content;
      if (tag === 'form') {
        hidden = {};
        const to = method.toLowerCase() === 'post' ? destination(action, path) : undefined;
        if (to && !forms.has(barePath(to.path))) forms.set(barePath(to.path), hidden);
      }
      if (tag !== 'input') return;
      asksForPassword ||= type.toLowerCase() === 'password';
      if (name) inputs[name] ??= value;
      if (name && type.toLowerCase() === 'hidden') hidden[name] = value;
    },
    onclosetag(tag) {
      if (tag === 'form') hidden = {};
    },
  }).end(html);
  return { meta, inputs, forms, asksForPassword };
}

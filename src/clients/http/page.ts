/** Finds the parts of an HTML page that a login needs: its forms and its meta tags. */
import { barePath, destination } from './links.ts';
import type { Texts } from './message.ts';

/** Frameworks may give each form of a page a token of its own. */
const TOKEN_NAME = /[cx]srf|token|nonce/i;

interface Form {
  /** The bare path of the form's action. */
  readonly path: string;
  readonly hidden: Record<string, string>;
  /** The names of all of the form's controls. */
  readonly names: Set<string>;
}

export interface Page {
  readonly meta: Texts;
  readonly inputs: Texts;
  /** Only the forms with the method POST. */
  readonly forms: readonly Form[];
  readonly asksForPassword: boolean;
}

export async function parsePage(html: string, path: string): Promise<Page> {
  const { Parser } = await import('htmlparser2');
  const meta: Record<string, string> = {};
  const inputs: Record<string, string> = {};
  const forms: Form[] = [];
  let form: Form | undefined;
  let asksForPassword = false;
  new Parser({
    onopentag(tag, { name, type = '', value = '', content = '', action = '', method = '' }) {
      if (tag === 'meta' && name) meta[name] = content;
      if (tag === 'form') {
        const to = method.toLowerCase() === 'post' ? destination(action, path) : undefined;
        form = to && { path: barePath(to.path), hidden: {}, names: new Set() };
        if (form) forms.push(form);
      } else if (name) form?.names.add(name);
      if (tag !== 'input') return;
      asksForPassword ||= type.toLowerCase() === 'password';
      if (name) inputs[name] ??= value;
      if (form && name && type.toLowerCase() === 'hidden') form.hidden[name] = value;
    },
    onclosetag(tag) {
      if (tag === 'form') form = undefined;
    },
  }).end(html);
  return { meta, inputs, forms, asksForPassword };
}

/**
 * The hidden fields for a request that posts the fields `names`. Another form with the same action may delete
 * one of the user's records, so a field other than a token must be the same in all the forms that fit best.
 */
export function hiddenFields(
  { forms, asksForPassword }: Page,
  path: string,
  names: readonly string[],
): Texts {
  const candidates = forms.filter((form) => form.path === barePath(path));
  const fit = (form: Form): number => names.filter((name) => form.names.has(name)).length;
  const bestFit = candidates.reduce((most, form) => Math.max(most, fit(form)), 0);
  const best = candidates.filter((form) => fit(form) === bestFit);
  // The inputs of a login form need no names if a script submits them.
  const isMeant = bestFit > 0 || names.length === 0 || (asksForPassword && forms.length === 1);
  const fields = Object.entries(best[0]?.hidden ?? {}).filter(
    ([name, value]) =>
      TOKEN_NAME.test(name) || (isMeant && best.every(({ hidden }) => hidden[name] === value)),
  );
  return Object.fromEntries(fields);
}

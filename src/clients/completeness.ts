/** Recognizes HTTP responses that hold only a part of their body or of their list. */
import { alternativesOf, CONDITION_NAMES } from './condition.ts';
import type { Response, Step } from './protocol.ts';
import { isBodyPath, Unexpected } from './result.ts';
import { isObject } from './template.ts';

export const CUT_BODY = 'the connection closed before the end of the body, which the description reads';

/**
 * Throws if the step depends on a body that a crash may have cut. A server that ends its bodies by closing
 * the connection gives no other sign of that (RFC 9112, section 8).
 */
export function rejectCutBody(step: Step, response: Response, hasResult: boolean): void {
  const { mayBeCut, isSuccess, status, body } = response;
  if (!mayBeCut || !isSuccess) return;
  const isEmpty = response.text.trim() === '';
  const isCutJson = typeof body === 'string' && isUnclosedJson(response.text);
  if (!isEmpty && !isCutJson) return;
  const conditions = CONDITION_NAMES.map((name) => step[name]);
  const namesField = isBodyPath(step.result) || conditions.some((each) => testsField(each, status));
  const readsText = hasResult || conditions.flatMap(alternativesOf).some(isObject);
  if (namesField || (isCutJson && readsText)) throw new Error(CUT_BODY);
}

function isUnclosedJson(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  const structure = text.replace(/\\./g, '').replace(/"[^"]*"?/g, '');
  return structure.split(/[[{]/).length > structure.split(/[\]}]/).length;
}

/** Whether the condition looks at a field of a body that has this status. */
function testsField(condition: Step['ok'], status: number | undefined): boolean {
  return alternativesOf(condition).some(
    (each) =>
      typeof each === 'object' &&
      (each.status ?? status) === status &&
      (isObject(each.body) || testsField(each.not, status)),
  );
}

/** The URL with `rel=next` in a Link header, or null. */
export async function nextUrlIn(header: unknown): Promise<string | null> {
  const text = String(header ?? '');
  if (!/next/i.test(text)) return null;
  const { default: LinkHeader } = await import('http-link-header');
  try {
    return LinkHeader.parse(text).rel('next')[0]?.uri ?? null;
  } catch {
    throw new Unexpected('the Link header is malformed', { isPartial: true });
  }
}

/** Whether more follows the range that the response holds. Undefined if the response does not say. */
export function hasMoreAfterRange({ headers }: Response): boolean | undefined {
  const [, last, total] = /\d+-(\d+)\/(\d+)/.exec(String(headers?.['content-range'] ?? '')) ?? [];
  return total === undefined ? undefined : Number(last) + 1 < Number(total);
}

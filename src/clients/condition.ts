/** Decides whether a response matches a condition of a description. */
import type { ResponseCondition, ResponsePattern } from '../target/client-description.ts';
import type { Response } from './protocol.ts';
import { fillData, fillText, isObject, type Variables } from './template.ts';

export function alternativesOf(
  condition: ResponseCondition | undefined,
): (number | string | ResponsePattern)[] {
  return [condition ?? []].flat();
}

export function matches(
  condition: ResponseCondition | undefined,
  response: Response,
  variables: Variables,
): boolean {
  return alternativesOf(condition).some((each) => {
    if (typeof each !== 'object') return String(response.status) === String(each) || hasError(response, each);
    // An error page has none of the expected fields either, so it matches only a pattern that names it.
    const namesError = (each.status ?? each.error) !== undefined;
    const quotesError = each.contains !== undefined || hasValue(each.body);
    return (response.isSuccess || namesError || quotesError) && hasParts(each, response, variables);
  });
}

function hasParts(pattern: ResponsePattern, response: Response, variables: Variables): boolean {
  const { status, error, rows, body, contains, not } = pattern;
  const actual = response.rows === undefined ? response.body : (response.body as readonly unknown[])[0];
  return (
    (status === undefined || status === response.status) &&
    (error === undefined || hasError(response, error)) &&
    (rows === undefined || rows === response.rows) &&
    (body === undefined || includes(actual, fillData(body, variables))) &&
    (contains === undefined || response.text.includes(fillText(contains, variables))) &&
    !matches(not, response, variables)
  );
}

function hasError({ errorCodes = [] }: Response, code: string | number): boolean {
  return errorCodes.includes(String(code));
}

/** Whether the pattern asks for more than the absence of fields. */
export function hasValue(pattern: unknown): boolean {
  return isObject(pattern) ? Object.values(pattern).some(hasValue) : (pattern ?? null) !== null;
}

/** Numbers equal their texts, because Redis and some SQL types return only text. */
function includes(actual: unknown, expected: unknown): boolean {
  if (expected === null) return (actual ?? null) === null;
  if (Array.isArray(expected))
    return (
      Array.isArray(actual) &&
      actual.length === expected.length &&
      expected.every((each, i) => includes(actual[i], each))
    );
  if (isObject(expected))
    return Object.entries(expected).every(([name, each]) =>
      includes(isObject(actual) ? actual[name] : undefined, each),
    );
  return actual !== undefined && typeof actual !== 'object' && String(actual).trim() === String(expected);
}

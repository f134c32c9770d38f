/** Decides whether a response matches a condition of a description. */
import type { ResponseCondition, ResponsePattern } from '../target/client-description.ts';
import { ExactNumber } from './exact-number.ts';
import type { Response } from './protocol.ts';
import { fillData, fillText, isObject, type Variables } from './template.ts';

/** The conditions with which a description says that an operation had no effect. */
export const REJECTIONS = {
  empty: 'empty',
  preconditionFailed: 'precondition-failed',
  conflict: 'txn-conflict',
  unavailable: 'unavailable',
  notFound: 'key-does-not-exist',
} as const;

export type Rejection = keyof typeof REJECTIONS;

export const REJECTION_NAMES = Object.keys(REJECTIONS) as Rejection[];
export const CONDITION_NAMES = [...REJECTION_NAMES, 'ok', 'expect', 'until'] as const;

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
    if (response.hasErrorsOnlyInBody) return matchesErrors(each, response, variables);
    if (typeof each !== 'object') return String(response.status) === String(each) || hasError(response, each);
    // An error page has none of the expected fields either, so it matches only a pattern that names it.
    const namesError = (each.status ?? each.error) !== undefined;
    const quotesError = each.contains !== undefined || hasValue(each.body);
    return (response.isSuccess || namesError || quotesError) && hasParts(each, response, variables);
  });
}

/** Beside GraphQL errors, the status and the data say nothing, so the condition must refer to the errors. */
function matchesErrors(
  condition: number | string | ResponsePattern,
  response: Response,
  variables: Variables,
): boolean {
  if (typeof condition !== 'object') return hasError(response, condition);
  const refersToErrors = (condition.error ?? condition.contains) !== undefined || testsErrors(condition);
  const plain = { ...response, isSuccess: true, hasErrorsOnlyInBody: false };
  return refersToErrors && hasParts(condition, plain, variables);
}

function testsErrors({ body, not }: ResponsePattern): boolean {
  if (isObject(body) && Object.hasOwn(body, 'errors')) return true;
  return alternativesOf(not).some((each) => typeof each === 'object' && testsErrors(each));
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
  if (actual instanceof ExactNumber) return actual.text === String(expected) || Number(actual) === expected;
  return actual !== undefined && typeof actual !== 'object' && String(actual).trim() === String(expected);
}

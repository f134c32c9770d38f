/**
 * Label selectors, such as `app=db,tier!=x,owner,zone in (a,b)`, and field selectors, such as
 * `metadata.name=db`.
 */
import type { KubeObject } from '../api/objects.ts';
import type { Route } from './routes.ts';

type Test = (object: KubeObject) => boolean;

export function selectorOf({ namespace, name }: Route, query: Readonly<Record<string, string>>): Test {
  const labels = termsOf(query.labelSelector, (object, key) => object.metadata.labels?.[key]);
  const fields = termsOf(query.fieldSelector, fieldOf);
  return (object) =>
    (namespace === '' || object.metadata.namespace === namespace) &&
    (name === '' || object.metadata.name === name) &&
    [...labels, ...fields].every((test) => test(object));
}

type Read = (object: KubeObject, key: string) => unknown;

function termsOf(text = '', read: Read): Test[] {
  const terms = text.split(/,(?![^(]*\))/).filter((term) => term !== '');
  return terms.map((term) => {
    const [, name, keyword, set] = /^\s*(\S+) +(in|notin) *\((.*)\)$/.exec(term) ?? [];
    const choices: readonly unknown[] = set?.split(/ *, */) ?? [];
    if (name !== undefined) return (object) => choices.includes(read(object, name)) === (keyword === 'in');
    const [, not, key = '', operator, value] = /^(!?)([^=!]+)(==?|!=)?(.*)$/.exec(term) ?? [];
    return (object) => {
      const found = read(object, key);
      if (operator === undefined) return (found !== undefined) === (not !== '!');
      return (found !== undefined && String(found) === value) === (operator !== '!=');
    };
  });
}

/** Splits a path such as `status.phase` or `.spec.containers[0].image` into segments. */
export function stepsOf(path: string): string[] {
  return path.split(/[.[\]]/).filter((step) => step !== '');
}

/** The value at a path. */
export function fieldOf(object: unknown, path: string): unknown {
  return stepsOf(path).reduce<unknown>((value, name) => {
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
  }, object);
}

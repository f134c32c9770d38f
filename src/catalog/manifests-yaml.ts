/** Parses manifests as kubectl does: YAML 1.1 or JSON, with several documents and lists of objects. */
import type * as Yaml from 'yaml';
import { isObject } from '../clients/template.ts';
import { BadInputError, messageOf } from '../core/errors.ts';
import type { Path } from '../core/schema.ts';
import { BAD_MANIFESTS } from '../deployments/kubernetes/manifests/findings.ts';
import { type Manifest, valueAt } from '../deployments/kubernetes/manifests/manifest.ts';
import { checkExpansion, checkNesting, lineFinder, offsetOf, syntaxError } from './yaml-file.ts';

function scalar(type: string, test: RegExp, resolve: (text: string) => unknown): Yaml.ScalarTag {
  return { tag: `tag:yaml.org,2002:${type}`, default: true, test, resolve };
}

function integerOf(text: string): number {
  const digits = text.replace(/^[-+]|_/g, '').replace(/^0(?=[0-7]+$)/, '0o');
  return text.startsWith('-') ? -Number(digits) : Number(digits);
}

/**
 * The scalar types of Kubernetes' parser. Unlike YAML 1.1, it reads dates and times such as `12:30` as
 * strings.
 */
const SCALARS: readonly Yaml.ScalarTag[] = [
  scalar('null', /^(~|null|Null|NULL|)$/, () => null),
  scalar('bool', /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/, () => true),
  scalar('bool', /^(n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/, () => false),
  scalar('int', /^[-+]?(\d[\d_]*|0x[\da-fA-F_]+|0o[0-7_]+|0b[01_]+)$/, integerOf),
  scalar('float', /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/, Number),
];
/** Charts often repeat a key, and Kubernetes takes the last. */
const OPTIONS = {
  schema: 'failsafe',
  merge: true,
  uniqueKeys: false,
  prettyErrors: false,
  logLevel: 'error',
} as const;
/** Maps in which a key without a value has the empty string. */
const OF_STRINGS = /^(data|stringData|labels|annotations|matchLabels|args|command)$/;
const UNRENDERED =
  '"{{" starts a template that is not rendered; pipe the result in, as in "helm template CHART | faultline test -"';

/** `file` is the name for messages. Throws `BadInputError`. */
export async function parseManifests(file: string, given: string): Promise<Manifest<unknown>[]> {
  const yaml = await import('yaml');
  // jq prints JSON objects one after the other.
  const text = /^\s*\{/.test(given) ? given.replace(/\}[ \t]*\n(?=\{)/g, '$&--- ') : given;
  const lineAt = lineFinder(yaml, text);
  const placeAt = (offset: number): string => `${file}, line ${lineAt(offset)}`;
  const errorAt = (offset: number, message: string) =>
    new BadInputError(BAD_MANIFESTS, `${placeAt(offset)}: ${message}`);
  checkNesting(yaml, text, errorAt);
  return yaml.parseAllDocuments(text, { ...OPTIONS, customTags: [...SCALARS] }).flatMap((document) => {
    const [start, , end] = document.range;
    const source = text.slice(start, end);
    const template = templateIn(yaml, document, source, start);
    if (template !== undefined) throw errorAt(template, UNRENDERED);
    // The parser's messages may quote a value.
    const invalid = /\bkind["']?\s*:\s*["']?Secret\b/.test(source)
      ? (offset: number) =>
          errorAt(offset, 'a Secret is not valid YAML here; check the indentation, and quote its values')
      : errorAt;
    if (document.errors[0] !== undefined) throw syntaxError(document.errors[0], text, invalid);
    checkExpansion(yaml, document, invalid);
    let value: unknown;
    try {
      value = withoutNulls(document.toJS({ maxAliasCount: -1 }));
    } catch (thrown) {
      throw invalid(start, messageOf(thrown));
    }
    const first = document.contents?.range[0] ?? start;
    return objectsIn(value, []).map(({ object, at }) => ({
      object,
      placeOf: (path: Path) => placeAt(offsetOf(yaml, document, [...at, ...path]) || first),
    }));
  });
}

/** The offset of an unrendered template. Other strings, such as alerting rules, may well have `{{`. */
function templateIn(
  yaml: typeof Yaml,
  document: Yaml.Document,
  source: string,
  start: number,
): number | undefined {
  if (!source.includes('{{')) return undefined;
  let offset: number | undefined;
  yaml.visit(document, {
    Pair(_, { key, value }) {
      const isName = yaml.isScalar(key) && /^(name|namespace|image|replicas)$/.test(String(key.value));
      if (yaml.isMap(key)) offset ??= key.range?.[0];
      else if (isName && yaml.isScalar(value) && String(value.value).includes('{{'))
        offset ??= value.range?.[0];
    },
  });
  const bare = /^[ \t]*\{\{/m.exec(source);
  return offset ?? (document.errors.length > 0 && bare !== null ? start + bare.index : undefined);
}

/** Templates leave fields without a value, which Kubernetes treats as absent. */
function withoutNulls(data: unknown, name = ''): unknown {
  const orEmpty = (value: unknown): unknown => (value === null && OF_STRINGS.test(name) ? '' : value);
  if (Array.isArray(data)) return data.map((item) => withoutNulls(orEmpty(item)));
  if (!isObject(data)) return data;
  const entries = Object.entries(data).map(([key, value]) => [key, withoutNulls(orEmpty(value), key)]);
  return Object.fromEntries(entries.filter(([, value]) => value !== null));
}

function objectsIn(value: unknown, at: Path): { object: unknown; at: Path }[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => objectsIn(item, [...at, i]));
  if (!isObject(value)) return value === null ? [] : [{ object: value, at }];
  // Helm prints these two fields before a chart that it has pulled from a registry.
  if (Object.keys(value).every((key) => key === 'Pulled' || key === 'Digest')) return [];
  const { kind, apiVersion, items = [] } = value;
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items) || 'spec' in value)
    return [{ object: named(value), at }];
  const implied = kind === 'List' ? {} : { apiVersion, kind: kind.slice(0, -'List'.length) };
  return items.flatMap((item, i) =>
    objectsIn(isObject(item) ? { ...implied, ...item } : item, [...at, 'items', i]),
  );
}

/** The namespace is new, so the prefix of a generated name is unique in it. */
function named(object: Readonly<Record<string, unknown>>): unknown {
  const prefix = valueAt(object, ['metadata', 'generateName']);
  if (typeof prefix !== 'string') return object;
  return { ...object, metadata: { name: prefix.replace(/[-.]+$/, ''), ...(object.metadata as object) } };
}

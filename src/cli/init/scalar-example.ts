/** A text, number or boolean that a schema accepts. */
import { isScalar, scalarText } from './data.ts';
import { todo } from './draft.ts';
import { isCredentialName, isEndName, isIdName, isPasswordName, snakeCase } from './names.ts';
import type { Schema } from './schema.ts';

export const PLAIN_TEXT = 'example';
const TEXT_LENGTH_MAX = 1000;
/** A shorter field may have no room for a mark. */
const FREE_TEXT_LENGTH_MIN = 20;

/** The addresses are reserved for examples, because a server may connect to what a record names. */
export const FORMAT_EXAMPLES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    email: 'a@example.com',
    uri: 'https://example.invalid/a',
    url: 'https://example.invalid/a',
    hostname: 'example.invalid',
    host: 'example.invalid',
    ipv4: '192.0.2.1',
    ipv6: '2001:db8::1',
    uuid: '00000000-0000-4000-8000-000000000001',
    date: '2020-01-02',
    'date-time': '2020-01-02T03:04:05Z',
    time: '03:04:05',
    duration: 'PT1H',
    byte: 'ZXhhbXBsZQ==',
    decimal: '1',
    int64: '1',
    currency: 'USD',
    locale: 'en',
    timezone: 'UTC',
    phone: '+12025550100',
    color: '#00aabb',
    'absolute-path': '/tmp/faultline-example',
    password: 'Example-passw0rd',
  }),
);

const DESCRIBED_FORMATS: readonly (readonly [RegExp, string])[] = [
  [/\babsolute (\w+ )?path/i, 'absolute-path'],
  [/^(an?|the) (timestamp|date)\b|ISO.?8601|RFC.?3339/i, 'date-time'],
  [/\bbase64\b/i, 'byte'],
];

/** The declared format, or else the format that the name, the example or the description shows. */
export function textFormat(name: string, { keywords, example, description }: Schema): string | undefined {
  const declared = scalarText(keywords.format).replace(/^idn-|(?<=uuid)\d$/, '');
  const named = isPasswordName(name)
    ? 'password'
    : snakeCase(name)
        .replace(/_at$|^(created|updated|modified)$/, '_date-time')
        .split('_')
        .at(-1)!;
  const described = DESCRIBED_FORMATS.find(([words]) => words.test(description))?.[1];
  const shown = named === 'url' ? named : addressFormat(scalarText(example));
  return [declared, shown, named, described].find((each) => FORMAT_EXAMPLES.has(each ?? ''));
}

/** The format of a text that names a server or a person, and so must not be copied. */
export function addressFormat(text: string): string | undefined {
  if (text.includes('://')) return 'uri';
  if (/\w@\w/.test(text)) return 'email';
  if (/^\d+(\.\d+){3}/.test(text)) return 'ipv4';
  if (/^[\w-]+\.(ya?ml|json|txt|csv|pdf|png|jpe?g|html)$/.test(text)) return undefined;
  return /^([\w.-]+\.[a-z]{2,}|localhost)([:/]|$)/.test(text) ? 'hostname' : undefined;
}

export function isFreeText(name: string, schema: Schema): boolean {
  const { pattern, format, maxLength, writeOnly } = schema.keywords;
  if (schema.type !== 'string' || schema.choices.length > 0 || pattern || writeOnly) return false;
  if (schema.pathTemplate !== undefined) return false;
  if (format === 'binary' || Number(scalarText(maxLength) || Infinity) < FREE_TEXT_LENGTH_MIN) return false;
  return textFormat(name, schema) === undefined && !isIdName(name) && !isCredentialName(name);
}

export function scalarExample(name: string, schema: Schema): unknown {
  const { choices, type } = schema;
  const shown = [schema.keywords.default, schema.example].filter(isScalar);
  if (choices.length > 0) return literal(shown.find((each) => choices.includes(each)) ?? choices[0]);
  if (type === 'boolean') return shown[0] === true;
  if (type === 'integer' || type === 'number') return numberExample(schema, shown);
  return literal(textExample(name, schema, shown.map(String)));
}

/** A text of the document must not become a placeholder, which could read the user's environment. */
function literal(value: unknown): unknown {
  return typeof value === 'string' && value !== '{}' ? value.replace(/[{}]/g, '') : value;
}

function bound({ keywords }: Schema, name: string): number | undefined {
  return typeof keywords[name] === 'number' ? keywords[name] : undefined;
}

function numberExample(schema: Schema, shown: readonly unknown[]): number {
  const { exclusiveMinimum, exclusiveMaximum } = schema.keywords;
  const low = bound(schema, 'exclusiveMinimum') ?? bound(schema, 'minimum') ?? -Infinity;
  const high = bound(schema, 'exclusiveMaximum') ?? bound(schema, 'maximum') ?? Infinity;
  const step = bound(schema, 'multipleOf') || 1;
  const isAllowed = (value: number): boolean =>
    ((exclusiveMinimum ?? false) === false ? value >= low : value > low) &&
    ((exclusiveMaximum ?? false) === false ? value <= high : value < high);
  const [first, last] = [Math.ceil(low / step), Math.floor(high / step)];
  const multiples = [1, first, first + 1, last, last - 1].map((each) => each * step);
  const candidates = [...shown, ...multiples, (low + high) / 2];
  return candidates.filter((each): each is number => Number.isFinite(each)).find(isAllowed) ?? 1;
}

function textExample(name: string, schema: Schema, shown: readonly string[]): string {
  const [min, max] = [bound(schema, 'minLength') ?? 0, bound(schema, 'maxLength') ?? Infinity];
  if (min > TEXT_LENGTH_MAX) return todo(`text of ${min} characters`);
  const format = textFormat(name, schema) ?? '';
  // A server may reject an end that has passed, and the example of a document soon has.
  if (format.startsWith('date') && isEndName(name) && shown.every((each) => each.includes('T')))
    return FORMAT_EXAMPLES.get(format)!.replace(/^\d+/, '2037');
  const formatted = FORMAT_EXAMPLES.get(format);
  const mayCopy = !isCredentialName(name) && !/^(password|host|ip|ur|email|absolute)/.test(format);
  const given = shown.find(
    (each) =>
      /^([^\p{C}{}<>]{1,48}|\{\})$/u.test(each) &&
      !addressFormat(each) &&
      each.length >= min &&
      each.length <= max,
  );
  if (mayCopy && given !== undefined) return given;
  const pattern = scalarText(schema.keywords.pattern);
  if (formatted !== undefined && (pattern === '' || 'format' in schema.keywords))
    return formatted.padEnd(min, 'a');
  if (pattern === '') return PLAIN_TEXT.padEnd(min, 'a').slice(0, max);
  const matching = textMatching(pattern, min);
  if (matching === undefined) return todo('text that matches the pattern of this field');
  // An invented address may belong to someone else.
  return addressFormat(matching) === undefined ? matching : todo('an address of your own');
}

const PATTERN_TOKEN =
  /\[(?:\\.|[^\]\\])*\]|\\[pP]\{[^}]*\}|\\.|\((?:\?(?:<?[=!]|:|P?<\w+>))?|\{\d+,?\d*\}\??|[*+?]\??|./gs;
const CHARACTERS = ['a', 'A', '1', ...Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i))];

/**
 * Builds a text from the first alternative of each group, and ignores lookarounds. It never runs the whole
 * pattern, which could take exponential time.
 */
function textMatching(pattern: string, lengthMin: number): string | undefined {
  const groups = [{ parts: [] as string[], isDone: false }];
  for (const token of pattern.slice(0, TEXT_LENGTH_MAX).match(PATTERN_TOKEN) ?? []) {
    const group = groups.at(-1)!;
    if (token.startsWith('(')) groups.push({ parts: [], isDone: group.isDone || /[=!]$/.test(token) });
    else if (token === ')' && groups.length > 1) {
      groups.pop();
      groups.at(-1)!.parts.push(group.parts.join(''));
    } else if (token === '|') group.isDone = true;
    else if (group.isDone || /^([$^]|\\[bAzZ])$/.test(token)) continue;
    else if (/^([*+?]|\{\d)/.test(token)) {
      const part = group.parts.pop() ?? '';
      const count = /^[*+]/.test(token) ? Math.max(1, lengthMin) : Number(/\d+/.exec(token)?.[0] ?? 0);
      if ((part.length || 1) * count > TEXT_LENGTH_MAX) return undefined;
      group.parts.push(part.repeat(count));
    } else {
      const character = /^[[\\.]/.test(token) ? characterIn(token) : token;
      if (character === undefined) return undefined;
      group.parts.push(character);
    }
  }
  return groups[0]!.parts.join('') || PLAIN_TEXT;
}

function characterIn(characterClass: string): string | undefined {
  try {
    const expression = new RegExp(characterClass, /\\p\{/i.test(characterClass) ? 'u' : '');
    return CHARACTERS.find((each) => expression.test(each));
  } catch {
    return undefined;
  }
}

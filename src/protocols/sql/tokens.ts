/**
 * Splits SQL into tokens with the tokenizer of sql-formatter. A parser would reject all syntax that it does
 * not know, whereas tokens exist for any text, even one that is cut off.
 */
import { createRequire } from 'node:module';
import type { DialectOptions } from 'sql-formatter';

export type SqlDialect = 'postgres' | 'mysql';

export interface Token {
  /** `unreadable` may hide anything: an unclosed quote, a comment that MySQL runs, or a huge text's end. */
  readonly type: 'word' | 'quoted' | 'string' | 'number' | 'parameter' | 'symbol' | 'unreadable';
  readonly text: string;
  /** The text of a word in uppercase, or that of a symbol. Empty for other tokens. */
  readonly key: string;
  /** White space or a comment precedes the token. */
  readonly isSpaced: boolean;
  /** The index of a parameter's value. */
  readonly parameter: number | undefined;
}

/** The dialect's own words, in uppercase. */
export interface Vocabulary {
  readonly keywords: ReadonlySet<string>;
  readonly functionsAndTypes: ReadonlySet<string>;
}

interface Tokenizer {
  tokenize(text: string): { type: string; raw: string; start: number }[];
}

interface Library extends Record<SqlDialect, DialectOptions> {
  createTokenizer(options: DialectOptions['tokenizerOptions']): Tokenizer;
}

/** Bounds the time that one text takes. */
const CHARACTERS_MAX = 32 * 1024;
/** The library tries this after its own strings and comments, so it matches only those that do not end. */
const UNCLOSED = String.raw`(?:[Ee]?'|["\x60]|/\*|\$(?:[\p{L}_][\p{L}\w]*)?\$)[^]*`;
/** With these, every character belongs to some token, so the library never throws. */
const ODD_VALUE = String.raw`\d\w*|[^ -~\p{Alphabetic}]`;
const SYMBOLS = ['::', '||', ...'!#$%&:?@\\^{|}~[]'];

const TYPES: Readonly<Record<string, Token['type']>> = {
  IDENTIFIER: 'word',
  QUOTED_IDENTIFIER: 'quoted',
  STRING: 'string',
  NUMBER: 'number',
  VARIABLE: 'number',
  NUMBERED_PARAMETER: 'parameter',
  POSITIONAL_PARAMETER: 'parameter',
  CUSTOM_PARAMETER: 'unreadable',
};

const lexicons: Partial<Record<SqlDialect, Vocabulary & { readonly tokenizer: Tokenizer }>> = {};

function lexicon(dialect: SqlDialect): Vocabulary & { readonly tokenizer: Tokenizer } {
  if (lexicons[dialect] !== undefined) return lexicons[dialect];
  const library: Library = createRequire(import.meta.url)('#sql-tokenizer');
  const options = library[dialect].tokenizerOptions;
  const tokenizer = library.createTokenizer({
    ...options,
    underscoresInNumbers: false,
    operators: SYMBOLS,
    paramTypes: { ...options.paramTypes, custom: [{ regex: UNCLOSED }] },
    variableTypes: [{ regex: ODD_VALUE }],
  });
  lexicons[dialect] = {
    tokenizer,
    keywords: new Set(options.reservedKeywords),
    functionsAndTypes: new Set([...options.reservedFunctionNames, ...options.reservedDataTypes]),
  };
  return lexicons[dialect];
}

export function vocabulary(dialect: SqlDialect): Vocabulary {
  return lexicon(dialect);
}

/** Leaves out the comments. */
export function sqlTokens(sql: string, dialect: SqlDialect): Token[] {
  const tokens: Token[] = [];
  let [end, placeholders] = [0, 0];
  const add = (type: Token['type'], start: number, length: number): void => {
    const text = sql.slice(start, start + length);
    const key = type === 'word' || type === 'symbol' ? text.toUpperCase() : '';
    let parameter: number | undefined;
    if (type === 'parameter') parameter = text === '?' ? placeholders++ : Number(text.slice(1)) - 1;
    tokens.push({ type, text, key, isSpaced: start > end, parameter });
    end = start + length;
  };
  const input = sql.slice(0, CHARACTERS_MAX);
  for (const { type, raw, start } of lexicon(dialect).tokenizer.tokenize(input)) {
    if (type.endsWith('_COMMENT')) {
      if (dialect === 'mysql' && /^\/\*M?!/.test(raw)) add('unreadable', start, 0);
    } else if (type === 'NUMBER' && raw.startsWith('-')) {
      // The library takes the operator of `n - 1` for a sign.
      const digits = raw.slice(1).trimStart().length;
      add('symbol', start, 1);
      add('number', start + raw.length - digits, digits);
    } else add(TYPES[type] ?? 'symbol', start, raw.length);
  }
  if (sql.length > CHARACTERS_MAX) add('unreadable', end, 0);
  return tokens;
}

export function isValue(token: Token | undefined): boolean {
  return token?.type === 'string' || token?.type === 'number' || token?.type === 'parameter';
}

export function isIdentifier(token: Token | undefined): boolean {
  return token?.type === 'word' || token?.type === 'quoted';
}

/** Without quotes and in lowercase, so that `"t"` and `T` are the same table. */
export function normalized({ type, text }: Token): string {
  return (type === 'quoted' ? text.slice(1, -1) : text).toLowerCase();
}

/** Puts the tokens on one line, each as `render` returns it. */
export function joinedTokens(
  tokens: readonly Token[],
  render: (token: Token, index: number) => string,
): string {
  return tokens.map((token, i) => (token.isSpaced && i > 0 ? ' ' : '') + render(token, i)).join('');
}

/** Replaces each value with `?`, and a list of values of any length with one `?`. */
export function withoutValues(tokens: readonly Token[]): string {
  const text = joinedTokens(tokens, (token, i) => {
    if (token.type === 'string') return `${/^[A-Z&]*/i.exec(token.text)![0]}?`;
    if (token.type === 'quoted') return token.text.replace(/(?<!\w)\d[\w.]*/g, '?');
    if (token.key === '-' && tokens[i + 1]?.type === 'number' && !tokens[i + 1]!.isSpaced)
      return !token.isSpaced && /\w/.test(tokens[i - 1]?.text.at(-1) ?? '') ? '-' : '';
    return token.key === '' && token.text !== '' ? '?' : token.text;
  });
  return text
    .replace(/[^!-~]+/g, ' ')
    .replace(/\?(?: ?, ?\?)+/g, '?')
    .trim();
}

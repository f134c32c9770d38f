/**
 * Replaces the credentials in a finding. `***` would break a YAML file or a URL, so each credential gets a
 * stand-in that is at least as long. It is the same in every file, so a client and its server still agree.
 */
import path from 'node:path';
import { type EnvironmentMask, withoutCutParts } from '../../clients/environment-mask.ts';
import { formsOf, LENGTH_MIN } from '../../clients/secrets.ts';
import { singleQuoted } from '../../core/escaping/shell-word.ts';
import { SELF_EVIDENT } from '../../rca/traffic/credential-mask.ts';
import { MANIFESTS } from './manifests.ts';

/** Narrower than `SECRET_NAME`: replacing the value of `AUTH_METHOD` or `tokenUrl` would break a program. */
const NAME =
  '(pass(?:w(?:or)?d|phrase)?|secret|token|(?:api|access|private|secret|master|[a-z](?=_key))[-_]?key)';
const BARE = String.raw`([^\s"'\x60,;&\\\]}]+)`;
const IN_ANY_FILE = [
  String.raw`${NAME}["']?\]?[ \t]*(?::|={1,3}|!==?|\|\||\?\?)[ \t]*["'\x60]([^"'\x60\n]+)["'\x60]`,
  String.raw`--[\w-]{0,40}?${NAME}(?:=|\s+|["']?,\s*)["']?${BARE}`,
  // SQL has no sign between the keyword and the value.
  String.raw`\b(password|identified(?:\s+with\s+\w+)?\s+by)\s+'([^'\s]+)'`,
].map((source) => new RegExp(source, 'gi'));
/** In a program, a value without quotes is an expression. */
const IN_CONFIGURATION = new RegExp(String.raw`${NAME}(?:[ \t]*(?::-?|=)|\s+value:)[ \t]*["']?${BARE}`, 'gi');
const DIRECTIVE = new RegExp(String.raw`^[ \t]*[\w-]{0,40}?${NAME}[ \t]+${BARE}[ \t]*$`, 'gim');
const CREDENTIAL_NAME = new RegExp(`${NAME}$`, 'i');
const PASSWORD_NAME = /^(pass|secret|identified)/i;
const CONFIGURATION = /^[^.]*$|\.(ya?ml|conf|cnf|cfg|ini|properties|sh|env(\..*)?)$/;
/** A placeholder, a variable, a path, a flag or a switch. */
const NO_LITERAL = /^([$/?-]|\.\.?\/|(true|false|null|none)$)|\{/i;
/** It may also be the name of an image, a user or a field, or a port. */
const WORD = /^([A-Za-z][a-z]+([._A-Z][a-z]{2,})*|[A-Z_]+|\d{1,5})$/;

/** A value whose name is not next to it in a form that the patterns know, such as a setting of a run. */
export interface NamedValue {
  readonly file: string;
  readonly name: string;
  readonly value: string;
}

export class StandIns {
  /** The files with a possible credential that cannot be replaced without changing other text. */
  readonly doubtful = new Set<string>();
  readonly #masks: readonly EnvironmentMask[];
  /** Longest first, so that no part of a credential is left over. */
  readonly #literals: readonly string[];
  readonly #standIns = new Map<string, string>();

  /** `texts` are the contents of the files, by path. The masks know the credentials from other sources. */
  constructor(
    texts: ReadonlyMap<string, string>,
    masks: readonly EnvironmentMask[],
    named: readonly NamedValue[] = [],
  ) {
    this.#masks = masks;
    const found = [
      ...[...texts].flatMap(([file, text]) => literalsIn(file, text)),
      ...named.flatMap(asLiteral),
    ];
    const whole = [...texts.values()].join('\n');
    const literals = new Set<string>();
    for (const { file, value, isPassword } of found) {
      const uses = found.filter((each) => each.value === value).length;
      const isDistinct = !WORD.test(value) || (isPassword && whole.split(value).length - 1 === uses);
      if (value.length >= LENGTH_MIN && isDistinct) literals.add(value);
      else this.doubtful.add(file);
    }
    this.#literals = [...literals].sort((a, b) => b.length - a.length);
  }

  replaced(text: string): string {
    let result = text;
    for (const literal of this.#literals) {
      const standIns = spellingsOf(this.#standIn(literal));
      for (const [i, form] of spellingsOf(literal).entries()) result = result.replaceAll(form, standIns[i]!);
    }
    return this.#masks.reduce((masked, mask) => mask.text(masked, (form) => this.#standIn(form)), result);
  }

  /** For the steps of a run, in which an ellipsis may have cut a credential. */
  replacedInExcerpt(text: string): string {
    const rest = this.#literals.reduce(withoutCutParts, this.replaced(text));
    return this.#masks.reduce((masked, mask) => mask.excerpts(masked), rest);
  }

  #standIn(credential: string): string {
    if (!this.#standIns.has(credential))
      this.#standIns.set(credential, `Redacted${this.#standIns.size + 1}`.padEnd(credential.length, 'x'));
    return this.#standIns.get(credential)!;
  }
}

interface Literal {
  readonly file: string;
  readonly value: string;
  readonly isPassword: boolean;
}

/** The command of a report has its arguments in single quotes. */
function spellingsOf(credential: string): string[] {
  return [...formsOf(credential), singleQuoted(credential).slice(1, -1)];
}

function asLiteral({ file, name, value }: NamedValue): Literal[] {
  const field = CREDENTIAL_NAME.exec(name)?.[1];
  if (field === undefined || value === '' || NO_LITERAL.test(value)) return [];
  return [{ file, value, isPassword: PASSWORD_NAME.test(field) }];
}

function literalsIn(file: string, text: string): Literal[] {
  const name = path.basename(file);
  const patterns = CONFIGURATION.test(name) ? [IN_CONFIGURATION, DIRECTIVE, ...IN_ANY_FILE] : IN_ANY_FILE;
  // By position, because several patterns may match one value.
  const found = new Map<number, Literal>();
  for (const { 0: value, index } of text.matchAll(SELF_EVIDENT))
    found.set(index, { file, value, isPassword: true });
  for (const { 0: all, 1: field, 2: value, index } of patterns.flatMap((each) => [...text.matchAll(each)])) {
    // A manifest has entries such as `"jsonwebtoken": "^9.0.0"`.
    if (MANIFESTS.includes(name) && /^[\^~<>= ]*\d+\./.test(value!)) continue;
    const isPassword = PASSWORD_NAME.test(field!);
    found.set(index + all.lastIndexOf(value!), { file, value: value!, isPassword });
  }
  return [...found.values()].filter(({ value }) => !NO_LITERAL.test(value));
}

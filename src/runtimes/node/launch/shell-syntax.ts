/** Parses the part of the POSIX shell language that start scripts use. Anything else is rejected by name. */
import { LaunchError, UnsupportedError } from './node-command.ts';

export type Part = { readonly isQuoted: boolean } & (
  | { readonly text: string }
  | { readonly name: string; readonly operator?: string; readonly operand?: Word }
  | { readonly commands: readonly Command[] }
);
export type Word = readonly Part[];

/** `to` is a descriptor, or null for `/dev/null`. */
export type Redirection = { readonly from: number; readonly to: number | null };

export type Command =
  | { readonly kind: 'simple'; readonly words: Word[]; readonly redirections: Redirection[] }
  | { readonly kind: '&&' | '||'; readonly left: Command; readonly right: Command }
  | { readonly kind: '!'; readonly command: Command }
  | { readonly kind: '{' | '('; readonly body: Command[] }
  | { readonly kind: 'if'; readonly test: Command[]; readonly body: Command[]; readonly rest: Command[] }
  | { readonly kind: 'case'; readonly word: Word; readonly branches: readonly Branch[] };

interface Branch {
  readonly patterns: readonly Word[];
  readonly body: Command[];
}

const keyword = (names: string): RegExp => new RegExp(`(?:${names})(?=[\\s;&|()]|$)`, 'y');

const BLANK = /(?:[ \t]|\\\n)*(?:#.*)?/y;
const LINE_BREAKS = /(?:\s|\\\n|#.*)*/y;
const LIST_END = new RegExp(`$|\\)|;;|${keyword('then|elif|else|fi|esac|\\}').source}`, 'y');
const UNSUPPORTED = keyword('for|while|until|select|function');
const REDIRECTION = /([12&]?)(?:>&([12])|>>? *\/dev\/null)(?=[\s;&|)]|$)/y;
const PARAMETER = /\$(?:([A-Za-z_]\w*|[\d@*#?])|\{([A-Za-z_]\w*|\d+|[@*#?])(?:\}|(:?[-=?+])))/y;
const PLAIN = { word: /[^\s'"\\$`;&|<>()]+/y, '"': /[^"\\$`]+/y, '}': /[^}'"\\$`]+/y } as const;

/** `source` names the script in errors. */
export function parseShell(text: string, source: string): Command[] {
  return new Parser(text, source).script();
}

class Parser {
  readonly #text: string;
  readonly #source: string;
  #at = 0;

  constructor(text: string, source: string) {
    this.#text = text;
    this.#source = source;
  }

  script(): Command[] {
    const commands = this.#list();
    this.#expect(/$/y);
    return commands;
  }

  #peek(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    return pattern.exec(this.#text);
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    const match = this.#peek(pattern);
    this.#at += match?.[0].length ?? 0;
    return match;
  }

  #token(pattern: RegExp): string | undefined {
    this.#take(BLANK);
    return this.#take(pattern)?.[0];
  }

  #expect(pattern: RegExp): string {
    return this.#token(pattern) ?? this.#reject();
  }

  #reject(): never {
    const before = this.#text.slice(0, this.#at).split('\n');
    const where = this.#text.includes('\n') ? `line ${before.length} of ${this.#source}` : this.#source;
    const what = this.#peek(/\S{1,20}|\s/y)?.[0];
    if (what === undefined) throw new LaunchError(`${this.#source} ends in the middle of a command`);
    throw new UnsupportedError(`the shell syntax ${JSON.stringify(what)} in ${where} is not simulated`);
  }

  #list(): Command[] {
    const commands: Command[] = [];
    for (this.#take(LINE_BREAKS); this.#peek(LIST_END) === null; this.#take(LINE_BREAKS)) {
      let left = this.#command();
      for (let kind = this.#token(/&&|\|\|/y); kind !== undefined; kind = this.#token(/&&|\|\|/y)) {
        this.#take(LINE_BREAKS);
        left = { kind: kind as '&&' | '||', left, right: this.#command() };
      }
      commands.push(left);
      if (this.#peek(LIST_END) === null) this.#expect(/[;\n]/y);
    }
    return commands;
  }

  #command(): Command {
    const kind = this.#token(keyword('!|if|case|\\{')) ?? this.#token(/\((?!\()/y);
    if (kind === '!') return { kind, command: this.#command() };
    if (kind === 'if') return this.#if();
    if (kind === 'case') return this.#case();
    if (kind === '{' || kind === '(') {
      const body = this.#list();
      this.#expect(kind === '{' ? /\}/y : /\)/y);
      return { kind, body };
    }
    if (this.#peek(UNSUPPORTED) !== null) this.#reject();
    const [words, redirections]: [Word[], Redirection[]] = [[], []];
    for (; ; this.#take(BLANK)) {
      const [, from, to] = this.#take(REDIRECTION) ?? [];
      const word = from === undefined ? this.#parts('word') : [];
      if (from !== undefined)
        for (const each of from === '&' ? [1, 2] : [Number(from || 1)])
          redirections.push({ from: each, to: to === undefined ? null : Number(to) });
      else if (word.length > 0) words.push(word);
      else return words.length > 0 ? { kind: 'simple', words, redirections } : this.#reject();
    }
  }

  #if(): Command {
    const test = this.#list();
    this.#expect(keyword('then'));
    const body = this.#list();
    const next = this.#expect(keyword('elif|else|fi'));
    const rest = next === 'fi' ? [] : next === 'elif' ? [this.#if()] : this.#list();
    if (next === 'else') this.#expect(keyword('fi'));
    return { kind: 'if', test, body, rest };
  }

  #case(): Command {
    const operand = (): Word => {
      this.#take(BLANK);
      const word = this.#parts('word');
      return word.length > 0 ? word : this.#reject();
    };
    const word = operand();
    this.#expect(keyword('in'));
    const branches: Branch[] = [];
    for (this.#take(LINE_BREAKS); this.#token(keyword('esac')) === undefined; this.#take(LINE_BREAKS)) {
      this.#token(/\(/y);
      const patterns = [operand()];
      while (this.#expect(/[|)]/y) === '|') patterns.push(operand());
      branches.push({ patterns, body: this.#list() });
      this.#expect(/;;|(?=esac)/y);
    }
    return { kind: 'case', word, branches };
  }

  /** A word, or what precedes a closing quote or brace. */
  #parts(within: keyof typeof PLAIN, isQuoted = false): Part[] {
    const parts: Part[] = [];
    for (;;) {
      const plain = this.#take(PLAIN[within])?.[0];
      const next = plain === undefined ? this.#special(within, isQuoted) : [{ text: plain, isQuoted }];
      if (next === undefined) return parts;
      parts.push(...next);
    }
  }

  #special(within: keyof typeof PLAIN, isQuoted: boolean): Part[] | undefined {
    if (this.#take(/\\\n/y) !== null) return [];
    const [, literal] = isQuoted
      ? (this.#take(/\\([$`"\\])/y) ?? this.#take(/([\\'])/y) ?? [])
      : (this.#take(/\\(.)/y) ?? this.#take(/'([^']*)'/y) ?? []);
    if (literal !== undefined) return [{ text: literal, isQuoted: true }];
    if (within !== '"' && this.#take(/"/y) !== null) {
      const parts = this.#parts('"', true);
      this.#expect(/"/y);
      return parts.length > 0 ? parts : [{ text: '', isQuoted: true }];
    }
    const [, bare, braced, operator] = this.#take(PARAMETER) ?? [];
    const name = bare ?? braced;
    if (name !== undefined && operator === undefined) return [{ name, isQuoted }];
    if (name !== undefined) {
      const operand = this.#parts('}', isQuoted);
      this.#expect(/\}/y);
      return [{ name, operator: operator!, operand, isQuoted }];
    }
    const [, quoted] = this.#take(/`([^`\\]*)`/y) ?? [];
    if (quoted !== undefined) return [{ commands: parseShell(quoted, this.#source), isQuoted }];
    if (this.#take(/\$\((?!\()/y) !== null) {
      const commands = this.#list();
      this.#expect(/\)/y);
      return [{ commands, isQuoted }];
    }
    if (this.#take(isQuoted ? /\$(?=[\s"/])/y : /\$(?=[\s/]|$)/y) !== null) return [{ text: '$', isQuoted }];
    return this.#peek(/[$`'\\]/y) === null ? undefined : this.#reject();
  }
}

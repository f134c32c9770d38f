/** Expands the words of a shell command: parameters, command substitution and field splitting. */
import type { Job } from './job.ts';
import { UnsupportedError } from './node-command.ts';
import type { Command, Part, Word } from './shell-syntax.ts';

export const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;

/** What expansion needs from the shell. */
export interface Scope {
  readonly args: readonly string[];
  readonly rejectsUnset: boolean;
  get(name: string): string | undefined;
  set(name: string, value: string): void;
  outputOf(commands: readonly Command[]): Job<string>;
  /** Ends the shell with this error. */
  fail(message: string): never;
}

/** Null separates the arguments of `"$@"`. */
type Piece = { readonly text: string; readonly isQuoted: boolean } | null;

const GLOB = /[*?]|\[.+\]/;

function* piecesOf(word: Word, scope: Scope): Job<Piece[]> {
  const pieces: Piece[] = [];
  for (const part of word) pieces.push(...(yield* expand(part, scope)));
  return pieces;
}

function* expand(part: Part, scope: Scope): Job<Piece[]> {
  const { isQuoted } = part;
  if ('text' in part) return [part];
  if ('commands' in part) return [{ text: yield* scope.outputOf(part.commands), isQuoted }];
  const { name, operator = '', operand = [] } = part;
  const value = scope.get(name);
  const isMissing = value === undefined || (operator.startsWith(':') && value === '');
  const action = operator.at(-1);
  if (action === '+' ? !isMissing : action === '-' && isMissing)
    return [{ text: '', isQuoted }, ...(yield* piecesOf(operand, scope))];
  if (action === '+') return [{ text: '', isQuoted }];
  if (isMissing && action === '=') scope.set(name, yield* textOf(operand, scope));
  else if (isMissing && (action === '?' || (scope.rejectsUnset && !/[@*]/.test(name))))
    scope.fail(`${name}: ${(yield* textOf(operand, scope)) || 'parameter not set'}`);
  if (name === '@') return scope.args.flatMap((text) => [null, { text, isQuoted }]).slice(1);
  return [{ text: scope.get(name) ?? '', isQuoted }];
}

/** Without field splitting, as for an assignment. */
export function* textOf(word: Word, scope: Scope): Job<string> {
  const [first] = word;
  if (first !== undefined && 'text' in first && !first.isQuoted && /^(\w+=)?~/.test(first.text))
    throw new UnsupportedError(`the shell syntax "~" is not simulated`);
  return (yield* piecesOf(word, scope)).map((piece) => piece?.text ?? ' ').join('');
}

export function* fieldsOf(word: Word, scope: Scope): Job<string[]> {
  const fields: (string | undefined)[] = [undefined];
  const append = (text: string) => fields.push((fields.pop() ?? '') + text);
  for (const piece of yield* piecesOf(word, scope)) {
    if (piece === null) fields.push(undefined);
    else if (piece.isQuoted) append(piece.text);
    else
      for (const [i, text] of piece.text.split(/[ \t\n]+/).entries()) {
        if (i > 0) fields.push(undefined);
        if (text !== '') append(text);
        const field = fields.at(-1) ?? '';
        // A word such as `DEBUG=app:*` or `--host=[::]` matches no file, and so stays as it is.
        if ((GLOB.test(text) || /^~|\{.*,.*\}/.test(field === text ? text : '')) && !field.includes('='))
          throw new UnsupportedError(`the shell pattern ${JSON.stringify(field)} is not simulated`);
      }
  }
  return fields.filter((field) => field !== undefined);
}

/** Whether a pattern of `case` matches. */
export function* matches(pattern: Word, text: string, scope: Scope): Job<boolean> {
  const sources = (yield* piecesOf(pattern, scope)).map((piece) =>
    (piece?.text ?? ' ').replace(piece?.isQuoted ? /\W/g : /\[!?[\w-]+\]|\W/g, (token) => {
      if (piece?.isQuoted || !/^[*?[]/.test(token)) return `\\${token}`;
      if (token === '[') throw new UnsupportedError(`the shell pattern "${piece!.text}" is not simulated`);
      return token === '*' ? '.*' : token === '?' ? '.' : token.replace('!', '^');
    }),
  );
  return new RegExp(`^${sources.join('')}$`, 's').test(text);
}

/** Only a name that is written out, and not quoted, makes a word an assignment. */
export function isAssignment([first]: Word): boolean {
  return first !== undefined && 'text' in first && !first.isQuoted && ASSIGNMENT.test(first.text);
}

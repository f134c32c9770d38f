/**
 * Parses argv into a command and its options. yargs tokenizes; the errors are ours, one line with the
 * nearest name and never a page of help.
 */
import { existsSync } from 'node:fs';
import yargs from '#yargs';
import { isYamlFile } from '../core/compose-files.ts';
import { BadInputError } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { type CommandSpec, optionsOf, takesOf } from './command.ts';
import { COMMANDS } from './commands.ts';
import { type GivenValue, type OptionSpecs, Options } from './options/option.ts';
import { ownArguments } from './own-arguments.ts';
import { commandsWithOption, suggestCommand, suggestOption } from './suggestions.ts';

const HELP_HINT = '"faultline --help" lists the commands';

/** The output of yargs: positional arguments under `_`, everything else by name. */
interface Tokens {
  readonly _: readonly (string | number)[];
  readonly [name: string]: unknown;
}

export interface Parsed {
  readonly spec: CommandSpec;
  readonly options: Options;
}

/** Throws `BadInputError`. */
export async function parse(words: readonly string[]): Promise<Parsed> {
  // Options may precede the command, so a first pass with the options of all commands finds it.
  const [first] = COMMANDS.some(({ name }) => name === words[0])
    ? words
    : (await tokenize(words, COMMANDS))._;
  const name = first === undefined ? undefined : String(first);
  const spec = COMMANDS.find((each) => each.name === name);
  if (spec === undefined) throw notACommand(name);
  const { argv, command } = await withoutCommand(words, spec);
  // Options first: the value of an unknown one may look like a surplus argument.
  const named = optionsFrom(argv, spec);
  const options = new Options([...positionalsFrom(argv._.slice(1).map(String), spec), ...named, ...command]);
  return { spec, options };
}

async function withoutCommand(
  words: readonly string[],
  spec: CommandSpec,
): Promise<{ argv: Tokens; command: [string, GivenValue][] }> {
  const own = spec.takesCommand === true ? ownArguments(words) : words;
  const argv = await tokenize(own, [spec]);
  const items = words.slice(own.length + 1);
  if (items.length === 0) return { argv, command: [] };
  // In `debug -- RUN`, the separator only protects the argument.
  if (argv._.length === 1 && items.length === 1) return { argv: await tokenize(words, [spec]), command: [] };
  return { argv, command: [['--', { text: items.join(' '), items, where: 'the command' }]] };
}

async function tokenize(words: readonly string[], commands: readonly CommandSpec[]): Promise<Tokens> {
  const parser = yargs()
    .locale('en')
    .help(false)
    .version(false)
    .fail((message, error) => {
      throw new BadInputError('bad-option', message ?? error.message, error);
    })
    .parserConfiguration({
      'camel-case-expansion': false,
      'boolean-negation': false,
      'dot-notation': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'strip-aliased': true,
    });
  for (const [name, { short, takes }] of commands.flatMap((spec) => Object.entries(optionsOf(spec)))) {
    parser.option(name, {
      ...(short === undefined ? {} : { alias: short }),
      ...(takes === undefined ? { boolean: true } : {}),
    });
  }
  return (await parser.parse([...words])) as Tokens;
}

function notACommand(word: string | undefined): BadInputError {
  if (word === undefined) return new BadInputError('missing-command', `name a command; ${HELP_HINT}`);
  const near = suggestCommand(word);
  return new BadInputError('unknown-name', unknown({ kind: 'command', typed: word, near, hint: HELP_HINT }));
}

function positionalsFrom(words: readonly string[], spec: CommandSpec): [string, GivenValue][] {
  const names = Object.keys(spec.positionals);
  if (spec.takesMany === true && words.length > 0)
    return [
      [names[0]!, { text: words.join(','), items: words.flatMap(itemsOf), where: names[0]!.toUpperCase() }],
    ];
  if (spec.takesRest === true && words.length >= names.length) {
    const rest = words
      .slice(names.length - 1)
      .map((word) => quoted(word))
      .join(' ');
    const texts = [...words.slice(0, names.length - 1), rest];
    return texts.map((text, i) => [names[i]!, { text, where: names[i]!.toUpperCase() }]);
  }
  const extra = words[names.length];
  if (extra !== undefined) throw unexpected(extra, spec, words);
  return words.map((text, i) => [names[i]!, { text, where: names[i]!.toUpperCase() }]);
}

/** A comma separates names, unless it is part of the name of a file. */
function itemsOf(word: string): string[] {
  return existsSync(word) ? [word] : word.split(',');
}

function unexpected(word: string, spec: CommandSpec, words: readonly string[]): BadInputError {
  const general =
    spec.takesCommand === true
      ? 'a command comes after "--"'
      : 'lists are written without spaces, as in partition,kill';
  const hint =
    'target' in spec.positionals && words.every(isYamlFile)
      ? `several Compose files are written as ${words.join(':')}, and so are manifests`
      : general;
  const takes = takesOf(spec).length === 0 ? 'only' : `${takesOf(spec).join(' ')} and`;
  const message = `unexpected argument "${word}": ${spec.name} takes ${takes} options (${hint})`;
  return new BadInputError('unexpected-argument', message);
}

function optionsFrom(argv: Tokens, spec: CommandSpec): [string, GivenValue][] {
  const specs: OptionSpecs = optionsOf(spec);
  const given: [string, GivenValue][] = [];
  for (const [name, value] of Object.entries(argv)) {
    if (name === '_' || name === '$0' || value === undefined) continue;
    const option = specs[name];
    if (option === undefined) throw unknownOption(name, spec);
    given.push([name, { text: textOf(value, option.list === true), where: `--${name}` }]);
  }
  return given;
}

/** For a repeated option the last value wins; lists are concatenated. */
function textOf(value: unknown, list: boolean): string | true {
  if (Array.isArray(value)) return list ? value.map(String).join(',') : textOf(value.at(-1), list);
  return typeof value === 'boolean' ? value || 'false' : String(value);
}

function unknownOption(name: string, spec: CommandSpec): BadInputError {
  const typed = name.length === 1 ? `-${name}` : `--${name}`;
  const near = name.length === 1 ? undefined : suggestOption(name, spec);
  const others = commandsWithOption(name);
  const of = ` of ${spec.name}${others.length > 0 ? `; it is an option of ${others.join(', ')}` : ''}`;
  const hint = `"faultline ${spec.name} --help-all" shows all`;
  return new BadInputError('unknown-name', unknown({ kind: 'option', typed, of, near, hint }));
}

interface Unknown {
  readonly kind: string;
  readonly typed: string;
  /** A qualifier, such as ` of test`. */
  readonly of?: string;
  readonly near: string | undefined;
  /** Shown if no name is close. */
  readonly hint: string;
}

function unknown({ kind, typed, of = '', near, hint }: Unknown): string {
  return `unknown ${kind} "${typed}"${of}; ${near === undefined ? hint : `did you mean "${near}"?`}`;
}

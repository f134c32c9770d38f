/** Lays out --help. It does not use the parser, so that help appears without loading one. */
import { type CommandSpec, optionsOf, takesOf } from './command.ts';
import { COMMAND_GROUPS, COMMANDS, OVERVIEW } from './commands.ts';
import type { OptionSpec } from './option.ts';

const INDENT = 2;
const GAP = 2;
const DOC_COLUMNS_MIN = 30;

/** The page of all commands. */
export function overview(columns: number): string {
  const rowOf = (spec: CommandSpec): Row => ({
    left: [spec.name, ...takesOf(spec)].join(' '),
    doc: spec.summary,
  });
  const leftColumns = widest(COMMANDS.map(rowOf));
  return [
    'faultline COMMAND [options]',
    '',
    'Chaos testing for distributed systems: inject faults, record histories, check and replay them.',
    ...Object.entries(COMMAND_GROUPS).flatMap(([heading, specs]) => [
      '',
      heading,
      ...table(specs.map(rowOf), columns, leftColumns),
    ]),
    '',
    OVERVIEW,
  ].join('\n');
}

/** The page of one command. */
export function helpOf(spec: CommandSpec, columns: number): string {
  const positionals = Object.entries(spec.positionals).map(([name, doc]) => ({
    left: name.toUpperCase(),
    doc,
  }));
  const groups = sectionsOf(spec).map(([heading, options]) => ({
    heading,
    rows: options.map(([name, option]) => ({
      left: optionText(name, option),
      doc: option.doc,
    })),
  }));
  const rows = [...positionals, ...groups.flatMap((group) => group.rows)];
  const leftColumns = widest(rows);
  return [
    ['faultline', spec.name, ...takesOf(spec), '[options]'].join(' '),
    '',
    spec.summary,
    '',
    ...table(positionals, columns, leftColumns),
    ...groups.flatMap((group) => ['', group.heading, ...table(group.rows, columns, leftColumns)]),
    '',
    spec.epilogue,
  ].join('\n');
}

type Section = readonly [heading: string, options: readonly (readonly [string, OptionSpec])[]];

function sectionsOf(spec: CommandSpec): Section[] {
  const { common = [] } = spec;
  const all = optionsOf(spec);
  const sections: Section[] = [
    ['Common:', common.map((name) => [name, all[name]!])],
    ...Object.entries(spec.groups).map(
      ([heading, options]): Section => [
        heading,
        Object.entries(options).filter(([name]) => !common.includes(name)),
      ],
    ),
  ];
  return sections.filter(([, options]) => options.length > 0);
}

/** `-c, --concurrency N`, padded if there is no short name. */
function optionText(name: string, { short, takes }: OptionSpec): string {
  const letter = short === undefined ? '    ' : `-${short}, `;
  return `${letter}--${name}${takes === undefined ? '' : ` ${takes}`}`;
}

interface Row {
  readonly left: string;
  readonly doc: string;
}

function widest(rows: readonly Row[]): number {
  return Math.max(0, ...rows.map(({ left }) => left.length));
}

/** Two columns; long text wraps within the second. */
function table(rows: readonly Row[], columns: number, leftColumns: number): string[] {
  const start = INDENT + leftColumns + GAP;
  const room = Math.max(DOC_COLUMNS_MIN, columns - start);
  return rows.flatMap(({ left, doc }) => {
    const [first = '', ...rest] = wrapped(doc, room);
    const head = `${' '.repeat(INDENT)}${left.padEnd(leftColumns)}${' '.repeat(GAP)}${first}`;
    return [head, ...rest.map((line) => ' '.repeat(start) + line)];
  });
}

function wrapped(text: string, room: number): string[] {
  const lines = [''];
  for (const word of text.split(' ')) {
    const line = lines.at(-1)!;
    if (line !== '' && line.length + 1 + word.length > room) lines.push(word);
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`;
  }
  return lines;
}

/** Lays out --help. It does not use the parser, so that help appears without loading one. */

import { wrapLine } from '../text/wrap.ts';
import { type CommandSpec, optionsOf, takesOf } from './command.ts';
import { COMMAND_GROUPS, COMMANDS, OVERVIEW } from './commands.ts';
import { TIME_DOC } from './options/common-options.ts';
import { type OptionSpec, visibleOptions } from './options/option.ts';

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
    ...prose(
      'Chaos testing for distributed systems: inject faults, record histories, check and replay them.',
      columns,
    ),
    ...Object.entries(COMMAND_GROUPS).flatMap(([heading, specs]) => [
      '',
      heading,
      ...table(specs.map(rowOf), columns, leftColumns),
    ]),
    '',
    ...prose(OVERVIEW, columns),
  ].join('\n');
}

/** The page of one command. */
export function helpOf(spec: CommandSpec, columns: number, showsAll: boolean): string {
  const sections = sectionsOf(spec);
  const omitted =
    showsAll || spec.common === undefined ? [] : sections.splice(1).flatMap(([, options]) => options);
  const positionals = Object.entries(spec.positionals).map(([name, doc]) => ({
    left: name.toUpperCase(),
    doc,
  }));
  const groups = sections.map(([heading, options]) => ({
    heading,
    rows: options.map(([name, option]) => ({
      left: optionText(name, option),
      doc: option.doc,
    })),
  }));
  const rows = [...positionals, ...groups.flatMap((group) => group.rows)];
  const leftColumns = widest(rows);
  const notes = [
    ...(rows.some(({ left }) => left.includes(' TIME')) ? [TIME_DOC] : []),
    ...(omitted.length === 0
      ? []
      : [`"faultline ${spec.name} --help-all" shows ${omitted.length} more options.`]),
  ];
  return [
    ['faultline', spec.name, ...takesOf(spec), '[options]'].join(' '),
    '',
    ...prose(spec.summary, columns),
    '',
    ...table(positionals, columns, leftColumns),
    ...groups.flatMap((group) => ['', group.heading, ...table(group.rows, columns, leftColumns)]),
    '',
    ...(notes.length === 0 ? [] : [...prose(notes.join('\n'), columns), '']),
    ...prose(spec.epilogue, columns),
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
        visibleOptions(options).filter(([name]) => !common.includes(name)),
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
  return rows.flatMap(({ left, doc }) =>
    wrapLine(
      `${' '.repeat(INDENT)}${left}`.padEnd(start) + doc,
      Math.max(columns, start + DOC_COLUMNS_MIN),
      start,
    ),
  );
}

/** Wraps every line but the commands of the examples. */
function prose(text: string, columns: number): string[] {
  return text
    .split('\n')
    .flatMap((line) => (line.startsWith('  faultline ') ? line : wrapLine(line, columns)));
}

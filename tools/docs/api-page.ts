/** Generates docs/reference/api.md from the package's entry points and their doc comments. */
import { declarationOf, type Export, entryPoints, isDeprecated, type ReadFile } from './exports.ts';

const ENTRY_POINTS = [
  [
    '[`faultline/checkers`](#faultlinecheckers)',
    'check a history that you recorded',
    '[Checking histories](../guides/checking-histories.md)',
  ],
  [
    '[`faultline/testing`](#faultlinetesting)',
    'run scenarios from a script or any test runner',
    '[Vitest](../guides/vitest.md)',
  ],
  [
    '[`faultline/vitest`](#faultlinevitest)',
    'run scenarios from vitest, with matchers for `expect`',
    '[Vitest](../guides/vitest.md)',
  ],
  [
    '[`faultline`](#faultline)',
    'write a target, workload, nemesis, checker or report',
    '[Writing a client](../guides/writing-a-client.md), ' +
      '[Writing a simulated target](../guides/writing-a-simulated-target.md)',
  ],
];

const HEAD = `# API

This page lists what the package exports. It has four entry points, all of them ES modules with TypeScript
declarations. A linked name leads to its source, which has the full documentation. \`npm run docs\` generates
this page.

| Entry point | Use it to | Guide |
| --- | --- | --- |
${ENTRY_POINTS.map((cells) => `| ${cells.join(' | ')} |`).join('\n')}`;

/** The first topic whose pattern matches the declaring file takes an export. */
const TOPICS: readonly (readonly [string, RegExp])[] = [
  ['Checkers', /^checkers\/(?!lib\/models)/],
  ['Models', /^checkers\/lib\/models\//],
  ['History files', /^src\/formats\//],
  ['Assertions', /assertion/],
  ['Server targets', /^src\/(target\/(server|compose|client)|core\/client|roles\/)/],
  ['Durable state', /^src\/env\/durable\//],
  ['Message codecs', /^src\/env\/wire\//],
  ['Simulated targets', /^src\/(env\/|target\/|core\/(node|setting|state-invariant|time)\.)/],
  ['Workloads and generators', /^src\/core\/(generator|context|workload|simplifier|plan|random)/],
  ['Nemeses', /^src\/core\/(faults\/|cluster|node-exits|eventual|maybe-promise)/],
  [
    'Histories and verdicts',
    /^src\/core\/(history\/(op|history)|log-line|verdict\/(anomalies|checker|invariant|verdict))\./,
  ],
  ['Errors', /^src\/core\/errors\./],
  ['Scenarios and results', /^src\/core\/(scenario|hosts|verdict\/run-result)\./],
  ['Reports and suite results', /^src\/views\//],
  ['Other', /./],
];

/** Topics whose functions another page describes, so that their signatures suffice here. */
const DESCRIBED_IN: Readonly<Record<string, string>> = {
  Checkers: 'The [catalog](catalog.md#checkers) says what each checks and reports.',
  Assertions: '[Assertions](assertions.md) describes these functions.',
};

/** A first sentence shorter than this says too little alone. */
const SUMMARY_LENGTH_MIN = 20;

/** The first sentence of a doc comment. */
function summaryOf(doc: string): string {
  const ends = [...doc.matchAll(/\.(?= [A-Z`(]|$)/g)].map(({ index }) => index + 1);
  return doc.slice(0, ends.find((end) => end >= SUMMARY_LENGTH_MIN) ?? doc.length);
}

/** The name of the export whose options these are, if their comment says no more than that. */
function optionsFor({ doc }: Export): string | undefined {
  return /^Options of `(\w+)`\.$/.exec(doc)?.[1];
}

function linkTo({ name, parameters, file }: Export, options?: Export): string {
  const typed = parameters?.map((each) =>
    each.replace(/^options\??$/, options ? `$&: ${options.name}` : '$&'),
  );
  const usage = typed === undefined ? name : `${name}(${typed.join(', ')})`;
  return `[\`${usage}\`](../../${file})`;
}

/**
 * A line for each value, and then the names of the types, which an editor describes where they are used.
 * The type of a function's options is named in the line of that function.
 */
function blocksOf(topic: string, list: readonly Export[]): string[] {
  const optionsOf = ({ name, parameters }: Export) =>
    parameters?.some((each) => /^options\??$/.test(each))
      ? list.find((each) => optionsFor(each) === name)
      : undefined;
  const named = list.map(optionsOf);
  const values = list.filter(({ isType }) => !isType);
  const types = list.filter((each) => each.isType && !named.includes(each));
  const elsewhere = DESCRIBED_IN[topic];
  const summary = ({ doc }: Export) => (elsewhere === undefined ? `: ${summaryOf(doc)}` : '');
  return [
    elsewhere ?? '',
    values.map((each) => `- ${linkTo(each, optionsOf(each))}${summary(each)}`).join('\n'),
    types.length === 0 ? '' : `Types: ${types.map((each) => linkTo(each)).join(',\n')}.`,
  ].filter((block) => block !== '');
}

/** What the entry point declares itself, in full; then an index of the names that it re-exports. */
export function section(read: ReadFile, all: readonly Export[]): string[] {
  const supported = all
    .filter((each) => !isDeprecated(each))
    .toSorted((a, b) => Number(a.isType) - Number(b.isType) || a.name.localeCompare(b.name, 'en'));
  const undocumented = supported.filter(({ doc }) => doc === '').map(({ name, file }) => `${name} (${file})`);
  if (undocumented.length > 0) throw new Error(`exported without a doc comment: ${undocumented.join(', ')}`);
  const own = supported.filter(({ file }) => file.startsWith('src/api/'));
  const topicOf = ({ file }: Export) => TOPICS.find(([, files]) => files.test(file))![0];
  const detailed = own.flatMap((each) => [
    `### ${each.name}`,
    each.doc,
    `\`\`\`ts\n${declarationOf(read, each)}\n\`\`\``,
  ]);
  const indexed = TOPICS.flatMap(([topic]) => {
    const list = supported.filter((each) => !own.includes(each) && topicOf(each) === topic);
    return list.length === 0 ? [] : [`### ${topic}`, ...blocksOf(topic, list)];
  });
  const deprecated = all.filter(isDeprecated).map(({ name }) => `\`${name}\``);
  const footer = [
    '### Deprecated',
    'These exports keep working, but avoid them in new code. Each is internal or has been renamed.',
    deprecated.toSorted((a, b) => a.localeCompare(b, 'en')).join(',\n'),
  ];
  return [...detailed, ...indexed, ...(deprecated.length === 0 ? [] : footer)];
}

export function apiPage(read: ReadFile): string {
  const entries = entryPoints(read);
  const sectionOf = (entry: string) => [`## ${entry}`, ...section(read, entries.get(entry)!)];
  const blocks = [
    HEAD,
    ...sectionOf('faultline/checkers'),
    ...sectionOf('faultline/testing'),
    '## faultline/vitest',
    'This entry point exports everything in `faultline/testing`, and adds the matchers `toBeValid()` and\n' +
      '`toFind(type)` to `expect`. It needs `vitest`, which is an optional peer dependency.',
    ...sectionOf('faultline'),
  ];
  return `${blocks.join('\n\n')}\n`;
}

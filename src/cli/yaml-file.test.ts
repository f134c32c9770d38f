import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readYaml } from '../catalog/yaml-file.ts';
import { YAML_BYTES_MAX, YAML_DEPTH_MAX } from '../core/limits.ts';
import { readSchedule } from './options/schedule-file.ts';
import { readSuite } from './suite/suite-file.ts';

const dir = mkdtempSync(path.join(tmpdir(), 'yaml-file-'));
afterAll(() => rmSync(dir, { recursive: true }));

function fileOf(content: string | Uint8Array): string {
  const file = path.join(dir, 'input.yaml');
  writeFileSync(file, content);
  return file;
}

const read = (content: string | Uint8Array) =>
  readYaml({ file: fileOf(content), option: 'FILE', code: 'bad' });
const levels = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');

describe('input that would exhaust the stack or the memory', () => {
  it.each([
    ['flow nesting', `a: ${'['.repeat(100_000)}`, /line 1: values are nested deeper than 64/],
    ['block nesting', '- '.repeat(100_000), /line 1: values are nested deeper than 64/],
    ['indentation', levels(200, (i) => `${' '.repeat(i)}a:`), /line 6\d: values are nested deeper/],
    ['a chain of aliases', `- &a0 x\n${levels(99, (i) => `- &a${i + 1} [*a${i}]`)}`, /nested deeper/],
    ['doubling aliases', `- &a0 x\n${levels(40, (i) => `- &a${i + 1} [*a${i}, *a${i}]`)}`, /aliases expand/],
    [
      'doubling merges',
      `- &a0 {}\n${levels(30, (i) => `- &a${i + 1} {<<: [*a${i}, *a${i}]}`)}`,
      /aliases expand/,
    ],
    ['many aliases', `- &a x\n${'- *a\n'.repeat(1001)}`, /line 1002: there are more than 1000 aliases/],
    ['a cycle', 'a: &a [*a]', /line 1: the alias \*a has no complete anchor/],
    ['size', '#'.repeat(YAML_BYTES_MAX + 1), /exceeds the limit of 1048576 bytes/],
  ])('is rejected: %s', async (_, text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it('does not include nesting up to the limit', async () => {
    const text = `${'['.repeat(YAML_DEPTH_MAX)}1${']'.repeat(YAML_DEPTH_MAX)}`;
    expect(JSON.stringify((await read(text)).value)).toBe(text);
  });
});

const TEXT = 'name: é\nnodes: 3\n';

it.each([
  ['a byte order mark', `\uFEFF${TEXT}`],
  ['CRLF', TEXT.replaceAll('\n', '\r\n')],
  ['CR', TEXT.replaceAll('\n', '\r')],
  ['UTF-16LE', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16()],
])('a file with %s has the same content and lines', async (_, content) => {
  const yaml = await read(content);
  expect([yaml.value, yaml.lineOf(['nodes'])]).toEqual([{ name: 'é', nodes: 3 }, 2]);
});

describe('a suite', () => {
  it('can share fields through anchors, and keeps the spelling of a setting', async () => {
    const text = `tests:
  - &base { targets: raft, nemeses: [kill, [kill, pause]], set: { version: 1.10 } }
  - { <<: *base, name: long, time-limit: 60 }`;
    const [first, second] = (await readSuite(fileOf(text))).tests;
    expect(first!.options.pairs('set')).toEqual({ version: '1.10' });
    expect(second!.error('wrong').message).toMatch(/line 3: wrong$/);
    expect(second).toMatchObject({
      name: 'long',
      targets: ['raft'],
      nemeses: ['kill', 'kill,pause'],
    });
    expect(second!.options.number('time-limit')).toBe(60);
    expect(second!.options.pairs('set')).toEqual({ version: '1.10' });
  });

  it.each([
    ['tests:\n  - seeds: 3', 'line 2: "targets" is missing, as in "- { targets: all, seeds: 20 }"'],
    ['tests:\n  - raft', 'line 2: an item of tests must be a map, as in'],
    ['tests:\n  - targets: raft\n    rotate: yes', 'line 3: rotate must be true or false, not "yes"'],
    ['tests:\n  - targets: []', 'line 2: targets must be a name or a list of names, not []'],
    ['tests:\n  - targets: raft\n    constructor: 1', 'line 3: unknown field "constructor"'],
    ['regressions:\n  - a.json\n  - 7', 'line 3: an item of regressions must be the path of a shrunk run'],
    ['name: a\n---\nname: b', 'line 2: a second YAML document starts here'],
    ['```yaml\ntests: []\n```', 'line 1: remove the Markdown code fence'],
    ['name:\u00a0a\nbudget: 5', 'line 1: the line has a no-break space'],
    ['tests:\n  - targets: raft\n\tseeds: 5', 'line 3: the line is indented with a tab'],
    ['', 'line 1: the file must be a map, as in'],
  ])('is rejected with its line: %j', async (text, message) => {
    await expect(readSuite(fileOf(text))).rejects.toThrow(message);
  });
});

it('a schedule keeps the line and the settings of each fault', async () => {
  const { faults } = await readSchedule(
    fileOf('# faults\n- { at: 0, fault: clock, on: n1, for: 2, offsetMs: -5 }'),
  );
  expect(faults).toEqual([
    { atS: 0, forS: 2, fault: 'clock', on: ['n1'], settings: { offsetMs: -5 }, line: 2 },
  ]);
  await expect(readSchedule(fileOf('- { at: 0, fault: packet, for: 2, delay: { s: 2 } }'))).rejects.toThrow(
    'line 1: "delay" must be a number, a text',
  );
});

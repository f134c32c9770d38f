import { expect, it } from 'vitest';
import { conclusionLines } from './explain/console.ts';
import { findingMarkdown } from './finding.ts';
import { findingTitle } from './finding-title.ts';

const library = (name) => ({ name, version: '1.0', source: 'npm' });
const FINDING = {
  failure: { checker: 'node-exits', type: 'node-exit' },
  severity: 'crash',
  faults: [{ kind: 'step', variant: 'reset' }, { kind: 'reset' }],
  cause: { summary: 'Shrunk.', anomaly: 'node n1 exited: uncaught Error', findings: [], story: { rows: [] } },
  versions: ['orm', ...'abcdefgh'].map(library),
  keyPackages: [library('orm')],
  ...{ on: 'sim', isShrunk: true, copied: [], omitted: [], variables: [], install: [] },
  ...{ reproduce: 'faultline test', reproduces: true },
};

it.each([
  [{}, 'A process exits after a connection reset, with the npm package orm 1.0'],
  [
    { faults: [], keyPackages: [library('a'), library('b'), { ...library('redis'), source: 'pip' }] },
    'A process exits without any fault, with the npm packages a 1.0, b 1.0 and the Python package redis 1.0',
  ],
  [{ faults: [{ kind: 'disk-full' }] }, 'A process exits after a full disk, with the npm package orm 1.0'],
  [{ keyPackages: [...'abcd'].map(library), faults: [] }, 'A process exits without any fault'],
  [{ keyPackages: [], faults: [], shrunkNodeCount: 1 }, 'A process exits on 1 node without any fault'],
  [
    { keyPackages: [], faults: [{ kind: 'dns' }, {}, { kind: 'kill' }] },
    'A process exits after several faults',
  ],
  [
    {
      severity: 'loss',
      keyPackages: [],
      versions: [{ name: 'db', version: 'SHA-256 0', source: 'program' }],
    },
    'An operation that was acknowledged to its client is lost after a connection reset, with db',
  ],
])('has a short title for %j', (fields, title) => {
  expect(findingTitle({ ...FINDING, ...fields })).toBe(title);
});

it('shows the key packages and the anomaly, and folds the other packages', () => {
  const [shown, folded] = findingMarkdown(FINDING).split('<details>');
  for (const text of ['| orm | 1.0 | npm |', 'uncaught Error', '## Expected behaviour', '## Control'])
    expect(shown).toContain(text);
  expect(shown).not.toContain('| a |');
  expect(folded).toContain('| a |');
  expect(folded).not.toContain('| orm |');
});

it("does not let a package's name become markup", () => {
  const markdown = findingMarkdown({ ...FINDING, keyPackages: [library('<b>\n# [x](y)')] });
  expect(markdown.split('\n')[0]).toMatch(/package &lt;b&gt; \\# \\\[x\\\]\\\(y\\\) 1\.0$/);
});

it.each([
  [undefined, /^The cause of the shrunk run .* following cause\.\n\nOriginal\.\n\nOutcome\.$/],
  [{ stage: 'unknown' }, /^The cause of the shrunk run .* following cause\.\n\nOriginal\.\n\nOutcome\.$/],
  [{ stage: 'committed' }, /^Shrunk\.\n\nOutcome\.\n\n.* before shrinking\.\n\nOriginal\.$/],
])('opens with the best-known cause if the shrunk run has the diagnosis %j', (diagnosis, expected) => {
  const conclusions = { conclusion: ['Shrunk.', 'Outcome.'], originalConclusion: ['Original.'], diagnosis };
  const markdown = findingMarkdown({ ...FINDING, cause: { ...FINDING.cause, ...conclusions } });
  expect(markdown.split(/## Conclusion|## Steps/)[1].trim()).toMatch(expected);
});

it.each([
  ['unknown', expect.stringMatching(/^The cause of the shrunk run was not recognized/), false],
  ['committed', 'Shrunk.', true],
])('marks steps only for the printed conclusion, as the console does: %s', (stage, first, isMarked) => {
  const step = { kind: 'message', atMs: 1, lanes: ['a', 'b'], title: 'GET', emphasis: 'main' };
  const cause = {
    ...FINDING.cause,
    ...{ conclusion: ['Shrunk.', 'Outcome.'], originalConclusion: ['Original.'], diagnosis: { stage } },
    steps: { steps: [step], frames: [], addresses: [], omitted: 1 },
  };
  const [markdown, lines] = [findingMarkdown({ ...FINDING, cause }), conclusionLines(cause)];
  expect(lines.slice(0, 2)).toEqual(['Outcome.', first]);
  for (const text of [markdown, lines.join()]) expect(text.includes('> marks')).toBe(isMarked);
  expect(markdown).not.toContain('see the report');
});

it('says what a reproduction prints, and asks the reporter for the tarball', () => {
  const markdown = findingMarkdown(FINDING);
  expect(markdown).toContain('prints INVALID and "node-exit"');
  expect(markdown).toContain("_Reporter: attach faultline's tarball");
  expect(markdown).not.toMatch(/checker|repository/);
});

it.each([true, false])('explains the simulator and shrinking only if they were used: %s', (isUsed) => {
  const markdown = findingMarkdown({ ...FINDING, isShrunk: isUsed, reproduces: isUsed || null });
  for (const text of ['times are simulated', 'faultline shrinks'])
    expect(markdown.includes(text)).toBe(isUsed);
});

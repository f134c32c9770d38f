/** Every output of a night tells the same story about a failure as the report that it links to. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { failureTitle, mainReport } from '../../src/views/suite-failure.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { FORGETFUL } from '../cli/modules.ts';
import { nightly } from '../tiers.ts';

const example = (name) =>
  readFileSync(new URL(`../../examples/http-service/${name}`, import.meta.url), 'utf8');
/** Without markup, escapes and line breaks, which differ between the outputs. */
const lettersOf = (text) => text.replace(/<\/?\w[^<>]*>|&#?\w+;/g, '').replace(/[^a-z\d]/gi, '');

function userWithUnsyncedServer() {
  return new InProcessUser({
    'target.ts': example('target.ts'),
    'server.mjs': example('server.mjs').replace('  fsyncSync(directory);', ''),
    's.yaml': `shrink: 3600
tests:
  - { targets: ./target.ts, nemeses: power, seeds: 20, time-limit: 2, recovery: 3, rate: 15,
      nemesis-interval: 0.3, op-timeout: 0.5, concurrency: 2 }`,
  });
}

async function expectOneStory(user, night) {
  const dir = `runs/suites/${night}`;
  const { stdout } = await user.run(`suite s.yaml --night ${night} --out ${dir} --results ${night}.md -j 1`);
  await user.run(`serve --export site-${night}`);
  const [failure] = JSON.parse(user.read(`${dir}/outcome.json`)).failures;
  const report = path.join(dir, mainReport(failure));
  const files = [
    `${night}.md`,
    `${dir}/index.html`,
    `${dir}/failures/${failure.id}.md`,
    `site-${night}/index.html`,
  ];
  expect(failure.conclusion.length).toBeOneOf([1, 2, 3]);
  for (const text of [stdout, ...files.map((file) => user.read(file))]) {
    expect(lettersOf(text)).toContain(lettersOf(failureTitle(failure)));
    for (const sentence of failure.conclusion) expect(lettersOf(text)).toContain(lettersOf(sentence));
  }
  const hero = lettersOf(/<h1>.*?<\/header>/s.exec(user.read(report))[0]);
  expect(hero).toContain(lettersOf(failure.headline));
  for (const sentence of failure.conclusion) expect(hero).toContain(lettersOf(sentence));
  expect(stdout).toContain(`${report}\n\n`);
  return failure;
}

nightly(() => {
  it('a shrunk failure is told by its steps, when it is new and when only its retry finds it', async () => {
    const user = userWithUnsyncedServer();
    const first = await expectOneStory(user, 'one');
    // With hardly any load, the search misses the failure.
    user.write(
      's.yaml',
      user.read('s.yaml').replace('seeds: 20', 'seeds: 1').replace('rate: 15', 'rate: 0.01'),
    );
    const second = await expectOneStory(user, 'two');
    for (const { conclusion } of [first, second]) expect(conclusion.join()).toContain('server.mjs:');
    expect(second).toMatchObject({ isNew: false, signature: first.signature, cells: [] });
  }, 600_000);
});

it.each([0, 3600])('with %i s for shrinking, a failure is told alike everywhere', async (shrinkS) => {
  const test = '{ targets: ./t.mjs, nemeses: none, seeds: 1, time-limit: 1, recovery: 1, rate: 20 }';
  const user = new InProcessUser({ 't.mjs': FORGETFUL, 's.yaml': `shrink: ${shrinkS}\ntests: [${test}]` });
  const { shrunk } = await expectOneStory(user, 'one');
  expect(shrunk === null).toBe(shrinkS === 0);
});

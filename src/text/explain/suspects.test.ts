import { expect, it } from 'vitest';
import { suspectsOf } from './suspects.ts';

it("quotes a default import by the source's name for it, and compares the responses", () => {
  const within = { name: 'load', file: 'test/fixtures/default-import.mjs', line: 3 };
  const site = { text: 'import_node_fs.default.existsSync(name)', line: 3, within };
  const blame = {
    suspects: [{ site, kind: 'false', responses: [98, 100] }],
    seeds: { runs: 1, failing: 1 },
    sample: 'seeds',
  };
  expect(suspectsOf(blame)[0].evidence).toMatch(/^With `files\.existsSync\(name\)` in line 3/);
  expect(suspectsOf(blame)[0].evidence).toContain('98 responses with the patch, and 100 without it');
});

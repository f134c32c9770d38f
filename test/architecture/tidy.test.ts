/**
 * Runs the project's design and style rules. Each rule has a file in `test/architecture/` with its
 * rationale, and is itself tested there with samples that violate it.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { catalogPage } from './catalog-page.ts';
import { comments } from './comments.ts';
import { cycles } from './cycles.ts';
import { deadFiles, testOnlyFiles } from './dead-files.ts';
import { withFaultTable } from './fault-table.ts';
import { layering } from './layers.ts';
import { libraries } from './libraries.ts';
import { limitsPage } from './limits-page.ts';
import { lineLength } from './line-length.ts';
import { lockFile } from './lock-file.ts';
import { moduleState } from './module-state.ts';
import { nondeterminism } from './nondeterminism.ts';
import { printing } from './printing.ts';
import { formatViolation, Project, type Rule } from './project.ts';
import { quotes } from './quotes.ts';
import { suiteSchema } from './suite-schema.ts';
import { brokenLinks, machineTexts } from './texts.ts';

const project = Project.read(fileURLToPath(new URL('../..', import.meta.url)));

const RULES: Readonly<Record<string, Rule>> = {
  'layers import only what the architecture allows': layering,
  'imports make no cycles': cycles,
  'each library has one home, and node:* is for code that touches the machine': libraries,
  'programs and pure code are deterministic': nondeterminism,
  'modules keep no state': moduleState,
  'only the command prints and exits': printing,
  'lines are short': lineLength,
  'files and the SDK are documented': comments,
  'every file is used': deadFiles,
  'what only tests use is set apart': testOnlyFiles,
  'no text names a machine or a registry': machineTexts,
  'the lock file is whole': lockFile,
  'links between pages lead somewhere': brokenLinks,
  'pages quote code as it stands': quotes,
};

describe('the project is tidy:', () => {
  it.each(Object.entries(RULES))('%s', (_, rule) => {
    expect(rule(project).map(formatViolation)).toEqual([]);
  });

  it('the schema of suites says what the command takes', async () => {
    const schema = `${JSON.stringify(suiteSchema())}\n`;
    const message = 'docs/suite.schema.json is out of date: run "npm run docs"';
    await expect(schema, message).toMatchFileSnapshot('../../docs/suite.schema.json');
  });

  it('the limits page says what the code enforces', async () => {
    const message = 'docs/reference/limits.md is out of date: run "npm run docs"';
    await expect(limitsPage(project), message).toMatchFileSnapshot('../../docs/reference/limits.md');
  });

  it('the catalog page says what the plug-ins say', async () => {
    const page = await catalogPage();
    const message = 'docs/reference/catalog.md is out of date: run "npm run docs"';
    await expect(page, message).toMatchFileSnapshot('../../docs/reference/catalog.md');
  });

  it('the fault model says what the deployments support', async () => {
    const file = '../../docs/reference/fault-model.md';
    const page = await withFaultTable(readFileSync(new URL(file, import.meta.url), 'utf8'), new Catalog());
    await expect(page, 'the fault model is out of date: run "npm run docs"').toMatchFileSnapshot(file);
  });
});

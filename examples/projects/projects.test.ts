/** The examples load, and the findings page lists them. Running them needs their third-party programs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';

const pathOf = (file: string): string => path.join(import.meta.dirname, file);
const page = readFileSync(pathOf('../../docs/findings.md'), 'utf8');
const projects = readdirSync(import.meta.dirname, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map((entry) => entry.name);

function filesIn(directory: string): string[] {
  if (!existsSync(pathOf(directory))) return [];
  return readdirSync(pathOf(directory)).map((name) => `${directory}/${name}`);
}

describe.each(projects)('%s', (project) => {
  const target = `${project}/target.yaml`;
  const [findings, controls] = [filesIn(`${project}/findings`), filesIn(`${project}/controls`)];

  it('has a target that loads', async () => {
    const { plugin } = await new Catalog().target(pathOf(target));
    expect(Object.keys(plugin.clients)).not.toEqual([]);
  });

  it('has its target, findings and controls linked from the findings page', () => {
    for (const file of [target, ...findings, ...controls])
      expect(page).toContain(`(../examples/projects/${file})`);
  });

  it('says how each finding is reported, and has a control if it has a finding', () => {
    for (const file of findings) expect(readFileSync(pathOf(file), 'utf8')).toMatch(/^# Reported as: .+$/m);
    expect(controls.length > 0).toBe(findings.length > 0);
  });
});

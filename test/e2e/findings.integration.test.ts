/** Each third-party server is documented with its findings and controls, which the nightly tier runs. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { filesOf, ROOT } from './findings.ts';

const catalog = new Catalog();
const workloads = new Set(catalog.names('workload'));
const servers = await catalog.all('server');

describe.each(servers.map((server) => [server.name, server] as const))('server %s', (name, server) => {
  it('has a description, and supports only workloads that exist', () => {
    expect(server.summary).toMatch(/\w+ \w+/);
    expect(existsSync(path.join(ROOT, 'targets/external', name, 'README.md'))).toBe(true);
    for (const workload of Object.keys(server.clients)) expect(workloads).toContain(workload);
  });

  it('has findings and controls, all listed on the findings page', () => {
    const page = readFileSync(path.join(ROOT, 'docs/findings.md'), 'utf8');
    for (const files of [filesOf(name, 'findings'), filesOf(name, 'controls')]) {
      expect(files).not.toEqual([]);
      for (const file of files) expect(page).toContain(path.basename(file));
    }
  });
});

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { Catalog } from '../catalog.ts';
import { entriesOf } from './listing.ts';

const BUILT = new URL('../../dist/bundle/manifest.json.gz', import.meta.url);

function manifestFile(text: string): URL {
  const file = path.join(scratchDirectory('faultline-manifest-'), 'manifest.json.gz');
  writeFileSync(file, gzipSync(text));
  return pathToFileURL(file);
}

it('uses a manifest only while it names the plug-ins that exist', async () => {
  const catalog = new Catalog();
  const files = catalog.files();
  expect(files).toContain('nemeses/kill.js');
  expect(files.some((file) => file.startsWith('targets/raft/bugs/'))).toBe(true);
  const entries = { nemeses: [{ json: { name: 'stored' }, lines: [] }] };
  const listed = (text: string) => entriesOf('nemeses', catalog, manifestFile(text));
  expect(await listed(JSON.stringify({ files, entries }))).toEqual(entries.nemeses);

  const built = JSON.parse(gunzipSync(readFileSync(BUILT)).toString()).entries.nemeses;
  expect(await listed(JSON.stringify({ files: files.slice(1), entries }))).toEqual(built);
  expect(await listed('{')).toEqual(built);
});

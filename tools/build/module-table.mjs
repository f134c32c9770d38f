/** Writes the table from which src/startup.ts takes the conversion of each compiled module. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

const NOT_LOADED = /^tools[\\/]|[\\/]testing[\\/]/;

export async function writeModuleTable(dist) {
  const read = (file) => readFileSync(path.join(dist, file), 'utf8');
  const load = (file) => import(pathToFileURL(path.join(dist, file)).href);
  const { checksum, ModuleTable } = await load('src/startup/module-table.js');
  const { convert } = await load('src/startup/convert.js');
  const files = readdirSync(dist, { recursive: true }).filter(
    (file) => file.endsWith('.js') && !NOT_LOADED.test(file),
  );
  // Parsing every module takes seconds, so the build reuses the last table of the same converter.
  const converter = checksum(read('src/startup/convert.js') + read('src/startup/conversion.js'));
  const kept = path.join(dist, `../.cache/modules-${converter}.txt`);
  mkdirSync(path.dirname(kept), { recursive: true });
  new ModuleTable(kept, convert).write(kept, files.sort().map(read));
  copyFileSync(kept, path.join(dist, 'bundle/modules.txt'));
}

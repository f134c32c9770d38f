/** Sets in a JSON file. Each request reads the file, and an add replaces it with write-file-atomic. */
import { readFile } from 'node:fs/promises';
import writeFileAtomic from 'write-file-atomic';
import { serial } from '../serial.mjs';
import { addTo, serveSets } from '../set-server.mjs';
import { syncDirectory, writeDurably } from '../write-durably.mjs';

const FILE = 'sets.json';
const WRITERS = {
  library: writeFileAtomic,
  'library-and-directory-sync': (path, text) => writeFileAtomic(path, text).then(() => syncDirectory('.')),
  durable: writeDurably,
};
const write = WRITERS[process.env.WRITER];
const inTurn = serial();

async function load() {
  try {
    return JSON.parse(await readFile(FILE, 'utf8'));
  } catch (error) {
    if (error.code === 'ENOENT') return {};
    throw error;
  }
}

// The previous process may have been killed between its rename and its directory sync.
await syncDirectory('.');

serveSets({
  add: (key, element) =>
    inTurn(async () => {
      const sets = await load();
      addTo(sets, key, element);
      await write(FILE, JSON.stringify(sets, null, 2));
    }),
  read: (key) => inTurn(async () => (await load())[key] ?? []),
});

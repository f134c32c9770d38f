/** Stores each tag of a post as an empty file. */
import { open, readdir, writeFile } from 'node:fs/promises';
import { serve } from '../serve.mjs';

const directory = await open('.');

serve({
  async add(post, tag) {
    await writeFile(`${post}_${tag}`, '');
    await directory.sync();
  },
  async read(post) {
    const files = (await readdir('.')).filter((file) => file.startsWith(`${post}_`));
    // The list may include a file that is not durable yet.
    await directory.sync();
    return files.map((file) => Number(file.split('_')[1]));
  },
});

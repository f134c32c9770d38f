/** write-file-atomic, which npm and many other tools use to replace files. */
import { setTarget } from '../set-target.ts';

export default setTarget('write-file-atomic', new URL('./server.mjs', import.meta.url), {
  doc: 'how the file is replaced',
  default: 'library',
  choices: ['library', 'library-and-directory-sync', 'durable'],
});

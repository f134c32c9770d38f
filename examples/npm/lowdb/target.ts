/** lowdb, which writes its file with steno. */
import { setTarget } from '../set-target.ts';

export default setTarget('lowdb', new URL('./server.mjs', import.meta.url), {
  doc: "lowdb's own adapter, or one that syncs the file and its directory",
  default: 'steno',
  choices: ['steno', 'durable'],
});

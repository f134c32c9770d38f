/** Sets on top of the store. Version 2 renames a field of the records, from `element` to `value`. */
import { serve } from './serve.mjs';

const FORMATS = {
  old: { write: (element) => ({ element }), read: (record) => record.element },
  // It reads the old records, but version 1 cannot read the new ones.
  renamed: { write: (value) => ({ value }), read: (record) => record.value ?? record.element },
  // It writes both fields for as long as version 1 may run.
  both: { write: (value) => ({ value, element: value }), read: (record) => record.value ?? record.element },
};
const { write, read } = FORMATS[process.env.VERSION];

serve(async ({ method, url }) => {
  const [, key, element] = url.split('/');
  const body = method === 'POST' ? JSON.stringify(write(Number(element))) : undefined;
  const response = await fetch(`http://${process.env.STORE}/${key}`, { method, body });
  if (!response.ok) throw new Error(`the store responded with status ${response.status}`);
  return [...new Set((await response.json()).map(read))].filter((each) => each !== undefined);
});

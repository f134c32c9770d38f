/** The database: `POST /KEY` appends a record, and `GET /KEY` returns all of them. It is never upgraded. */
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { serve } from './serve.mjs';

const directory = openSync('.', 'r');

serve(async (request) => {
  const file = `${request.url.slice(1)}.jsonl`;
  const added = request.method === 'POST' ? `${await text(request)}\n` : null;
  const stored = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (added !== null) {
    writeFileSync(`${file}.new`, stored + added, { flush: true });
    renameSync(`${file}.new`, file);
  }
  // A read syncs too, because a crash may have come between a rename and its sync.
  fsyncSync(directory);
  const lines = added === null ? stored.split('\n') : [];
  return lines.filter(Boolean).map((line) => JSON.parse(line));
});

/** The database: `POST /KEY` appends a record, and `GET /KEY` returns all of them. It is never upgraded. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { serve } from './serve.mjs';

serve(async (request) => {
  const file = `${request.url.slice(1)}.jsonl`;
  if (request.method === 'POST') appendFileSync(file, `${await text(request)}\n`, { flush: true });
  const lines = request.method === 'GET' && existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter(Boolean).map((line) => JSON.parse(line));
});

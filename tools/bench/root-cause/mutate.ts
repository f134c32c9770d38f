/** A loader hook for `--import`, which applies the mutant in its URL as that module is loaded. */
import { type LoadHook, register } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import type { Mutant } from '../../mutation/sample.ts';

const { file, mutation } = JSON.parse(new URL(import.meta.url).searchParams.get('mutant')!) as Mutant;

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context);
  if (!url.endsWith(`/dist/${file}`)) return loaded;
  const code = String(loaded.source);
  const { start, end, text } = mutation;
  const lineBreaks = (part: string) => part.split('\n').length;
  // Lines stay where they are.
  const filler = '\n'.repeat(lineBreaks(code.slice(start, end)) - lineBreaks(text));
  return { ...loaded, source: `${code.slice(0, start)}(${text}${filler})${code.slice(end)}` };
};

if (isMainThread) register(import.meta.url);

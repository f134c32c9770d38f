/** A long benchmark consists of named parts, of which `BENCH_PARTS=a,b` selects some. */
import type { Row } from '../main.ts';

type Part = () => readonly Row[] | Promise<readonly Row[]>;
export type Parts = Readonly<Record<string, Part>>;

export function selected(parts: Parts): Part[] {
  const all = Object.keys(parts);
  const names = process.env.BENCH_PARTS?.split(',') ?? all;
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined)
    throw new Error(`BENCH_PARTS: no part "${unknown}"; the parts are ${all.join(', ')}`);
  return names.map((name) => parts[name]!);
}

export async function rowsOf(parts: readonly Part[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const part of parts) {
    const found = await part();
    // A long benchmark that is interrupted still shows what it has measured.
    for (const row of found) console.error(JSON.stringify(row));
    rows.push(...found);
  }
  return rows;
}

/** Sequentially numbered files, NAME-000001, NAME-000002 …, with a suffix for their state. */
const DIGITS = 6;

export function numberedFile(name: string, number: number, suffix = ''): string {
  return `${name}-${String(number).padStart(DIGITS, '0')}${suffix}`;
}

/** The numbers of the files with this name and suffix, ascending. */
export function numbersOf(files: readonly string[], name: string, suffix = ''): number[] {
  const numbers: number[] = [];
  for (const file of files) {
    if (!file.startsWith(name) || !file.endsWith(suffix)) continue;
    const number = Number.parseInt(file.slice(name.length + 1), 10);
    if (file === numberedFile(name, number, suffix)) numbers.push(number);
  }
  return numbers;
}

/** Code coverage as an lcov tracefile. Each count is a number of seeds. */
import type { CoveredFile } from '../views/coverage.ts';

export function lcovOf(files: readonly CoveredFile[]): string {
  return files
    .filter(({ lines }) => lines.length > 0)
    .flatMap(recordOf)
    .map((line) => `${line}\n`)
    .join('');
}

function recordOf({ file, functions, lines }: CoveredFile): string[] {
  // The format identifies a function by its name, which ends at a comma.
  const uses = new Map<string, number>();
  const names = functions.map((each) => {
    const name = each.name.replaceAll(',', ' ');
    uses.set(name, (uses.get(name) ?? 0) + 1);
    return uses.get(name) === 1 ? name : `${name} (${uses.get(name)})`;
  });
  return [
    'TN:faultline',
    `SF:${file}`,
    ...functions.map(({ line }, i) => `FN:${line},${names[i]}`),
    ...functions.map(({ seeds }, i) => `FNDA:${seeds},${names[i]}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(({ seeds }) => seeds > 0).length}`,
    ...lines.map(([line, seeds]) => `DA:${line},${seeds}`),
    `LF:${lines.length}`,
    `LH:${lines.filter(([, seeds]) => seeds > 0).length}`,
    'end_of_record',
  ];
}

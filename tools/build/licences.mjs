/** The licence texts that must accompany the bundled libraries. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The licences of the packages that these files belong to. */
export function licencesOf(inputs) {
  const directories = inputs.flatMap(
    (file) => /^.*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0] ?? [],
  );
  return [...new Set(directories)]
    .sort()
    .map((directory) => {
      const { name, license, author } = JSON.parse(
        readFileSync(path.join(directory, 'package.json'), 'utf8'),
      );
      const file = readdirSync(directory).find((entry) => /^licen[sc]e/i.test(entry));
      const text =
        file === undefined ? `${license}, by ${author}\n` : readFileSync(path.join(directory, file));
      return `${name}\n\n${text}`;
    })
    .join('\n\n');
}

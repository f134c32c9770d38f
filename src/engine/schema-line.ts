/** The comment with which an editor finds the JSON Schema of a YAML file. */
import { existsSync } from 'node:fs';
import path from 'node:path';

const PACKAGE = path.join('node_modules', 'faultline');

/** The language server resolves the path from the directory of `file`. */
export function schemaLine(kind: 'target' | 'suite', file: string): string {
  const directory = path.resolve(path.dirname(file));
  const schema = path.join(installation(directory), 'docs', `${kind}.schema.json`);
  return `# yaml-language-server: $schema=${path.relative(directory, schema).split(path.sep).join('/')}`;
}

/** A workspace may have the package in an ancestor. Without one, it is where npm would install it. */
function installation(directory: string): string {
  const candidate = path.join(directory, PACKAGE);
  if (existsSync(candidate)) return candidate;
  const parent = path.dirname(directory);
  return parent === directory ? path.resolve(PACKAGE) : installation(parent);
}

/** The target `a.yaml:b.yaml`: Compose files or manifests in order, written as in `COMPOSE_FILE`. */

export const COMPOSE_FILE_SEPARATOR = ':';

/** The names that Compose looks for in a directory. */
export const DEFAULT_COMPOSE_FILES: readonly string[] = [
  'compose.yaml',
  'compose.yml',
  'docker-compose.yml',
  'docker-compose.yaml',
];

export function isYamlFile(name: string): boolean {
  return /\.ya?ml$/i.test(name);
}

export function isDataFile(name: string): boolean {
  return isYamlFile(name) || /\.json$/i.test(name);
}

/** The files of such a list. Any other name stands for itself. */
export function filesIn(target: string): string[] {
  const files = target.split(COMPOSE_FILE_SEPARATOR);
  return files.every(isDataFile) ? files : [target];
}

/** Adds an override file to those that Compose selects by itself. With `-f`, it selects none. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type ComposeProgram, type ModelSource, runCompose } from './cli.ts';
import { unescaped } from './model.ts';

/** In Compose's order of preference. */
const MAIN_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_NAMES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];
/** A project that shows the two variables as Compose sees them, whether they come from `.env` or from us. */
const PROBE = `
services:
  probe:
    image: probe
    environment: { files: "\${COMPOSE_FILE:-}", separator: "\${COMPOSE_PATH_SEPARATOR:-}" }
`;

export async function withOverrideFile(
  program: ComposeProgram,
  source: ModelSource,
  file: string,
): Promise<ModelSource> {
  if (source.files.length > 0) return { ...source, files: [...source.files, file] };
  const files = (await namedFiles(program, source)) ?? defaultFiles(source.directory);
  // With `-f`, Compose would look for `.env` only beside the first file, and not in the directory.
  const selection = { COMPOSE_FILE: [...files, file].join('\n'), COMPOSE_PATH_SEPARATOR: '\n' };
  return { ...source, environment: { ...source.environment, ...selection } };
}

async function namedFiles(
  program: ComposeProgram,
  { directory, environment }: ModelSource,
): Promise<string[] | undefined> {
  const args = ['-p', 'faultline', '-f', '-', 'config', '--format', 'json'];
  const output = await runCompose(program, { args, input: PROBE, directory, environment });
  const { files, separator }: Record<string, string> = JSON.parse(output).services.probe.environment;
  return files ? unescaped(files).split(unescaped(separator || path.delimiter)) : undefined;
}

/** Compose also searches the parent directories. */
function defaultFiles(directory: string): string[] {
  const [main, override] = [MAIN_NAMES, OVERRIDE_NAMES].map((names) =>
    names.map((name) => path.join(directory, name)).find((file) => existsSync(file)),
  );
  if (main !== undefined) return override === undefined ? [main] : [main, override];
  const parent = path.dirname(directory);
  return parent === directory ? [] : defaultFiles(parent);
}

/** Lists the test commands in a container through the engine's archive API, which needs no shell. */
import { pipeline } from 'node:stream/promises';
import type { Container } from 'dockerode';
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { commandKind, type TestCommand } from '../../../core/test-command.ts';
import { statusOf } from '../../docker/engine.ts';

export const TEST_DIRECTORY = '/opt/antithesis/test/v1';

export interface FoundCommand extends TestCommand {
  readonly template: string;
}

export async function findCommands(service: NodeId, container: Container): Promise<FoundCommand[]> {
  let archive: NodeJS.ReadableStream;
  try {
    // The trailing slash follows a symbolic link.
    archive = await container.getArchive({ path: `${TEST_DIRECTORY}/` });
  } catch (error) {
    if (statusOf(error) === 404) return [];
    throw error;
  }
  const entries = (await import('tar-stream')).extract();
  const files: TemplateFile[] = [];
  entries.on('entry', ({ name, type, mode = 0 }, content, next) => {
    const [, template = '', command = '', ...deeper] = name.split('/');
    if (type !== 'directory' && deeper.length === 0)
      files.push({ template, service, command, isExecutable: (mode & 0o111) !== 0 });
    content.on('end', next).resume();
  });
  await pipeline(archive, entries);
  return commandsAmong(files);
}

/** A file in the directory of a template. */
export interface TemplateFile extends FoundCommand {
  readonly isExecutable: boolean;
}

/** Throws `BadInputError` for a command that is not executable. */
export function commandsAmong(files: readonly TemplateFile[]): FoundCommand[] {
  return files
    .filter(({ template, command }) => commandKind(command) !== undefined && !template.startsWith('helper_'))
    .map(({ isExecutable, ...each }) => {
      if (isExecutable) return each;
      const message = `the test command ${pathOf(each)} of service "${each.service}" is not executable`;
      throw new BadInputError('bad-test-command', message);
    });
}

export function pathOf({ template, command }: FoundCommand): string {
  return `${TEST_DIRECTORY}/${template}/${command}`;
}

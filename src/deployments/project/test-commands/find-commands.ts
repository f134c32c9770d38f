/** Where a container has its test commands, and which of the files there are commands. */
import { BadInputError } from '../../../core/errors.ts';
import { commandKind, type TestCommand } from '../../../core/test-command.ts';

export const TEST_DIRECTORY = '/opt/antithesis/test/v1';

export interface FoundCommand extends TestCommand {
  readonly template: string;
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

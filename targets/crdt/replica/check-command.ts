/** Validates a command before anything is applied. The error says what is wrong and what is allowed. */
import type { Command } from '../requests.ts';
import { BadUpdateError } from '../types/data-type.ts';
import type { Slots } from '../types/slots.ts';
import { TYPES } from '../types/types.ts';

/** Maximum characters per update, so that one update cannot exhaust the memory of the replicas. */
const UPDATE_LENGTH_MAX = 64 << 10;
/** Maximum characters per request. Its updates are replicated in one batch, which must fit in a message. */
const REQUEST_LENGTH_MAX = 2 << 20;
const PATH_LENGTH_MAX = 16;

function lengthOf({ path, key, at, value }: Command): number {
  return path.reduce((sum, text) => sum + text.length, key.length + at.length + value.length);
}

export function checkRequestSize(commands: readonly Command[]): void {
  const length = commands.reduce((sum, command) => sum + lengthOf(command), 0);
  if (length > REQUEST_LENGTH_MAX)
    throw new BadUpdateError(`the request has ${length} characters; the limit is ${REQUEST_LENGTH_MAX}`);
}

export function checkCommand(command: Command, object: Slots): void {
  const { type, f, path } = command;
  const known = Object.hasOwn(TYPES, type) ? TYPES[type] : undefined;
  if (known === undefined)
    throw new BadUpdateError(`unknown data type "${type}"; the types are ${Object.keys(TYPES).join(', ')}`);
  if (f !== 'read' && !known.fs.includes(f))
    throw new BadUpdateError(
      `a ${type} does not support "${f}"; its operations are read, ${known.fs.join(', ')}`,
    );
  if (path.length > PATH_LENGTH_MAX)
    throw new BadUpdateError(`the path has ${path.length} nested maps; the limit is ${PATH_LENGTH_MAX}`);
  const length = lengthOf(command);
  if (length > UPDATE_LENGTH_MAX)
    throw new BadUpdateError(`the update has ${length} characters; the limit is ${UPDATE_LENGTH_MAX}`);
  if (f !== 'read') known.check?.(object, command);
}

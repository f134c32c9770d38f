/**
 * The entry point of the bundle that the code requires as `#redis-commands`. Agents decode Redis's commands
 * in containers, where no package is installed.
 */
export { getKeyIndexes } from '@ioredis/commands';
export { default as table } from '@ioredis/commands/built/commands.json' with { type: 'json' };

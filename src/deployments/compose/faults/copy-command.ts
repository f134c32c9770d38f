/**
 * `node copy-command.js REQUEST`, as root in a container, because only root can read a database's files and
 * keep their owners. Prints JSON: null, the problem, or the message of an error.
 */
import { writeSync } from 'node:fs';
import { messageOf } from '../../../core/errors.ts';
import { copyTrees } from './copy-tree.ts';

try {
  writeSync(1, JSON.stringify(copyTrees(JSON.parse(process.argv[2]!)) ?? null));
} catch (error) {
  writeSync(1, JSON.stringify(messageOf(error)));
}

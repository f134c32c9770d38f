/**
 * `node kill-command.js MARKER`, in the PID namespace of a service: kills a test command and its descendants.
 * The engine cannot signal an `exec`, and the image may have no `kill`.
 */
import { removeResources } from '../../linux/cleanup/resources.ts';

removeResources([{ kind: 'marked-processes', marker: process.argv[2]! }]);

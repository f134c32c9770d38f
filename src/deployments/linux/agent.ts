/**
 * The agent on a node's machine. It runs the node's process and injects the faults that the control process
 * requests. If the control process falls silent it heals them, and when its input ends it stops the node.
 */

import { sendToControl, serveAgent } from './agent/agent-process.ts';
import { AgentHandlers } from './agent/handlers.ts';

serveAgent(new AgentHandlers(sendToControl));

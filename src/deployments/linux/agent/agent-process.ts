/**
 * The main loop of an agent: answers the calls on standard input, heals all faults when the lease expires,
 * and cleans up and exits when the input ends.
 */

import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import { StartError } from '../../server/start-error.ts';
import { type FromAgent, formatLine, type ToAgent } from '../protocol.ts';
import { Lease } from './lease.ts';

export interface Agent {
  readonly handlers: Readonly<Record<string, (argument: never) => unknown>>;
  heal(): Promise<void>;
  close(): Promise<void>;
}

/** Sends a message to the control process. */
export function sendToControl(message: FromAgent): void {
  process.stdout.write(formatLine(message));
}

export function serveAgent(agent: Agent): void {
  let isExiting = false;
  const exit = async (): Promise<void> => {
    if (isExiting) return;
    isExiting = true;
    await agent.close().catch(() => {});
    process.exit(0);
  };
  const lease = new Lease({ onExpired: () => void agent.heal(), onAbandoned: exit });
  const lines = new LineSplitter((line) => {
    lease.renew();
    const message = JSON.parse(line) as ToAgent;
    if ('id' in message)
      void respond(message.id, () => agent.handlers[message.call]!(message.argument as never));
  });
  // A signal for the control process may reach the agent too. The agent ends with its standard input.
  for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => {});
  process.on('SIGTERM', exit);
  process.stdout.on('error', exit);
  process.stdin.setEncoding('utf8');
  process.stdin.on('data', (text: string) => lines.push(text));
  process.stdin.on('end', exit).on('error', exit);
}

async function respond(id: number, handle: () => unknown): Promise<void> {
  try {
    sendToControl({ id, answer: (await handle()) ?? null });
  } catch (error) {
    const code = error instanceof FaultlineError ? error.code : 'agent-failed';
    const ofStart = error instanceof StartError && { predicate: error.predicate, toInstall: error.toInstall };
    sendToControl({ id, code, errorText: messageOf(error), ...ofStart });
  }
}

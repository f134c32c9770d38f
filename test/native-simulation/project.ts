/** A project with Maelstrom nodes, and with the registers over HTTP and their client programs. */

import { cpSync } from 'node:fs';
import { expect } from 'vitest';
import { missingPrograms } from '../../src/runtimes/host-programs.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { CAN_RUN_GUESTS, withGuests } from '../conformance/native/guest.ts';
import { EXAMPLES } from '../maelstrom/examples.ts';

export const MAELSTROM =
  'maelstrom test --on sim --node-count 2 --time-limit 2 --rate 20 --seed 1 --no-report';
/** A pause outlasts the timeout, so clients are killed and replaced. */
const PAUSES = '--nemesis pause --nemesis-interval 0.5 --op-timeout 0.1';
const LOAD = '--on sim --time-limit 1.5 --recovery 1 --rate 10 --concurrency 2 --seed 1 --no-report';

/** The title and the options of a `describe`. */
export function needing(name, programs) {
  const missing = missingPrograms(programs);
  const title =
    missing.length === 0 ? withGuests(name) : `${name}: NOT TESTED, it needs ${missing.join(', ')}`;
  return { title, skip: !CAN_RUN_GUESTS || missing.length > 0, timeout: 300_000 };
}

export class Project extends InProcessUser {
  constructor() {
    super();
    for (const from of ['../fixtures/http-kv', '../fixtures/stdio'])
      cpSync(new URL(from, import.meta.url), this.dir, { recursive: true });
    cpSync(EXAMPLES, this.dir, { recursive: true, filter: (file) => !file.endsWith('__pycache__') });
  }

  /** Returns the target's file. */
  withClient(client) {
    const file = `./target-${Buffer.from(JSON.stringify(client)).toString('hex').slice(-80)}.ts`;
    const clients = JSON.stringify({ register: client });
    this.write(
      file,
      `import server from './my-server.ts';\nexport default { ...server, clients: ${clients} };`,
    );
    return file;
  }

  testClient(client) {
    return this.runJson(`test ${this.withClient(client)} ${LOAD} ${PAUSES}`);
  }

  async expectClientToWork(client) {
    const result = await this.testClient(client);
    expect(result, JSON.stringify(result)).toMatchObject({ valid: true });
    expect(result.counts.info).toBeGreaterThan(0);
    await this.expectReplay(result);
  }

  async expectReplay({ run, traceHash }) {
    expect((await this.run(`replay ${run}`)).stdout).toContain(`same trace hash ${traceHash}`);
  }
}

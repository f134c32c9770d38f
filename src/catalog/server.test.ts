import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ServerNode, ServerTarget } from '../target/server-target.ts';
import { checkedServer } from './server.ts';

const command = () => ({ run: ['server'] });
const COMMON = { name: 'mine', clients: {} };
const UNIFORM = { ...COMMON, nodeCount: 1, ports: [80], command };
const NODE = { id: 'n1' } as ServerNode;
const checked = (target: object) => checkedServer(target as ServerTarget, 'mine.ts');

describe("a user's server target", () => {
  it.each([
    [
      { ...COMMON, nodeCount: 1, ports: [80], comand: command },
      /mine\.ts: unknown field "comand"; did you mean "command"\?/,
    ],
    [{ ...UNIFORM, ports: [70_000] }, /ports\[0\] must be a port from 1 to 65535, not 70000/],
    [{ ...UNIFORM, startTimeoutS: '60' }, /startTimeoutS must be a number of seconds/],
    [{ ...UNIFORM, clients: { set: {} } }, /clients\.set/],
    [{ ...COMMON, nodeCount: 1, ports: [80] }, /"command" is missing/],
    [{ ...UNIFORM, roles: { db: { command } } }, /unknown field "nodeCount"/],
    [{ ...COMMON, roles: { '../db': { command } } }, /must be a lower-case name/],
    [{ ...COMMON, roles: { db: { command, cuont: 2 } } }, /did you mean "count"\?/],
    [{ ...COMMON, roles: { db: { command, after: ['bd'] } } }, /unknown role "bd"; did you mean "db"\?/],
    [{ ...COMMON, roles: { db: { command } }, clientRole: 'api' }, /unknown role "api"/],
    [
      { ...COMMON, roles: { a: { command, after: ['b'] }, b: { command, after: ['a'] } } },
      /a, b can never start/,
    ],
    [{ ...COMMON, roles: {} }, /at least one role/],
  ])('is rejected with the field that is wrong: %#', (target, message) => {
    expect(() => checked(target)).toThrow(message);
  });

  it.each([
    [{ runs: ['x'] }, /command\(n1\) returned an unknown field "runs"; did you mean "run"\?/],
    [{ run: 'x --port 80' }, /command\(n1\)\.run must be a list with a program and its arguments/],
    [{ run: ['x', undefined] }, /command\(n1\)\.run\[1\] must be a string/],
    [{ run: ['x'], files: { 'a/../../b': '' } }, /must stay inside the data directory/],
    [undefined, /command\(n1\) must be an object/],
  ])('has the result of its command validated: %#', (result, message) => {
    expect(() => checked({ ...UNIFORM, command: () => result }).command(NODE)).toThrow(message);
  });

  it('only gets a warning for a field that resembles an optional one', () => {
    const warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warning.mockRestore());
    checked({ ...UNIFORM, setup() {}, command: () => ({ run: ['x'], env: {} }) }).command(NODE);
    expect(warning.mock.calls.map(([message]) => message)).toEqual([
      expect.stringMatching(/ignores the field "setup" .* did you mean "setUp"\?/),
      expect.stringMatching(/ignores the field "env" .* did you mean "environment"\?/),
    ]);
  });

  it('may have fields of its own, with a warning unless they start with an underscore', () => {
    const warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warning.mockRestore());
    const target = checked({
      ...UNIFORM,
      port: 8080,
      _binary: 'db',
      command(this: { _binary: string; port: number }) {
        return { run: [this._binary, this.port], comment: 'the only process' };
      },
    });
    expect(target.command(NODE).run).toEqual(['db', 8080]);
    target.command(NODE);
    expect(warning.mock.calls.map(([message]) => message)).toEqual([
      expect.stringContaining('the field "port" of a server target'),
      expect.stringContaining('the field "comment" of a server command'),
    ]);
  });

  it('takes its node count, ports and commands from its roles', () => {
    const db = { count: 3, ports: [5432], command: () => ({ run: ['db'] }) };
    const target = checked({ ...COMMON, roles: { db, worker: { command } } });
    expect(target).toMatchObject({ nodeCount: 4, ports: [5432] });
    expect(target.command({ ...NODE, role: 'db' })).toEqual({ run: ['db'] });
  });

  it('may be an instance of a class with state of its own', () => {
    const instance = Object.assign(new (class {})(), UNIFORM, { pool: [] });
    expect(checked(instance)).toBe(instance);
  });
});

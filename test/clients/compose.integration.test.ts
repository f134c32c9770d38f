/** Descriptions under `x-faultline`. Loading them needs Compose, but no engine. */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { describedClientOf } from '../../src/target/described-client.ts';
import { User } from '../cli/user.ts';

const program = await findCompose().catch(() => undefined);

const PROJECT = `services:
  api: { image: api, expose: [8080] }
  worker: { image: worker }
x-faultline:
  clients:
    set:
      http: { add: 'PUT /{value}', read: { request: GET /, pattern: '(\\d+)$$' } }
    counter:
      redis: { role: worker, add: 'INCRBY c {value}', read: GET c }
`;

async function load(files) {
  const { dir } = new User(files);
  return (
    await new Catalog().target(
      Object.keys(files)
        .map((name) => `${dir}/${name}`)
        .join(':'),
    )
  ).plugin;
}

describe.runIf(program)(
  program ? 'x-faultline.clients' : 'NOT TESTED, Compose is not installed: clients',
  () => {
    it('keep their order and their dollar signs, and go to the only service with a port', async () => {
      const target = await load({ 'compose.yaml': PROJECT });
      expect([Object.keys(target.clients), target.clientRole]).toEqual([
        ['set', 'counter', 'test-commands'],
        'api',
      ]);
      expect(describedClientOf(target, 'set').description.http.read.pattern).toBe('(\\d+)$');
    });

    it('may be the short form of resources, whose mistakes keep their line', async () => {
      const short = `${PROJECT}  resources:\n    /notes: { title: a }\n`;
      const target = await load({ 'compose.yaml': short });
      expect(Object.keys(target.clients)[0]).toBe('resources');
      await expect(load({ 'compose.yaml': `${short}  accept: lag\n` })).rejects.toThrow(
        /line 12: x-faultline.accept must be one of/,
      );
    });

    it('keep the leading zero of a value in an example', async () => {
      const target = await load({
        'compose.yaml': `${PROJECT}  resources:\n    /shops: { zip: 01234, n: 7 }\n`,
      });
      const { example } = describedClientOf(target, 'resources').resources['/shops'];
      expect(example).toEqual({ zip: '01234', n: 7 });
    });

    it('may stand beside recovery bounds', async () => {
      const target = await load({
        'compose.yaml': `${PROJECT}  recoverWithinS: 20s\n  failoverWithinS: { worker: 5 }\n`,
      });
      expect(target).toMatchObject({ recoverWithinS: '20s', failoverWithinS: { worker: 5 } });
    });

    it('are reported with the file and the line that have the mistake', async () => {
      const override = 'x-faultline:\n  clients:\n    counter:\n      redis:\n        role: wroker\n';
      await expect(load({ 'compose.yaml': PROJECT, 'ci.yaml': override })).rejects.toThrow(
        /ci\.yaml, line 5: unknown role "wroker"; did you mean "worker"/,
      );
    });
  },
);

/** The ready-made roles with their real servers, from YAML targets. */
import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const TABLE = "-- It's a table; of elements.\nCREATE TABLE sets (\n\n  element integer\n);\n";
const READ = 'read: SELECT DISTINCT element FROM sets';
const SERVERS = [
  {
    use: 'postgres',
    program: '/usr/lib/postgresql',
    schema: `${TABLE}CREATE PROCEDURE put(n integer) LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO sets VALUES (n);

END $$;`,
    client: `postgres: { add: 'CALL put({value})', ${READ} }`,
  },
  {
    use: 'mariadb',
    program: '/usr/sbin/mariadbd',
    schema: `${TABLE}DELIMITER //
CREATE PROCEDURE put(n integer) BEGIN
  INSERT INTO sets VALUES (n);
END //`,
    client: `mysql: { add: 'CALL put({value})', ${READ} }`,
  },
  {
    use: 'redis',
    program: '/usr/bin/redis-server',
    client: "redis: { add: 'SADD s {value}', read: SMEMBERS s }",
  },
];

for (const { use, program, schema, client } of SERVERS) {
  const test = (words: string, sql = schema) => {
    const options = sql === undefined ? '' : 'schemaFile: tables.sql\ndatabase: shop\n';
    const target = `use: ${use}\n${options}clients: { set: { ${client}, check: false } }`;
    const user = new InProcessUser({ 'target.yaml': target, 'tables.sql': sql ?? '' });
    return user.runJson(`test target.yaml --rate 10 --seed 1 --no-report ${words}`);
  };
  const canRun = existsSync(program) && process.arch === 'x64';
  const name = canRun ? use : `${use}: NOT TESTED, needs ${program} on x86-64`;

  describe.runIf(canRun)(name, { timeout: 600_000 }, () => {
    it('serves as a real process', async () => {
      expect(await test('--on local -t 1')).toMatchObject({ valid: true });
    });

    it('loses nothing to kills, power failures and full disks', async () => {
      const faults = '--nemesis kill,power,disk-full --nemesis-interval 1 --recovery 15';
      expect(await test(`--on sim -t 12 ${faults}`)).toMatchObject({ valid: true });
    });

    if (schema !== undefined)
      it.each(['local', 'sim'])('reports an error in the schema with its line, on %s', async (on) => {
        const { valid, reasons } = await test(`--on ${on} -t 1`, `${TABLE}CREATE TABEL other (a integer);`);
        expect(reasons[0]).toMatch(/error in the schema, tables\.sql line 6: .*TABEL/);
        expect(valid).toBe('unknown');
      });
  });
}

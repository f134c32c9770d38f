/** The schema and the client descriptions that PostgreSQL and MariaDB share. */
import type { ClientDescription, SqlDescription } from '../../../src/index.ts';

export const SCHEMA = `
CREATE TABLE lists (id INT PRIMARY KEY, elements TEXT NOT NULL);
CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL);
CREATE TABLE sets (id INT NOT NULL, element INT NOT NULL, PRIMARY KEY (id, element));
INSERT INTO accounts VALUES (0, 10), (1, 10), (2, 10), (3, 10), (4, 10), (5, 10), (6, 10), (7, 10);
`;

const HAS_ROW = { not: { rows: 0 } };

export function sqlClients(protocol: 'postgres' | 'mysql'): Record<string, ClientDescription> {
  const database = protocol === 'postgres' ? 'postgres' : 'test';
  // These descriptions are known to fit, and their check would start the servers once more.
  const client = (operations: SqlDescription): ClientDescription => ({
    [protocol]: { isolation: '{settings.isolation}', database, ...operations },
    check: false,
  });
  const asText = protocol === 'postgres' ? '::text' : '';
  return {
    // A list is stored as text, so that an append is one statement without a read.
    append: client({
      append: [
        {
          sql: `UPDATE lists SET elements = CONCAT(elements, ' ', {value|string}${asText}) WHERE id = {key}`,
          ok: HAS_ROW,
        },
        'INSERT INTO lists VALUES ({key}, {value|string})',
      ],
      read: 'SELECT elements FROM lists WHERE id = {key}',
    }),
    // A transfer is a read-modify-write of two balances, which exposes lost updates.
    bank: client({
      transfer: [
        {
          sql: 'SELECT balance - {amount} AS rest FROM accounts WHERE id = {from} AND balance >= {amount}',
          save: { rest: 'rest' },
          preconditionFailed: { rows: 0 },
        },
        { sql: 'SELECT balance + {amount} AS total FROM accounts WHERE id = {to}', save: { total: 'total' } },
        'UPDATE accounts SET balance = {rest} WHERE id = {from}',
        'UPDATE accounts SET balance = {total} WHERE id = {to}',
      ],
      read: 'SELECT balance FROM accounts ORDER BY id',
    }),
    set: client({
      add: [
        { sql: 'SELECT element FROM sets WHERE id = {key} AND element = {value}', ok: HAS_ROW },
        'INSERT INTO sets VALUES ({key}, {value})',
      ],
      read: 'SELECT element FROM sets WHERE id = {key}',
    }),
  };
}

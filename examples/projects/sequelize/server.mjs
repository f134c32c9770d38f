// Counters and bank accounts, stored with Sequelize and its default pool.
import { createServer } from 'node:http';
import { DataTypes, Sequelize } from 'sequelize';

const sequelize = new Sequelize(process.env.DATABASE_URL, { logging: false, define: { timestamps: false } });
const Account = sequelize.define('account', { balance: DataTypes.INTEGER });
const Entry = sequelize.define('entry', { counter: DataTypes.INTEGER, amount: DataTypes.INTEGER });
Entry.removeAttribute('id');

const operations = {
  async add({ key, amount }) {
    await Entry.create({ counter: key, amount });
  },
  count: ({ key }) => Entry.sum('amount', { where: { counter: key } }),
  async balances() {
    const rows = await Account.findAll({ order: ['id'] });
    return rows.map((row) => row.balance);
  },
  transfer: ({ from, to, amount }) =>
    sequelize.transaction(async (transaction) => {
      // Locking in the order of the ids avoids deadlocks.
      const rows = await Account.findAll({
        where: { id: [from, to] },
        order: ['id'],
        lock: true,
        transaction,
      });
      if (rows.find((row) => row.id === from).balance < amount) return false;
      await Account.decrement({ balance: amount }, { where: { id: from }, transaction });
      await Account.increment({ balance: amount }, { where: { id: to }, transaction });
      return true;
    }),
};

// Each path names an operation, and the query string has its integer arguments.
const [host, port] = process.argv.slice(2);
createServer(async (request, response) => {
  const url = new URL(request.url, 'http://localhost');
  const input = Object.fromEntries([...url.searchParams].map(([name, value]) => [name, Number(value)]));
  try {
    const operation = operations[url.pathname.slice(1)];
    const result = (await operation(input)) ?? null;
    response.end(JSON.stringify({ result }));
  } catch (error) {
    console.error(String(error));
    response.writeHead(500).end(JSON.stringify({ error: String(error) }));
  }
}).listen(Number(port), host);

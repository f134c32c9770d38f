/** Sets in a lowdb database. A request is acknowledged after `db.write()` has resolved. */
import { Low } from 'lowdb';
import { JSONFile } from 'lowdb/node';
import { serial } from '../serial.mjs';
import { addTo, serveSets } from '../set-server.mjs';
import { writeDurably } from '../write-durably.mjs';

const FILE = 'db.json';
const adapter = new JSONFile(FILE);
if (process.env.WRITER === 'durable') {
  const inTurn = serial();
  adapter.write = (data) => inTurn(() => writeDurably(FILE, JSON.stringify(data)));
}
const db = new Low(adapter, {});
await db.read();

serveSets({
  add: (key, element) => db.update((sets) => addTo(sets, key, element)),
  async read(key) {
    const elements = [...(db.data[key] ?? [])];
    // Otherwise it could return an element that is only in memory.
    await db.write();
    return elements;
  },
});

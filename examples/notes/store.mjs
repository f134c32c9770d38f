// Keeps the notes in memory, and every change in a log that is synced before the change is applied.
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';

const FILE = 'notes.log';

export class Store {
  notes = new Map();
  /** The note that each idempotency key has created. */
  created = new Map();
  lastId = 0;

  open() {
    this.file = openSync(FILE, 'a');
    // After a kill, the log may end with a change that is not on disk yet.
    this.sync();
    fsyncSync(openSync('.', 'r'));
    for (const line of readFileSync(FILE, 'utf8').split('\n')) {
      try {
        this.apply(JSON.parse(line));
      } catch {
        // A crash has cut this line, so its change was never acknowledged.
      }
    }
  }

  insert(fields, requestKey) {
    const note = { id: this.lastId + 1, ...fields, version: 1 };
    this.commit({ note, requestKey });
    return note;
  }

  save(note) {
    this.commit({ note });
    return note;
  }

  remove(id) {
    this.commit({ removedId: id });
  }

  commit(change) {
    // The line break comes first, so that a cut line cannot swallow the next one.
    appendFileSync(this.file, `\n${JSON.stringify(change)}`);
    this.sync();
    this.apply(change);
  }

  sync() {
    fsyncSync(this.file);
  }

  apply({ note, requestKey, removedId }) {
    this.notes.delete(removedId);
    if (note === undefined) return;
    this.notes.set(note.id, note);
    this.lastId = Math.max(this.lastId, note.id);
    if (requestKey !== undefined) this.created.set(requestKey, note);
  }
}

// One planted bug for each anomaly of the workload `resources`. Each bug replaces methods of the correct
// service, and shows only under concurrency or faults.
import { setTimeout as sleep } from 'node:timers/promises';

/** Replaces a method. The replacement gets the original method as its first argument. */
function wrap(object, name, replacement) {
  const original = object[name].bind(object);
  object[name] = (...args) => replacement(original, ...args);
}

export const BUGS = {
  // Recovery skips the notes that nobody has edited, because it takes them for abandoned drafts.
  'lost-create': ({ store }) =>
    wrap(store, 'open', (open) => {
      open();
      for (const { id, version } of store.notes.values()) if (version === 1) store.notes.delete(id);
    }),

  // A restart forgets the idempotency keys. Titles are not unique here, since that would stop the retry.
  'duplicate-create': (notes) => {
    notes.isTaken = () => false;
    wrap(notes.store, 'open', (open) => {
      open();
      notes.store.created.clear();
    });
  },

  // An update loads the note first, and later writes all of its fields back.
  'lost-update': (notes) =>
    wrap(notes, 'update', (update, id, changes, version) =>
      update(id, { ...notes.store.notes.get(id), ...changes }, version),
    ),

  // A slow read fills the cache after an update has invalidated it.
  'stale-read': (notes) => {
    const cache = new Map();
    wrap(notes.store, 'save', (save, note) => {
      cache.delete(note.id);
      return save(note);
    });
    wrap(notes, 'read', async (read, id) => {
      if (cache.has(id) && notes.store.notes.has(id)) return cache.get(id);
      const response = read(id);
      await sleep(2);
      if (response[0] === 200) cache.set(id, response);
      return response;
    });
  },

  // A deletion never reaches the log.
  'deleted-record-returns': ({ store }) => {
    store.remove = (id) => store.notes.delete(id);
  },

  // Recovery derives the next id from the notes that still exist.
  'reused-id': ({ store }) =>
    wrap(store, 'open', (open) => {
      open();
      store.lastId = Math.max(0, ...store.notes.keys());
    }),

  // An update notices a concurrent one only after it has written, and does not roll back.
  'rejected-write-applied': (notes) =>
    wrap(notes, 'update', async (update, id, changes, version) => {
      const before = notes.store.notes.get(id);
      const [status, note] = await update(id, changes, version);
      const hasRaced = status === 200 && note.version > before.version + 1;
      return hasRaced ? [409, { error: 'another update came first' }] : [status, note];
    }),

  // The list comes from an index that recovery does not rebuild.
  'list-disagrees': (notes) => {
    const index = new Set();
    wrap(notes.store, 'commit', (commit, change) => {
      index.add(change.note?.id);
      commit(change);
    });
    wrap(notes, 'all', (all) => all().filter(({ id }) => index.has(id)));
  },

  // A create checks the title before the call to the other service, and not after it.
  'duplicate-unique-value': (notes) =>
    wrap(notes, 'create', async (create, { title, text }, requestKey) => {
      if (notes.isTaken(title)) return create({ title, text }, requestKey);
      await notes.moderate();
      return [201, notes.store.created.get(requestKey) ?? notes.store.insert({ title, text }, requestKey)];
    }),

  // An update checks If-Match before the call to the other service, and not after it.
  'two-if-match-winners': (notes) =>
    wrap(notes, 'update', (update, id, changes, version) =>
      update(id, changes, version === notes.store.notes.get(id)?.version ? undefined : version),
    ),
};

// The rules of a small notes application. Each method returns a status and a body.
import { setTimeout as sleep } from 'node:timers/promises';

const PAGE_SIZE = 50;
const NOT_FOUND = [404, { error: 'no such note' }];
const TITLE_TAKEN = [409, { error: 'the title is taken' }];

export class Notes {
  constructor(store) {
    this.store = store;
  }

  /** Stands for a call to another service. Other requests run meanwhile, so every check comes after it. */
  moderate() {
    return sleep(2);
  }

  isTaken(title, ownId) {
    return [...this.store.notes.values()].some((note) => note.title === title && note.id !== ownId);
  }

  async create({ title, text }, requestKey) {
    await this.moderate();
    const earlier = this.store.created.get(requestKey);
    if (earlier !== undefined) return [201, earlier];
    return this.isTaken(title) ? TITLE_TAKEN : [201, this.store.insert({ title, text }, requestKey)];
  }

  read(id) {
    return this.store.notes.has(id) ? [200, this.store.notes.get(id)] : NOT_FOUND;
  }

  async update(id, changes, version) {
    await this.moderate();
    const note = this.store.notes.get(id);
    if (note === undefined) return NOT_FOUND;
    if (version !== undefined && version !== note.version) return [412, { error: 'the note has changed' }];
    const { title = note.title, text = note.text } = changes;
    if (title !== note.title && this.isTaken(title, id)) return TITLE_TAKEN;
    return [200, this.store.save({ id, title, text, version: note.version + 1 })];
  }

  delete(id) {
    if (!this.store.notes.has(id)) return NOT_FOUND;
    this.store.remove(id);
    return [204];
  }

  all() {
    return [...this.store.notes.values()];
  }

  list(afterId) {
    const rest = this.all().filter(({ id }) => id > afterId);
    const results = rest.sort((a, b) => a.id - b.id).slice(0, PAGE_SIZE);
    return [200, { results, next: rest.length > PAGE_SIZE ? `/notes?after=${results.at(-1).id}` : null }];
  }
}

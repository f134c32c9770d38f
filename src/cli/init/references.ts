/** Finds the collection and the field that a path parameter or a foreign key refers to. */
import { type Endpoint, isParameter, pathSegments } from './api.ts';
import { type Collection, pathShape } from './collections.ts';
import { highest } from './data.ts';
import { isIdName, nounStem, snakeCase } from './names.ts';
import type { Schema } from './schema.ts';

export interface Reference {
  readonly parent: Collection;
  readonly field: string;
}

const ID_FIELDS = ['id', 'uuid', 'uid', 'pk'];
const NAME_FIELDS = ['slug', 'key', 'code', 'username', 'name'];

export class References {
  readonly #collections: readonly Collection[];
  readonly #byItemPath = new Map<string, Collection>();
  readonly #byNoun = new Map<string, Collection[]>();

  constructor(collections: readonly Collection[]) {
    this.#collections = collections;
    for (const collection of collections) {
      const { noun, create } = collection;
      const created = pathSegments(create.path);
      const below = isParameter(created.at(-1)) ? created : [...created, '{}'];
      for (const segments of [below, pathSegments(itemEndpoint(collection)?.path ?? '')])
        this.#byItemPath.set(pathShape(segments), collection);
      const named = this.#byNoun.get(nounStem(noun)) ?? [];
      named.push(collection);
      this.#byNoun.set(nounStem(noun), named);
    }
  }

  /** The record at a path that ends in a parameter, such as `/posts/{id}`. */
  atPath(child: Collection, path: string): Reference | undefined {
    const segments = pathSegments(path);
    const before = segments.at(-2) ?? '';
    const named = isParameter(before) ? undefined : this.#nearest(child, before);
    // A record that takes two parameters, as in /repos/{owner}/{repo}, has its id in the second.
    const isPrefix = this.#byItemPath.has(pathShape([...segments, '{}']));
    const parent = this.#byItemPath.get(pathShape(segments)) ?? (isPrefix ? undefined : named);
    return parent === undefined || parent === child ? undefined : { parent, field: idField(parent) };
  }

  /** The record that `postId`, `plan_code`, `post: 1` or `post: { id: 1 }` stands for. */
  inField(child: Collection, path: readonly string[], schema: Schema): Reference | undefined {
    const name = path.slice(path.at(-1) === 'id' ? -2 : -1).join('_');
    const observed = this.#nearest(child, child.create.foreignKeys?.get(name) ?? '');
    if (observed !== undefined) return { parent: observed, field: primaryKey(observed) };
    if (schema.choices.length > 0 || schema.type === 'boolean') return undefined;
    const nested = this.#nestedRecord(child, path.slice(0, -1));
    if (nested !== undefined && /^[\w-]+$/.test(name)) return { parent: nested, field: name };
    const words = snakeCase(name).split('_').slice(-4);
    for (let start = 0; start < words.length; start++)
      for (let end = words.length; end > start; end--) {
        const noun = words.slice(start, end).join('');
        const parent =
          this.#nearest(child, noun) ?? this.#nearest(child, child.noun.replace(/s$/, '') + noun);
        if (parent === undefined) continue;
        // In `project_view_id`, the first word names the parent of the view, and not a field of the view.
        const before = words.slice(0, start);
        const isScoped = end < words.length && this.#byNoun.has(nounStem(before.join('')));
        const field = keyField(parent, isScoped ? [] : before, words.slice(end), schema);
        if (field && canHold(schema, parent.output.properties.get(field))) return { parent, field };
      }
    return undefined;
  }

  /**
   * The collection whose record an object such as `site: { name, slug }` selects. The response must give that
   * object an id, and the records of the collection must have all its fields.
   */
  #nestedRecord(child: Collection, path: readonly string[]): Collection | undefined {
    const [sent, returned] = [child.input, child.output].map((record) =>
      path.reduce<Schema | undefined>((at, name) => at?.properties.get(name), record),
    );
    if (path.length === 0 || !sent || sent.properties.has('id') || !returned?.properties.has('id'))
      return undefined;
    // The type, such as `BriefDeviceRole`, says more than the name of the field, such as `role`.
    const typed = this.#collections.filter(
      ({ output }) => output.name && returned.name?.endsWith(output.name),
    );
    const parent = highest(typed, ({ output }) => output.name!.length) ?? this.#nearest(child, path.at(-1)!);
    return [...sent.properties.keys()].every((name) => parent?.output.properties.has(name))
      ? parent
      : undefined;
  }

  #nearest(child: Collection, noun: string): Collection | undefined {
    const own = pathSegments(child.create.path);
    const others = this.#byNoun.get(nounStem(noun))?.filter((each) => each !== child) ?? [];
    return highest(others, ({ create }) => pathSegments(create.path).findIndex((each, i) => each !== own[i]));
  }
}

function canHold(field: Schema, key: Schema | undefined): boolean {
  return key?.type !== 'string' || (field.type !== 'integer' && field.type !== 'number');
}

/** The field of the parent that the words before and after its noun select. */
function keyField(parent: Collection, before: string[], after: string[], schema: Schema): string | undefined {
  if (after.length === 0) {
    const isId = schema.type === 'integer' || schema.keywords.format === 'uuid';
    if (before.length > 0) return undefined;
    return isId
      ? primaryKey(parent)
      : schema.keywords.format === 'uri'
        ? fieldNamed(parent, ['url'])
        : undefined;
  }
  const suffix = after.join('_').replace(/s$/, '');
  const field = fieldNamed(parent, [[...before, suffix].join('_'), suffix]);
  if (ID_FIELDS.includes(suffix)) return field ?? primaryKey(parent);
  return field === idField(parent) || isIdName(suffix) ? field : undefined;
}

export function itemEndpoint(collection: Collection): Endpoint | undefined {
  return collection.read ?? collection.delete ?? collection.update;
}

/** The first of the names, in snake case, that a record has. */
function fieldNamed({ input, output }: Collection, names: readonly string[]): string | undefined {
  const fields = [...output.properties, ...input.properties]
    .filter(([name, { type }]) => /^[\w-]+$/.test(name) && type !== 'object' && type !== 'array')
    .map(([name]) => name);
  const spellings = fields.map(snakeCase);
  return names.map((name) => fields[spellings.indexOf(name)]).find(Boolean);
}

function primaryKey(collection: Collection): string {
  const { noun, input, output } = collection;
  const ids = [...output.properties.keys()].filter((each) => /^\w+$/.test(each) && isIdName(each));
  const own = ids.find((each) => nounStem(each.slice(0, -2)) === nounStem(noun));
  return fieldNamed(collection, ID_FIELDS) ?? own ?? ids.find((each) => !input.properties.has(each)) ?? 'id';
}

/** The name and the schema of the last parameter in the path of a record. */
export function idParameter(collection: Collection): { name: string; schema: Schema | undefined } {
  const item = itemEndpoint(collection);
  const name = /\{([^{}]*)\}[^{}]*$/.exec(item?.path ?? '')?.[1] ?? 'id';
  return { name, schema: item?.parameters.find((each) => each.name === name)?.schema };
}

/** The field whose value is in the path of a record. */
export function idField(collection: Collection): string {
  // The client takes the last segment of such a name, and offers it to children as `id`.
  if (collection.output.properties.get('name')?.pathTemplate !== undefined) return 'id';
  const { name, schema } = idParameter(collection);
  const words = snakeCase(name).split('_');
  const withoutNoun = words.filter((word) => nounStem(word) !== nounStem(collection.noun));
  const named = fieldNamed(collection, [words.join('_'), withoutNoun.join('_'), words.at(-1)!]);
  if (named !== undefined || isIdName(name)) return named ?? primaryKey(collection);
  return (
    fieldNamed(collection, schema?.type === 'integer' ? ['number'] : NAME_FIELDS) ?? primaryKey(collection)
  );
}

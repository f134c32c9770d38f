/**
 * The JSON Schemas of a document, in one form for all versions of OpenAPI. A schema reads its properties only
 * on demand, so types that refer to each other cost no more than the parts that a draft uses.
 */
import { type Data, isScalar, listOf, objectOf, scalarText } from './data.ts';

/** Ends a chain of references, which may be a cycle. */
const DEPTH_MAX = 32;
const DESCRIPTION_LENGTH_MAX = 400;
const NOTHING: Data = {};

export class Schemas {
  /** The other files that the document refers to. They are never opened. */
  readonly externalFiles: Set<string> = new Set();
  /** The name under which a `$ref` reaches each definition. */
  readonly names: Map<unknown, string> = new Map();
  readonly #document: Data;
  readonly #known = new Map<unknown, Schema>();
  readonly #empty = new Schema(this, NOTHING, []);

  constructor(document: Data = NOTHING) {
    this.#document = document;
  }

  /** The schema merged with its `$ref`, its `allOf`, and the first of its alternatives. */
  schema(given: unknown, depth = 0): Schema {
    const own = objectOf(given);
    const known = own !== given || depth > DEPTH_MAX ? this.#empty : this.#known.get(own);
    if (known !== undefined) return known;
    // A schema that includes itself adds nothing the second time.
    this.#known.set(own, this.#empty);
    const part = (each: unknown): Schema => this.schema(each, depth + 1);
    const alternative = listOf(own.oneOf ?? own.anyOf).find((each) => part(each).type !== 'null');
    const parts = [this.#target(own), ...listOf(own.allOf), alternative, discriminant(own, alternative)];
    if (parts[0]) this.names.set(parts[0], scalarText(own.$ref).split('/').at(-1)!);
    const isAlias = '$ref' in own && Object.keys(own).length === 1;
    const schema = isAlias ? part(parts[0]) : new Schema(this, own, parts.filter(Boolean).map(part));
    this.#known.set(own, schema);
    return schema;
  }

  /** The object itself, or the object that its `$ref` leads to. */
  resolved(given: unknown, depth = 0): Data {
    const own = objectOf(given);
    return '$ref' in own && depth < DEPTH_MAX ? this.resolved(this.#target(own), depth + 1) : own;
  }

  #target({ $ref }: Data): unknown {
    if (typeof $ref !== 'string') return undefined;
    if (!$ref.startsWith('#')) this.externalFiles.add($ref.split('#')[0]!);
    if (!$ref.startsWith('#/')) return undefined;
    const child = (parent: unknown, token: string): unknown => {
      const name = token.replaceAll('~1', '/').replaceAll('~0', '~');
      return Array.isArray(parent) ? parent[Number(name)] : objectOf(parent)[name];
    };
    return percentDecoded($ref).split('/').slice(1).reduce<unknown>(child, this.#document);
  }
}

export class Schema {
  readonly keywords: Data;
  readonly example: unknown;
  readonly type: string | undefined;
  /** The name of the type in the document. */
  readonly name: string | undefined;
  readonly #schemas: Schemas;
  readonly #required: ReadonlySet<unknown>;
  /** Several parts of an `allOf` may constrain one property. */
  readonly #definitions = new Map<string, Set<unknown>>();
  #properties: ReadonlyMap<string, Schema> | undefined;

  constructor(schemas: Schemas, own: Data, parts: readonly Schema[]) {
    this.#schemas = schemas;
    this.name = schemas.names.get(own) ?? parts[0]?.name;
    this.keywords = Object.assign({}, ...parts.map((each) => each.keywords), own);
    this.#required = new Set([...parts.flatMap((each) => [...each.#required]), ...listOf(own.required)]);
    for (const part of parts) for (const [name, each] of part.#definitions) this.#define(name, each);
    for (const [name, each] of Object.entries(objectOf(own.properties))) this.#define(name, [each]);
    const { type, items, example, examples } = this.keywords;
    this.example = example ?? listOf(examples)[0] ?? this.keywords['x-example'];
    const types = [type].flat().filter((each) => typeof each === 'string');
    const implied = this.#definitions.size > 0 ? 'object' : items ? 'array' : jsonType(this.example);
    this.type = types.find((each) => each !== 'null') ?? types[0] ?? implied;
  }

  /** A schema that declares no properties has those of its example, which is all that a recording gives. */
  get properties(): ReadonlyMap<string, Schema> {
    const merged = (allOf: unknown[]): Schema =>
      this.#schemas.schema(allOf.length > 1 ? { allOf } : allOf[0]);
    const shown = (name: string): Data[] => {
      const example = objectOf(this.example)[name];
      // A generator that has no example for a field repeats the name of the field.
      return isScalar(example) && example !== name ? [{ example }] : [];
    };
    this.#properties ??= new Map(
      this.#definitions.size > 0
        ? [...this.#definitions].map(([name, each]) => [name, merged([...each, ...shown(name)])])
        : Object.entries(objectOf(this.example)).map(([name, example]) => [name, merged([{ example }])]),
    );
    return this.#properties;
  }

  get items(): Schema {
    return this.#schemas.schema(this.keywords.items ?? { example: listOf(this.example)[0] });
  }

  get description(): string {
    return scalarText(this.keywords.description).slice(0, DESCRIPTION_LENGTH_MAX);
  }

  /** A template such as `users/{user}`, if the value is the path of a record, as in Google's API style. */
  get pathTemplate(): string | undefined {
    return /\bformat:?\s+[`"]?((?:\/?[\w-]+\/\{\w+\})+)/i.exec(this.description)?.[1];
  }

  get isNullable(): boolean {
    const { nullable, type, anyOf, oneOf } = this.keywords;
    const types = [...listOf(type), ...listOf(oneOf ?? anyOf).map((each) => objectOf(each).type)];
    return nullable === true || this.keywords['x-nullable'] === true || types.includes('null');
  }

  /** Many generated documents mark no field as required, although the server requires some. */
  get declaresRequired(): boolean {
    return this.#required.size > 0;
  }

  requires(name: string): boolean {
    if (this.#definitions.size === 0) return objectOf(this.example)[name] !== null;
    return this.#required.has(name) || this.properties.get(name)?.keywords.required === true;
  }

  /** The values that the schema allows, or an empty list if it does not enumerate them. */
  get choices(): readonly unknown[] {
    const all = 'const' in this.keywords ? [this.keywords.const] : listOf(this.keywords.enum);
    // In Protocol Buffers, the first value of an enumeration stands for a missing value.
    return all.filter((each) => !/^$|(^|_)UNSPECIFIED$/.test(scalarText(each)));
  }

  #define(name: string, definitions: Iterable<unknown>): void {
    this.#definitions.set(name, new Set([...(this.#definitions.get(name) ?? []), ...definitions]));
  }
}

export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function jsonType(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

/** A schema for the field that tells the server which alternative a body is. */
function discriminant({ discriminator }: Data, alternative: unknown): Data | undefined {
  const { propertyName, mapping } = objectOf(discriminator);
  const { $ref } = objectOf(alternative);
  if (typeof propertyName !== 'string' || typeof $ref !== 'string') return undefined;
  const mapped = Object.entries(objectOf(mapping)).find(([, each]) => each === $ref)?.[0];
  const property = mapped === undefined ? { example: $ref.split('/').at(-1) } : { const: mapped };
  return { required: [propertyName], properties: { [propertyName]: property } };
}

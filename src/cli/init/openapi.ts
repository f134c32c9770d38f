/** Reads the operations of an OpenAPI document of version 2 or 3. A part that it cannot read is left out. */

export type Data = Readonly<Record<string, unknown>>;

export interface Parameter {
  readonly name: string;
  /** `path`, `query` or `header`. */
  readonly location: string;
  readonly isRequired: boolean;
  readonly schema: Data;
}

export interface ApiOperation {
  readonly method: string;
  /** With the base path. */
  readonly path: string;
  readonly parameters: readonly Parameter[];
  readonly body: { readonly format: 'json' | 'form' | 'body'; readonly schema: Data } | undefined;
  /** The schema of its successful response. */
  readonly result: Data;
  readonly statuses: readonly string[];
  /** The security scheme that it needs. */
  readonly security: Data | undefined;
}

const METHODS = ['get', 'put', 'post', 'patch'];
/** Ends a cycle of references. */
const DEPTH_MAX = 8;

export function objectOf(value: unknown): Data {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Data) : {};
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export class Api {
  readonly operations: readonly ApiOperation[];
  /** The port of its first server, if that names one. Its host is never used. */
  readonly port: number | undefined;
  readonly #document: Data;
  readonly #schemas = new Map<Data, Data>();

  constructor(document: Data) {
    this.#document = document;
    const { url, variables } = objectOf(listOf(document.servers)[0]);
    const address = String(url ?? `//${document.host ?? ''}/${document.basePath ?? ''}`).replace(
      /\{([^{}]*)\}/g,
      (_, name) => String(objectOf(objectOf(variables)[name]).default ?? ''),
    );
    const [, port, base = ''] = /^(?:(?:\w*:)?\/\/[^/]*?(?::(\d+))?(?=\/|$))?(.*)$/s.exec(address)!;
    this.port = port === undefined ? undefined : Number(port);
    const prefix = base.split('/').flatMap((part) => (part === '' || part === '.' ? [] : `/${part}`));
    this.operations = Object.entries(objectOf(document.paths)).flatMap(([path, given]) => {
      const item = this.#resolved(given);
      const methods = path.startsWith('/') ? METHODS.filter((method) => method in item) : [];
      return methods.map((method) => this.#operation(method, prefix.join('') + path, item));
    });
  }

  /** A schema with its references followed, `allOf` merged, and the first of its alternatives. */
  schema(given: unknown, depth = 0): Data {
    const own = this.#resolved(given);
    const known = this.#schemas.get(own);
    if (known !== undefined) return known;
    const alternative = listOf(own.oneOf ?? own.anyOf).find((each) => objectOf(each).type !== 'null');
    const others = depth < DEPTH_MAX ? [...listOf(own.allOf), alternative ?? []].flat() : [];
    const parts = [...others.map((each) => this.schema(each, depth + 1)), own];
    const merged: Data = Object.assign({}, ...parts);
    const properties: Data = Object.assign({}, ...parts.map((each) => objectOf(each.properties)));
    const implied = Object.keys(properties).length > 0 ? 'object' : merged.items && 'array';
    const type = [merged.type].flat().find((each) => each !== 'null') ?? implied;
    const schema = {
      ...merged,
      type,
      properties,
      required: parts.flatMap(({ required }) => listOf(required)),
    };
    this.#schemas.set(own, schema);
    return schema;
  }

  propertiesOf(schema: Data): (readonly [name: string, schema: Data])[] {
    return Object.entries(objectOf(schema.properties)).map(([name, each]) => [name, this.schema(each)]);
  }

  /** A reference to another file gives an empty object. */
  #resolved(given: unknown, depth = 0): Data {
    const { $ref } = objectOf(given);
    if (typeof $ref !== 'string') return objectOf(given);
    if (!$ref.startsWith('#/') || depth === DEPTH_MAX) return {};
    const names = $ref.split('/').slice(1);
    const found = names.reduce<unknown>(
      (parent, name) => objectOf(parent)[name.replaceAll('~1', '/').replaceAll('~0', '~')],
      this.#document,
    );
    return this.#resolved(found, depth + 1);
  }

  #operation(method: string, path: string, item: Data): ApiOperation {
    const operation = objectOf(item[method]);
    const all = [...listOf(item.parameters), ...listOf(operation.parameters)].map((each) =>
      this.#resolved(each),
    );
    const responses = objectOf(operation.responses);
    const statuses = Object.keys(responses);
    const success = this.#resolved(responses[statuses.find((each) => each.startsWith('2')) ?? '']);
    const { components, securityDefinitions, security } = this.#document;
    const [scheme] = Object.keys(objectOf(listOf(operation.security ?? security)[0]));
    const schemes = objectOf(securityDefinitions ?? objectOf(components).securitySchemes);
    return {
      method: method.toUpperCase(),
      path,
      parameters: all.map((each) => ({
        name: String(each.name),
        location: String(each.in),
        isRequired: each.required === true,
        schema: this.schema(each.schema ?? each),
      })),
      body: this.#contentOf(this.#resolved(operation.requestBody)) ?? this.#bodyIn(all),
      result: this.#contentOf(success)?.schema ?? this.schema(success.schema),
      statuses,
      security: scheme === undefined ? undefined : this.#resolved(schemes[scheme]),
    };
  }

  #contentOf({ content }: Data): ApiOperation['body'] {
    const types = Object.entries(objectOf(content));
    for (const [format, pattern] of [
      ['json', /json|\*\/\*/],
      ['form', /urlencoded/],
      ['body', /./],
    ] as const) {
      const found = types.find(([type]) => pattern.test(type));
      if (found !== undefined) return { format, schema: this.schema(objectOf(found[1]).schema) };
    }
    return undefined;
  }

  /** Version 2 has the body among the parameters. */
  #bodyIn(parameters: readonly Data[]): ApiOperation['body'] {
    const body = parameters.find((each) => each.in === 'body');
    if (body !== undefined) return { format: 'json', schema: this.schema(body.schema) };
    const fields = parameters.filter((each) => each.in === 'formData');
    if (fields.length === 0) return undefined;
    const properties = Object.fromEntries(fields.map((each) => [each.name, each]));
    const required = fields.flatMap((each) => (each.required === true ? [each.name] : []));
    return { format: 'form', schema: this.schema({ properties, required }) };
  }
}

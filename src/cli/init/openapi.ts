/** Reads the endpoints of an OpenAPI document of version 2 or 3. A part that it cannot read is left out. */
import { plural } from '../../text/format.ts';
import { type Api, type Body, bodyFormat } from './api.ts';
import { type Data, highest, listOf, objectOf, scalarText } from './data.ts';
import { documentedAccess, type SecuredEndpoint } from './documented-access.ts';
import { snakeCase, startsWithActionVerb } from './names.ts';
import { Schemas } from './schema.ts';

const METHODS = ['get', 'post', 'put', 'patch', 'delete'];
const HEALTH = /^[^{]*\/(health|healthz|ready|readyz|readiness|ping)\/?$/i;

export function documentedApi(document: Data): Api {
  const schemas = new Schemas(document);
  const all = Object.entries(objectOf(document.paths)).flatMap(([path, given]) => {
    const item = schemas.resolved(given);
    const methods = path.startsWith('/') ? METHODS.filter((method) => method in item) : [];
    return methods.map((method) => readEndpoint(document, schemas, { path, method, item }));
  });
  const { access, loginEndpoints } = documentedAccess(all);
  const health = all.find(
    ({ method, path, security }) => method === 'GET' && HEALTH.test(path) && security.length === 0,
  );
  return {
    endpoints: all.filter((each) => !loginEndpoints.includes(each)),
    isPartial: false,
    access,
    port: serverAddress(document, document.servers).port,
    ready: health && `GET ${health.path}`,
    // Schemas are read on demand, so the count is complete only after the resources have been drafted.
    get notes() {
      const { size } = schemas.externalFiles;
      const advice = 'which init does not read. Bundle the document into one file';
      return size === 0 ? [] : [`The document refers to ${plural(size, 'other file')}, ${advice}.`];
    },
  };
}

function serverAddress(document: Data, servers: unknown): { port: number | undefined; base: string } {
  const { url, variables } = objectOf(listOf(servers)[0]);
  const template = scalarText(url) || `//${scalarText(document.host)}/${scalarText(document.basePath)}`;
  const address = template.replace(/\{+([^{}]*)\}+/g, (_, name) =>
    scalarText(objectOf(objectOf(variables)[name]).default),
  );
  // Documents often omit the scheme, as in `localhost:3000/api`.
  const host = /^(?:\w*:)?\/\/[^/]*|^(?:localhost|[\w-]+(?:\.[a-z]|:|\.\d+\.))[^/]*/.exec(address)?.[0] ?? '';
  const port = Number(/:(\d+)$/.exec(host)?.[1]);
  const segments = address.slice(host.length).split(/[?#]/)[0]!.split('/');
  const base = segments.map((each) => (/^\.*$/.test(each) ? '' : `/${each}`)).join('');
  return { port: port > 0 && port < 2 ** 16 ? port : undefined, base };
}

function readEndpoint(
  document: Data,
  schemas: Schemas,
  { path, method, item }: { readonly path: string; readonly method: string; readonly item: Data },
): SecuredEndpoint {
  const operation = schemas.resolved(item[method]);
  const parameters = [...listOf(operation.parameters), ...listOf(item.parameters)].map((each) =>
    schemas.resolved(each),
  );
  const responses = objectOf(operation.responses);
  const status = Object.keys(responses).find((each) => each.startsWith('2'));
  const success = schemas.resolved(responses[status ?? 'default']);
  const schemes = objectOf(document.securityDefinitions ?? objectOf(document.components).securitySchemes);
  const { base } = serverAddress(document, operation.servers ?? item.servers ?? document.servers);
  const title = snakeCase(`${scalarText(operation.operationId)} ${scalarText(operation.summary)}`);
  const alternatives = listOf(operation.security ?? document.security).map((each) =>
    Object.keys(objectOf(each)).map((name) => schemas.resolved(schemes[name])),
  );
  const security = alternatives.filter((each) => each.length > 0);
  // A key that can only be sent in the query is one more parameter of each request.
  if (security.every(([first]) => first!.in === 'query'))
    for (const scheme of security[0] ?? []) parameters.push({ ...scheme, required: true, type: 'apiKey' });
  return {
    method: method.toUpperCase(),
    path: (path.startsWith(`${base}/`) ? '' : base) + path.replace(/\/:(\w+)/g, '/{$1}'),
    parameters: parameters.map((each) => ({
      name: scalarText(each.name),
      location: scalarText(each.in),
      isRequired: each.required === true,
      schema: schemas.schema(each.schema ?? each),
    })),
    body: content(schemas, schemas.resolved(operation.requestBody)) ?? bodyAmong(schemas, parameters),
    result: content(schemas, success)?.schema ?? schemas.schema(success.schema),
    creates: '201' in responses || /(^|_)(create|upsert)s?(_|$)/.test(title),
    isAction: startsWithActionVerb(scalarText(operation.summary ?? operation.operationId)),
    isDeprecated: operation.deprecated === true,
    security,
    isPublic: security.length === 0 || security.length < alternatives.length,
  };
}

function content(schemas: Schemas, message: Data): Body | undefined {
  const types = objectOf(message.content);
  const mediaType = highest(Object.keys(types), (each) =>
    each === 'application/json' ? 3 : [undefined, 'form', 'json'].indexOf(bodyFormat(each)),
  );
  if (mediaType === undefined) return undefined;
  const media = objectOf(types[mediaType]);
  const example = media.example ?? schemas.resolved(Object.values(objectOf(media.examples))[0]).value;
  const schema = schemas.schema(example === undefined ? media.schema : { allOf: [media.schema], example });
  return { format: bodyFormat(mediaType), mediaType, schema };
}

/** Version 2 has the body among the parameters. */
function bodyAmong(schemas: Schemas, parameters: readonly Data[]): Body | undefined {
  const body = parameters.find((each) => each.in === 'body');
  if (body !== undefined)
    return { format: 'json', mediaType: 'application/json', schema: schemas.schema(body.schema) };
  const fields = parameters.filter((each) => each.in === 'formData');
  if (fields.length === 0) return undefined;
  const properties = Object.fromEntries(fields.map((each) => [scalarText(each.name), each]));
  const hasFile = fields.some((each) => each.type === 'file');
  const mediaType = hasFile ? 'multipart/form-data' : 'application/x-www-form-urlencoded';
  return { format: bodyFormat(mediaType), mediaType, schema: schemas.schema({ properties }) };
}

/** Builds the OpenAPI documents and the recordings for the tests of `init`. */

export const TEXT = { type: 'string' };
export const INTEGER = { type: 'integer' };
export const object = (properties, required = []) => ({ type: 'object', properties, required });
export const json = (schema) => ({ content: { 'application/json': { schema } } });
export const ref = (name) => ({ $ref: `#/components/schemas/${name}` });
export const returning = (schema) => ({ responses: { 200: json(schema) } });
export const taking = (schema) => ({ requestBody: json(schema), responses: { 200: json(schema) } });
export const openApi = (paths, more = {}) => ({ openapi: '3.1.0', paths, ...more });

/** The paths of a resource that follows the conventions. */
export function collection(path, schema, item = `${path}/{id}`) {
  return { [path]: { post: taking(schema) }, [item]: { get: returning(schema), delete: {} } };
}

export function harEntry(line, body, reply, { headers = {}, replyHeaders = {}, status = 200 } = {}) {
  const [method, path] = line.split(' ');
  const pairs = (fields) => Object.entries(fields).map(([name, value]) => ({ name, value }));
  const content = (value, textType) =>
    typeof value === 'string'
      ? { mimeType: textType, text: value }
      : { mimeType: 'application/json; charset=utf-8', text: JSON.stringify(value) };
  const postData = body && content(body, 'application/x-www-form-urlencoded');
  return {
    request: { method, url: new URL(path, 'https://app.shop.test').href, headers: pairs(headers), postData },
    response: { status, headers: pairs(replyHeaders), content: content(reply, 'text/html') },
  };
}

/** GraphQL over HTTP, where a response with the status 200 may report errors. */
import type { Connection, Request, Response, Step } from './protocol.ts';
import { isObject, type Variables } from './template.ts';

const DEFAULT_REQUEST = 'POST /graphql';
const DOCUMENT = /^\s*(#|\{|(query|mutation|fragment)\b)/;

/** A plain HTTP step speaks GraphQL too if it sends a document as `query`. */
export function isGraphql({ graphql, json, query, form }: Step): boolean {
  const sendsDocument = (fields: unknown): boolean =>
    isObject(fields) && typeof fields.query === 'string' && DOCUMENT.test(fields.query);
  return graphql !== undefined || [json, query, form].some(sendsDocument);
}

export function graphqlRequest(connection: Connection, step: Step, variables: Variables): Request {
  const { graphql, request: target = DEFAULT_REQUEST } = step;
  // The document is passed as a value, because a selection such as `{id}` would be taken for a placeholder.
  const json = { query: '{graphql.document}', variables: step.variables };
  const request = connection.request(
    graphql === undefined ? step : { ...step, request: target, json },
    (name) => (name === 'graphql.document' ? graphql : variables(name)),
  );
  return {
    get text() {
      return request.text;
    },
    isReadOnly: request.isReadOnly || (graphql !== undefined && !/\bmutation\b/.test(graphql)),
    send: async () => withErrors(await request.send()),
  };
}

function withErrors(response: Response): Response {
  const errors = isObject(response.body) ? response.body.errors : undefined;
  if (!Array.isArray(errors) || errors.length === 0) return response;
  const errorCodes = errors.flatMap((error) => error?.extensions?.code ?? []).map(String);
  return { ...response, isSuccess: false, errorCodes, hasErrorsOnlyInBody: response.isSuccess };
}

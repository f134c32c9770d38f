/** Requests a server's own OpenAPI document, from the paths at which web frameworks serve it. */
import type { Link } from '../link.ts';
import type { Session } from '../session.ts';

const PATHS: readonly string[] = [
  '/openapi.json',
  '/openapi.yaml',
  '/swagger.json',
  '/v3/api-docs',
  '/v2/api-docs',
  '/api/schema/',
  '/schema/',
  '/api/openapi.json',
  '/api/v1/openapi.json',
  '/api-json',
  '/api-docs',
  '/api-docs/v1/swagger.yaml',
  '/documentation/json',
  '/openapi/v1.json',
  '/swagger/v1/swagger.json',
  '/swagger/doc.json',
  '/swagger.v1.json',
  '/q/openapi',
  '/',
];
/** A framework may generate the document at the first request. */
const TIMEOUT_MS = 15_000;
const VERSION_FIELD = /(^|")(openapi|swagger)"? ?: ?["']?[23]\./m;

/** Resolves to the text of the document, or to null if the server has none. */
export async function findApiDocument(
  session: Session,
  link: Link,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  for (const path of PATHS) {
    const calls = [{ steps: [{ request: `GET ${path}` }], values: {} }];
    const { completion, exchanges } = await link.call(session.resources!.section, calls, {
      signal,
      timeoutMs: TIMEOUT_MS,
    });
    if (completion.error === 'timeout') break;
    const text = exchanges.at(-1)?.response?.text ?? '';
    // An HTML page may embed the document.
    if (completion.type === 'ok' && !/^\s*</.test(text) && VERSION_FIELD.test(text)) return text;
  }
  return null;
}

/** Names the data of a TCP segment for `explain` and the Lamport diagram. */

const SNIFFED_BYTES = 200;
const PATH_CHARACTERS_MAX = 60;
const REQUEST_LINE = /^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (\/[!->@-~]*)(?:\?([!-~]*))?/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;

/** `PUT /x` or `HTTP 200` if the data starts an HTTP message, otherwise `tcp data`. */
export function nameOfData(data: Uint8Array): { readonly kind: string; readonly query?: string } {
  const start = String.fromCharCode(...data.subarray(0, SNIFFED_BYTES));
  const status = STATUS_LINE.exec(start);
  if (status !== null) return { kind: `HTTP ${status[1]}` };
  const [, method, path, query] = REQUEST_LINE.exec(start) ?? [];
  if (path === undefined) return { kind: 'tcp data' };
  const kind = `${method} ${path.slice(0, PATH_CHARACTERS_MAX)}`;
  return query === undefined ? { kind } : { kind, query: query.slice(0, PATH_CHARACTERS_MAX) };
}

/** The errors that Node's `fetch` takes from undici and reports as `cause`. */

const MESSAGES = {
  SocketError: ['UND_ERR_SOCKET', 'other side closed'],
  ConnectTimeoutError: ['UND_ERR_CONNECT_TIMEOUT', 'Connect Timeout Error'],
  HeadersTimeoutError: ['UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error'],
  BodyTimeoutError: ['UND_ERR_BODY_TIMEOUT', 'Body Timeout Error'],
  InvalidArgumentError: ['UND_ERR_INVALID_ARG', 'Invalid Argument Error'],
  NotSupportedError: ['UND_ERR_NOT_SUPPORTED', 'Not supported error'],
  HeadersOverflowError: ['UND_ERR_HEADERS_OVERFLOW', 'Headers Overflow Error'],
  RequestContentLengthMismatchError: [
    'UND_ERR_REQ_CONTENT_LENGTH_MISMATCH',
    'Request body length does not match content-length header',
  ],
  ResponseContentLengthMismatchError: [
    'UND_ERR_RES_CONTENT_LENGTH_MISMATCH',
    'Response body length does not match content-length header',
  ],
} as const;

export type UndiciErrorName = keyof typeof MESSAGES;

export function undiciError(name: UndiciErrorName, message: string = MESSAGES[name][1]): Error {
  const [code] = MESSAGES[name];
  return Object.assign(new Error(message), { name, code });
}

export function parserError(code: string, reason: string): Error {
  const message = `Response does not match the HTTP/1.1 protocol (${reason})`;
  return Object.assign(new Error(message), { name: 'HTTPParserError', code: `HPE_${code}` });
}

export function fetchFailed(cause: unknown): TypeError {
  return new TypeError('fetch failed', { cause });
}

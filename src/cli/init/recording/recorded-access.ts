/** Drafts the login and the credentials from what the requests of a recording carried. */
import { type Access, bodyFormat, pathSegments } from '../api.ts';
import { type Data, highest, objectOf } from '../data.ts';
import { credentialVariable, isCredentialName, isPasswordName, isUserName } from '../names.ts';
import { type Exchange, leaves } from './exchanges.ts';
import { isCredentialHeader, type Redactor } from './redactor.ts';

/** The client copies these from the page and the cookies that it receives. */
export const CSRF_NAME: RegExp = /[cx]srf|authenticity|^_token$|verificationtoken/i;

const TOKEN_LENGTH_MIN = 8;
const SCHEME = /^(bearer|token|jwt|apikey) /i;

/** `loginPaths` are the paths that the access uses, and that therefore are no resources. */
export function recordedAccess(
  exchanges: readonly Exchange[],
  redactor: Redactor,
): { access: Access; loginPaths: string[] } {
  const carried = new Map(
    exchanges
      .flatMap(({ request }) => request.headers)
      .filter(([name]) => isCredentialHeader(name) && name !== 'cookie' && !CSRF_NAME.test(name))
      .filter(([name]) => redactor.isName(name) && !name.startsWith('proxy-'))
      .map(([name, value]) => [value.replace(SCHEME, ''), { name, prefix: SCHEME.exec(value)?.[0] ?? '' }]),
  );
  const issuedToken = ({ response }: Exchange): readonly [string, string] | undefined =>
    [
      ...leaves(response.body),
      ...response.headers.map(([name, text]) => [`header:${name}`, text] as const),
    ].find(
      ([path, text]) =>
        text.length >= TOKEN_LENGTH_MIN && carried.has(text) && (path === '' || redactor.isName(path)),
    );
  const posts = exchanges.filter(
    (each) =>
      each.method === 'POST' &&
      (sentPassword(each) !== undefined || issuedToken(each) !== undefined) &&
      pathSegments(each.url.pathname).every((segment) => /^\d$/.test(segment) || redactor.isName(segment)),
  );
  // Browsers export recordings without cookies and Authorization by default, which leaves only the names.
  const evidence = (each: Exchange): number =>
    Number(issuedToken(each) !== undefined || each.response.cookies.length > 0) +
    Number(leaves(each.response.body).some(([path]) => /token|jwt|^access$/i.test(path))) +
    2 * Number(/(log.?in|sign.?in|token|sessions?|auth[\w-]*)(\/|\.\w+)?$/i.test(each.url.pathname));
  const login = highest(
    posts.filter((each) => evidence(each) > 0),
    (each) => evidence(each) + 5 * Number(sentPassword(each) !== undefined),
  );
  const headers: Record<string, string> = {};
  const isBasic = [...carried.keys()].some((value) => /^basic /i.test(value));
  for (const { name, prefix } of carried.values())
    if (name !== 'authorization') headers[name] = prefix + credentialVariable(name);
    else if (login === undefined && !isBasic) headers[name] = `${prefix}{env.API_TOKEN}`;
  if (login === undefined) {
    const usesCookie = exchanges.some(
      ({ method, request }) => method !== 'GET' && request.cookies.length > 0,
    );
    if (usesCookie && carried.size === 0) headers.cookie = '{env.API_COOKIE}';
    return { access: { headers, isBasic }, loginPaths: [] };
  }

  const earlier = exchanges.slice(0, exchanges.indexOf(login));
  const signUp = posts.find(
    (each) =>
      each.url.pathname !== login.url.pathname &&
      sentPassword(each) !== undefined &&
      sentPassword(each) === sentPassword(login) &&
      earlier.includes(each),
  );
  const variables = new Map<unknown, string>();
  const step = redactedStep(login, redactor, variables, true);
  const [path, token = ''] = issuedToken(login) ?? [];
  const carrier = carried.get(token);
  // The client finds out by itself how to send a token in the header Authorization.
  if (carrier !== undefined && carrier.name !== 'authorization') {
    step.save = { token: path || '.' };
    headers[carrier.name] = `${carrier.prefix}{token}`;
  }
  const access = {
    signUp: signUp && redactedStep(signUp, redactor, variables, false),
    login: [...csrfRequests(login, earlier, redactor), step],
    headers,
    isBasic,
  };
  return { access, loginPaths: [login.url.pathname] };
}

function sentPassword({ request }: Exchange): string | undefined {
  return leaves(request.body).find(([path]) => isPasswordName(path))?.[1];
}

/** The request that fetches the CSRF token, if the login sent such a token. */
function csrfRequests(
  { request, url }: Exchange,
  earlier: readonly Exchange[],
  redactor: Redactor,
): string[] {
  if (![...leaves(request.body), ...request.headers].some(([name]) => CSRF_NAME.test(name))) return [];
  const source = earlier.findLast(
    (each) =>
      each.method === 'GET' &&
      (each.response.mediaType === 'text/html' || each.response.cookies.length > 0) &&
      pathSegments(each.url.pathname).every((segment) => redactor.isName(segment)),
  );
  return [`GET ${(source?.url ?? url).pathname}`];
}

/** `variables` gives a text the same variable in the sign-up as in the login, even in another field. */
function redactedStep(
  { url, request }: Exchange,
  redactor: Redactor,
  variables: Map<unknown, string>,
  isLogin: boolean,
): Record<string, unknown> {
  const fields = (body: unknown, isNested: boolean): Data => {
    const entries = Object.entries(objectOf(body)).flatMap(([name, value]): [string, unknown][] => {
      if (!redactor.isName(name) || CSRF_NAME.test(name) || value === '') return [];
      if (objectOf(value) === value) return isNested ? [] : [[name, fields(value, true)]];
      if (name === 'grant_type' && /^(password|client_credentials)$/.test(String(value)))
        return [[name, value]];
      if (isCredentialName(name)) return [[name, credentialVariable(name)]];
      if (/^(next|redirect|return|submit|commit|utf8)/i.test(name)) return [];
      const isOption =
        typeof value !== 'string' || /^(remember|scope|strategy|method|provider|type)/i.test(name);
      if (!variables.has(value) && (isLogin ? !isOption : isUserName(name)))
        variables.set(value, credentialVariable(name));
      return [[name, variables.get(value) ?? redactor.redacted(value, name)]];
    });
    return Object.fromEntries(entries);
  };
  return {
    request: `POST ${url.pathname}`,
    [bodyFormat(request.mediaType) ?? 'json']: fields(request.body, false),
  };
}

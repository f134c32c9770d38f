/** Drafts the login and the credentials from the security schemes and the endpoints of a document. */
import { type Access, type Endpoint, pathSegments } from './api.ts';
import { findCollections } from './collections.ts';
import { type Data, highest, objectOf, scalarText } from './data.ts';
import { todo } from './draft.ts';
import {
  credentialVariable,
  isChoiceName,
  isCredentialName,
  isPasswordName,
  isUserName,
  snakeCase,
  USER,
} from './names.ts';
import { isFreeText, PLAIN_TEXT, scalarExample } from './scalar-example.ts';
import type { Schema } from './schema.ts';

export interface SecuredEndpoint extends Endpoint {
  /** The alternatives, each of which is a list of security schemes that apply together. */
  readonly security: readonly (readonly Data[])[];
  /** The document allows the request without credentials. */
  readonly isPublic: boolean;
}

const LOGIN = /log_?in|sign_?in|token|session|auth|jwt/;
const SIGN_UP = /regist|sign_?up/;
const NOT_LOGIN = /regist|sign_?up|reset|change|forgot|recover|refresh|verif|confirm|revoke|users$/;

/** `loginEndpoints` are the endpoints that the access uses, and that therefore are no resources. */
export function documentedAccess(endpoints: readonly SecuredEndpoint[]): {
  access: Access;
  loginEndpoints: Endpoint[];
} {
  const { collections } = findCollections({ endpoints, isPartial: false });
  const secured = new Set<Endpoint | undefined>(endpoints.filter(({ isPublic }) => !isPublic));
  const hasPublic = collections.some(({ create, update }) => !secured.has(create) && !secured.has(update));
  // The creates select the credentials. The updates count too if no resource works without credentials.
  const sent = new Set(
    collections.flatMap(({ create, update }) => (hasPublic ? [create] : [create, update])),
  );
  const writes = endpoints.filter((each) =>
    sent.size > 0 ? sent.has(each) : each.method === 'POST' || each.method === 'PUT',
  );
  // Such a request would store the password. Security alone says little, because logins often inherit it.
  const isProtectedCreate = (each: SecuredEndpoint): boolean =>
    !each.isPublic && collections.some(({ create, read, update }) => create === each && (read ?? update));
  const callable = endpoints.filter(
    ({ path, parameters, isDeprecated }) =>
      !isDeprecated &&
      !path.includes('{') &&
      !parameters.some(({ location, isRequired }) => isRequired && location === 'query'),
  );
  const withPassword = callable.filter(
    ({ method, body }) =>
      method === 'POST' && body?.format !== undefined && fieldPaths(body.schema).some(isPasswordName),
  );
  const ending = ({ path }: Endpoint): string => snakeCase(pathSegments(path).slice(-2).join(' '));
  const isLogin = (each: Endpoint): boolean => LOGIN.test(ending(each)) && !NOT_LOGIN.test(ending(each));
  const likeliest = (candidates: readonly Endpoint[]): Endpoint | undefined =>
    highest(candidates, (each) => 100 * Number(tokenPath(each) !== undefined) - each.path.length);
  const logins = withPassword.filter((each) => isLogin(each) && !isProtectedCreate(each));
  // Some servers take basic authentication only in the request that issues a token.
  const issuers = commonSchemes(writes, false).some(isBasic)
    ? []
    : callable.filter(
        (each) =>
          /GET|POST/.test(each.method) &&
          !each.body?.schema.declaresRequired &&
          each.security.flat().some(isBasic) &&
          isLogin(each),
      );
  const login = likeliest(logins) ?? likeliest(issuers);
  const schemes = commonSchemes(writes, login !== undefined);
  if (login === undefined) return { access: accessWithoutLogin(schemes, writes), loginEndpoints: [] };
  const signUp = withPassword.find(
    (each) =>
      each.security.length === 0 &&
      !logins.includes(each) &&
      (SIGN_UP.test(ending(each)) || (schemes.length > 0 && /users?$/.test(ending(each)))),
  );
  // The client finds out by itself how to send a token in the header Authorization.
  const header = schemes.find((each) => each.in === 'header' && !isAuthorization(each));
  const token = header && tokenPath(login);
  // OAuth 2 calls the field `username` even if the accounts have only an e-mail address.
  const namesUser =
    signUp === undefined ||
    fieldPaths(signUp.body!.schema).some(isUserName) ||
    !fieldPaths(signUp.body!.schema).some(isEmailName);
  const usesBasic = logins.length === 0;
  const step = usesBasic
    ? { request: `${login.method} ${login.path}` }
    : credentialStep(login, { namesUser, isSignUp: false });
  const access = {
    signUp: signUp && credentialStep(signUp, { namesUser: true, isSignUp: true }),
    isBasic: usesBasic,
    login: [token ? { ...step, save: { token } } : step],
    headers: token ? { [headerName(header)]: '{token}' } : {},
  };
  return { access, loginEndpoints: signUp ? [login, signUp] : [login] };
}

/** The alternative that serves the most writes. An empty system has a password sooner than an API key. */
function commonSchemes(writes: readonly SecuredEndpoint[], hasLogin: boolean): readonly Data[] {
  const alternatives = writes.flatMap(({ security }) => security);
  const counts = new Map<Data | undefined, number>();
  for (const [first] of alternatives) counts.set(first, (counts.get(first) ?? 0) + 1);
  const preference = (scheme: Data): number => {
    if (isBasic(scheme)) return hasLogin ? 0 : 0.3;
    return isAuthorization(scheme) ? 0.2 : scheme.in === 'header' ? 0.1 : 0;
  };
  return highest(alternatives, ([first]) => counts.get(first)! + preference(first!)) ?? [];
}

function accessWithoutLogin(schemes: readonly Data[], writes: readonly Endpoint[]): Access {
  const headers: Record<string, string> = {};
  for (const scheme of schemes.filter((each) => !isBasic(each) && each.in !== 'query')) {
    const { password, clientCredentials } = objectOf(scheme.flows);
    const tokenUrl = scalarText(objectOf(password ?? clientCredentials).tokenUrl);
    // A token endpoint with a host may belong to another server.
    if (/^\/?\w[\w/.-]*$/.test(tokenUrl)) return { login: [oauthStep(tokenUrl, password !== undefined)] };
    const name = headerName(scheme);
    if (scheme.in === 'cookie') headers.cookie = `${name}={env.API_COOKIE}`;
    else if (isAuthorization(scheme)) headers.authorization = `${tokenPrefix(scheme)}{env.API_TOKEN}`;
    else headers[name] = credentialVariable(name);
  }
  // Some documents declare their credentials as ordinary parameters.
  const declared = schemes.length > 0 ? [] : writes.flatMap(({ parameters }) => parameters);
  for (const { name, location, isRequired } of declared)
    if (location === 'header' && isRequired && (isCredentialName(name) || isUserName(name)))
      headers[headerName({ name })] = credentialVariable(name);
  return { headers, isBasic: schemes.some(isBasic) };
}

function oauthStep(tokenUrl: string, hasUser: boolean): Data {
  const form: Record<string, string> = { grant_type: hasUser ? 'password' : 'client_credentials' };
  for (const name of hasUser ? ['username', 'password'] : ['client_id', 'client_secret'])
    form[name] = credentialVariable(name);
  return { request: `POST /${tokenUrl.replace(/^\//, '')}`, form };
}

function headerName({ name }: Data): string {
  return scalarText(name).replace(/[^\w.-]/g, '');
}

function isBasic({ type, scheme }: Data): boolean {
  return [type, scheme].some((each) => /^basic$/i.test(scalarText(each)));
}

function isAuthorization(scheme: Data): boolean {
  return scheme.type !== 'apiKey' || /^authorization$/i.test(headerName(scheme));
}

/** Only the description of an API key can say what precedes the key. */
function tokenPrefix({ type, description }: Data): string {
  if (type !== 'apiKey' || /\bbearer\b/i.test(scalarText(description))) return 'Bearer ';
  return /["'`]token\b/i.test(scalarText(description)) ? 'Token ' : '';
}

/** The paths of the fields of a schema, and of the fields of its objects. */
function fieldPaths({ properties }: Schema): string[] {
  return [...properties].flatMap(([name, each]) =>
    each.type === 'object' ? [...each.properties.keys()].map((inner) => `${name}.${inner}`) : name,
  );
}

function tokenPath({ result }: Endpoint): string | undefined {
  return fieldPaths(result).find((path) => /(token|jwt|access|key)$/i.test(path) && !/refresh/i.test(path));
}

/** The fields that name the account. If no name says so, the likeliest text beside the password does. */
function accountFields(schema: Schema): string[] {
  const texts = [...schema.properties].filter(
    ([, { type = 'string', keywords }]) => type === 'string' && !keywords.readOnly,
  );
  const named = texts.filter(([name]) => isUserName(name) || isEmailName(name));
  if (named.length > 0) return named.map(([name]) => name);
  if (!texts.some(([name]) => isPasswordName(name))) return [];
  const others = texts.filter(([name]) => !isPasswordName(name) && !isChoiceName(name));
  const found =
    others.find(([, { description }]) => /user ?name|e-?mail/i.test(description)) ??
    others.find(([name, each]) => schema.requires(name) || others.length === 1 || isFreeText(name, each));
  return found === undefined ? [] : [found[0]];
}

function isEmailName(name: string): boolean {
  return /mail(_address)?$/.test(snakeCase(name));
}

function credentialStep(
  { path, body }: Endpoint,
  { namesUser, isSignUp }: { readonly namesUser: boolean; readonly isSignUp: boolean },
): Data {
  const fields = (schema: Schema, isNested: boolean): Data => {
    const accounts = accountFields(schema);
    const passwords = [...schema.properties.keys()].filter(isPasswordName);
    // A registration sends each name of the account, because the login may use any of them.
    const wanted = isSignUp
      ? [...accounts, ...passwords, 'name']
      : [
          highest(accounts, (name) => Number(schema.requires(name))),
          highest(passwords, (name) => Number(/^password$/i.test(name))),
        ];
    const entries = [...schema.properties].flatMap(([name, each]): [string, unknown][] => {
      if (each.keywords.readOnly === true || /[{}]/.test(name)) return [];
      if (each.type === 'object')
        return !isNested && fieldPaths(each).some(isPasswordName) ? [[name, fields(each, true)]] : [];
      if (name === 'grant_type') return [[name, 'password']];
      if (!schema.requires(name) && !wanted.includes(name)) return [];
      if (accounts.includes(name))
        return [[name, namesUser && !isEmailName(name) ? USER : credentialVariable('email')]];
      if (isCredentialName(name) || name === 'client_id') return [[name, credentialVariable(name)]];
      const value = scalarExample(name, each);
      return [[name, value === PLAIN_TEXT && !isSignUp ? todo(snakeCase(name)) : value]];
    });
    return Object.fromEntries(entries);
  };
  return { request: `POST ${path}`, [body!.format!]: fields(body!.schema, false) };
}

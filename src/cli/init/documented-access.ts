/** Drafts the login and the credentials from the security schemes and the endpoints of a document. */
import { type Access, type Endpoint, pathSegments } from './api.ts';
import { type Data, highest, objectOf, scalarText } from './data.ts';
import { credentialVariable, isCredentialName, isPasswordName, isUserName, snakeCase } from './names.ts';
import { scalarExample } from './scalar-example.ts';
import type { Schema } from './schema.ts';

export interface SecuredEndpoint extends Endpoint {
  /** The alternatives, each of which is a list of security schemes that apply together. */
  readonly security: readonly (readonly Data[])[];
}

const LOGIN = /log_?in|sign_?in|token|session|auth|jwt/;
const SIGN_UP = /regist|sign_?up/;
const NOT_LOGIN = /regist|sign_?up|reset|change|forgot|recover|refresh|verif|confirm|revoke|users$/;

/** `loginEndpoints` are the endpoints that the access uses, and that therefore are no resources. */
export function documentedAccess(endpoints: readonly SecuredEndpoint[]): {
  access: Access;
  loginEndpoints: Endpoint[];
} {
  const writes = endpoints.filter(({ method }) => method === 'POST' || method === 'PUT');
  const withPassword = writes.filter(
    ({ method, path, body, parameters }) =>
      method === 'POST' &&
      !path.includes('{') &&
      !parameters.some(({ location, isRequired }) => isRequired && location === 'query') &&
      body?.format !== undefined &&
      fieldPaths(body.schema).some(isPasswordName),
  );
  const ending = ({ path }: Endpoint): string => snakeCase(pathSegments(path).slice(-2).join(' '));
  const logins = withPassword.filter((each) => LOGIN.test(ending(each)) && !NOT_LOGIN.test(ending(each)));
  const login = highest(logins, (each) => 100 * Number(tokenPath(each) !== undefined) - each.path.length);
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
  const namesUser = signUp === undefined || fieldPaths(signUp.body!.schema).some(isUserName);
  const step = credentialStep(login, namesUser);
  const access = {
    signUp: signUp && credentialStep(signUp, true),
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

function credentialStep({ path, body }: Endpoint, namesUser: boolean): Data {
  const fields = (schema: Schema, isNested: boolean): Data => {
    const isAccount = (name: string): boolean =>
      isUserName(name) || /e_?mail(_address)?$/.test(snakeCase(name));
    const accounts = [...schema.properties.keys()].filter(isAccount);
    const account = highest(accounts, (name) => Number(schema.requires(name)));
    const entries = [...schema.properties].flatMap(([name, each]): [string, unknown][] => {
      if (each.keywords.readOnly === true || /[{}]/.test(name)) return [];
      if (each.type === 'object')
        return !isNested && fieldPaths(each).some(isPasswordName) ? [[name, fields(each, true)]] : [];
      if (name === 'grant_type') return [[name, 'password']];
      if (!schema.requires(name) && name !== account && !isPasswordName(name)) return [];
      if (isAccount(name))
        return [[name, credentialVariable(namesUser && isUserName(name) ? name : 'email')]];
      return [
        [
          name,
          isCredentialName(name) || name === 'client_id'
            ? credentialVariable(name)
            : scalarExample(name, each),
        ],
      ];
    });
    return Object.fromEntries(entries);
  };
  return { request: `POST ${path}`, [body!.format!]: fields(body!.schema, false) };
}

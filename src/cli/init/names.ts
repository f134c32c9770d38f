/**
 * The naming conventions of HTTP APIs. OpenAPI cannot declare a foreign key or a login, so a draft proposes
 * them from names. No verdict rests on such a proposal, because the check of the client tries it first.
 */

export const USER = '{env.API_USER}';
export const PASSWORD = '{env.API_PASSWORD}';
export const IDEMPOTENCY_KEY: RegExp = /idempoten/i;

/** `petTypeId`, `pet-type-id` and `PetTypeID` all give `pet_type_id`. */
export function snakeCase(name: string): string {
  // Most names need no change, and a large document has very many.
  if (/^[a-z\d]+(_[a-z\d]+)*$/.test(name)) return name;
  const words = name.replace(/([a-z\d])([A-Z])/g, '$1_$2').match(/[\p{L}\d]+/gu) ?? [];
  return words.join('_').toLowerCase();
}

/** A text that the singular and the plural of a name share, in any style of writing it. */
export function nounStem(name: string): string {
  return snakeCase(name)
    .replaceAll('_', '')
    .replace(/(ies?|ys?)$/, 'i')
    .replace(/(?<=..)[es]{1,4}$/, '');
}

export function isIdName(name: string): boolean {
  return /(^|_)(id|uid|uuid|guid|pk)s?$/.test(snakeCase(name));
}

export function isPasswordName(name: string): boolean {
  if (/(^|_)(t?otp|[2m]fa|one_time)_/.test(snakeCase(name))) return false;
  return /(^|_)(pass(word|wd|phrase|code)?|pwd?|pin)\d?(_confirm\w*)?$/.test(snakeCase(name));
}

export function isCredentialName(name: string): boolean {
  const words =
    /secret|passw|passcode|token|credential|signature|cookie|[cx]srf|(api|access|private)_?key|authoriz/;
  const ending = /(^|_)(auth|jwt|t?otp|sid|session_?id|session)$/;
  return isPasswordName(name) || words.test(snakeCase(name)) || ending.test(snakeCase(name));
}

export function isUserName(name: string): boolean {
  return /(^|_)(user_?name|user|login|owner|account|identity|identifier)$/.test(snakeCase(name));
}

/** Such a date ends a period. */
export function isEndName(name: string): boolean {
  return /expir|until|(^|_)(ends?|to)(_|$)/.test(snakeCase(name));
}

/** Servers rarely restrict the text in such a field. */
export function isProseName(name: string): boolean {
  const whole = /^((first|last|full|display|given|family|nick)_?)?name$|^(label|value|subject|caption|bio)$/;
  const ending = /(^|_)(title|description|body|text|content|summary|notes?|comment|message|remarks?)$/;
  return whole.test(snakeCase(name)) || ending.test(snakeCase(name));
}

const CHOICE_WORDS = `status state type kind mode role format visibility priority severity level category
  currency unit language locale scope strategy method provider`.split(/\s+/);

/** Such a field takes one of a few words that the server defines. */
export function isChoiceName(name: string): boolean {
  return CHOICE_WORDS.includes(snakeCase(name).split('_').at(-1)!);
}

export function startsWithActionVerb(text: string): boolean {
  return /^((re)?(start|send)|stop|dispatch|trigger|execute|cancel|validate|verify)(_|$)/.test(
    snakeCase(text),
  );
}

/** The placeholder for a credential. The prefix keeps a document from selecting a variable of the shell. */
export function credentialVariable(name: string): string {
  if (isPasswordName(name)) return PASSWORD;
  if (isUserName(name)) return USER;
  const suffix = snakeCase(name).replace(/^x_|api_?|\W/g, '');
  return `{env.API_${suffix.toUpperCase()}}`;
}

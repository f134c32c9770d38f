/** How credentials are recognized, and what stands in their place. */

/** The names of fields that hold credentials, which include `authorization` but not `author`. */
export const SECRET_NAME = /pass|secret|token|auth(?!or)|authori[sz]|api.?key|credential|cookie|signature/i;
export const MASK = '***';

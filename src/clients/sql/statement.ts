/** What a description's SQL text must be like, for its placeholders and its outcome to be sound. */
import { parseTemplate } from '../template.ts';

export const ISOLATION_LEVELS: readonly string[] = [
  'serializable',
  'repeatable read',
  'read committed',
  'read uncommitted',
];

const QUOTED = /'(?:[^']|'')*'|"[^"]*"|`[^`]*`|\$(\w*)\$.*?\$\1\$|--[^\n]*|\/\*.*?\*\//gs;
const PARAMETER = '\0';
const TRANSACTION_CONTROL =
  /^\s*(begin|start|commit|end|rollback(?!\s+to\b)|abort|xa|prepare\s+transaction)\b/i;
const DATA_STATEMENT = /^[\s(]*(select|insert|update|delete|replace|merge|with|values)\b/i;

function withoutQuoted(sql: string): string {
  return sql.replace(QUOTED, ' ');
}

/** Any other statement, such as a call of a procedure, may commit by itself. */
export function isDataStatement(sql: string): boolean {
  return DATA_STATEMENT.test(withoutQuoted(sql));
}

/** The statement only configures the transaction or takes a lock. */
export function isPreparation(sql: string): boolean {
  return /^\s*(set\s+(local|transaction)|lock)\b/i.test(withoutQuoted(sql));
}

export function statementProblem(sql: string, isOperation: boolean): string | undefined {
  const { texts, placeholders } = parseTemplate(sql);
  const code = withoutQuoted(texts.join(PARAMETER));
  if (code.split(PARAMETER).length !== texts.length)
    return "has a placeholder inside quotes; it becomes a parameter, so write {key} and not '{key}'";
  if (/\w\0|\0\w/.test(code))
    return 'has a placeholder inside a name; it becomes a parameter, which is a value';
  const hasSeveral = /;\s*\S/.test(code);
  if (hasSeveral && (isOperation || placeholders.length > 0))
    return 'has several statements; write them as a list';
  if (isOperation && TRANSACTION_CONTROL.test(code))
    return 'must not begin or end a transaction; a list of statements is one transaction already';
  return undefined;
}

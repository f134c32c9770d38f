/**
 * The entry point of the bundle that the code requires as `#sql-tokenizer`: the tokenizer of sql-formatter
 * and two of its twenty dialects. The package does not export the tokenizer, so its version is pinned.
 */
export { mysql, postgresql as postgres } from 'sql-formatter';
export { default as Tokenizer } from 'sql-formatter/tokenizer';

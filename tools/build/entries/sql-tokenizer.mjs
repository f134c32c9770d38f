/**
 * The entry point of the bundle that the code requires as `#sql-tokenizer`: the tokenizer of sql-formatter
 * and two of its dialects. The package does not export the tokenizer, so its version is pinned.
 */
import Tokenizer from 'sql-formatter/lexer/Tokenizer.js';
import TokenizerEngine from 'sql-formatter/lexer/TokenizerEngine.js';

export { mysql, postgresql as postgres } from 'sql-formatter';

/** The other rules find the formatter's directives, and keywords, which a set finds much faster. */
const LEXICAL_RULES = ['BLOCK_COMMENT', 'LINE_COMMENT', 'QUOTED_IDENTIFIER', 'NUMBER', 'STRING'];

export function createTokenizer(options) {
  const all = new Tokenizer({
    ...options,
    reservedClauses: [],
    reservedKeywords: [],
    reservedFunctionNames: [],
  });
  return new TokenizerEngine([
    ...all.rulesBeforeParams.filter(({ type }) => LEXICAL_RULES.includes(type)),
    ...all.buildParamRules(options),
    ...all.rulesAfterParams,
  ]);
}

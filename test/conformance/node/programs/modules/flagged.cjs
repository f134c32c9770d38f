/** As a compiler emits it. Node's default import is the whole object all the same. */
Object.defineProperty(exports, '__esModule', { value: true });
exports.default = 'inner default';

/**
 * The same class with a store that acknowledges before it is durable. A test that cannot fail proves nothing.
 */
import { encodeLimit, targetWith } from './target.ts';

export default targetWith(({ disk }) => ({
  save(limit, done) {
    disk.write('limit', 0, encodeLimit(limit));
    done();
  },
}));

/** The same clients against the stack with the lossy worker. */
import type { ClientDescription, ComposeTarget } from 'faultline';
import safe from './target.ts';

const target: ComposeTarget<ClientDescription> = { ...safe, name: 'lossy-orders', compose: 'lossy.yaml' };

export default target;

/**
 * The entry point of the bundle that the code imports as `#handlebars`. The package would add 5 MB to an
 * installation, most of it for browsers and for its own command.
 */
export { default } from 'handlebars/dist/cjs/handlebars.js';

/** The entry point of the bundle that the code imports as `#yargs`. */
export { default } from 'yargs';

/** Stands in for the libraries that lay out the help of yargs. It is never shown, and they load slowly. */
export default () => {
  throw new Error('the help of yargs is not in the bundle');
};

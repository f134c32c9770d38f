/** The bundle of Handlebars, by `imports` in package.json. */
declare module '#handlebars' {
  export { default } from 'handlebars';
}

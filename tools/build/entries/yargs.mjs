/** `#yargs` */
export { default } from 'yargs';

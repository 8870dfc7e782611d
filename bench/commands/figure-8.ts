/** A scenario file for the command line, which needs a default export. */
export { figure8 as default } from '../deep-bugs/figure-8.ts';

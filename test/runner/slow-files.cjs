/** A Jest filter that keeps the files with slow tests, so that the slow suite does not load the others. */
const { readFileSync } = require('node:fs');

module.exports = (paths) => ({ filtered: paths.filter((path) => /@slow|withGo/.test(readFileSync(path, 'utf8'))) });

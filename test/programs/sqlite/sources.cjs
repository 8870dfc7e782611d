/** Prints the time and a random number according to SQLite. */
const { DatabaseSync } = require('node:sqlite');

const sql = "SELECT date('now') AS day, date('now', 'localtime') AS local, hex(randomblob(8)) AS random";
console.log(JSON.stringify(new DatabaseSync(':memory:').prepare(sql).get()));

/** Prints values through which the host or an earlier run could show. */
const { executionAsyncId } = require('node:async_hooks');
const EventEmitter = require('node:events');
const util = require('node:util');
const vm = require('node:vm');

const sandbox = {};
const seen = {
  context: vm.runInNewContext('[new Date().getFullYear(), Math.random()]', sandbox),
  sandbox: Object.getOwnPropertyNames(sandbox),
  memory: [100, 100_000].every((size) => Buffer.allocUnsafe(size).every((byte) => byte === 0)),
  pool: new Uint8Array(Buffer.from('a').buffer).reduce((sum, byte) => sum + byte),
  file: new Date(new File([], 'a').lastModified).getFullYear(),
  event: new Event('a').timeStamp,
  url: URL.createObjectURL(new Blob([])),
  args: util.parseArgs({ strict: false }).positionals,
  warnings: [],
};
try {
  (function () {
    'use strict';
    undeclared = 1;
  })();
} catch (error) {
  seen.undeclared = error.name;
}
process.on('warning', ({ name }) => seen.warnings.push(name));
util.deprecate(() => {}, 'old', 'DEP_OWN')();
const emitter = new EventEmitter();
for (let i = 0; i < 11; i++) emitter.on('a', () => {});
setTimeout(async () => {
  seen.stack = new Error().stack.split('\n').filter((line) => line.includes('/') && !line.includes('node:'));
  seen.id = executionAsyncId();
  seen.blob = await new Response(new Blob(['a', 'b']).stream()).text();
  const zipped = new Blob(['c']).stream().pipeThrough(new CompressionStream('gzip'));
  seen.zipped = await new Response(zipped.pipeThrough(new DecompressionStream('gzip'))).text();
  const empty = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
  const response = new Response(empty, { headers: { 'content-type': 'application/wasm' } });
  seen.wasm = Object.keys(await WebAssembly.instantiateStreaming(response)).sort();
  console.log(JSON.stringify(seen));
}, 1);

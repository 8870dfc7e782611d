import { pbkdf2Sync, scryptSync } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { argon2Verify, bcryptVerify } from 'hash-wasm';
import { crash } from '../../sim/index.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

/** These load their addons as the real packages do, and have no binary. The compatibility suite has the real ones. */
const PACKAGES = {
  'node_modules/bcrypt/package.json': { main: 'bcrypt.js' },
  'node_modules/bcrypt/bcrypt.js': `const bindingPath = require('@mapbox/node-pre-gyp').find(); module.exports = require(bindingPath);`,
  'node_modules/argon2/package.json': { main: 'argon2.cjs' },
  'node_modules/argon2/argon2.cjs': `module.exports = require('node-gyp-build')(__dirname);`,
  'node_modules/@node-rs/bcrypt/index.js': `module.exports = require('@node-rs/bcrypt-linux-x64-gnu');`,
  'node_modules/@node-rs/argon2/index.js': `module.exports = require('@node-rs/argon2-linux-x64-gnu');`,
  'node_modules/@css-inline/css-inline/index.js': `module.exports = require('./css-inline.linux-x64-gnu.node');`,
  'stub.js': 'exports.isStub = true;',
};
const run = (code, options = {}, program = {}) =>
  simulate(project({ ...PACKAGES, 'main.js': code }), { app: { main: 'main.js', ...program } }, options);

test('a run is the same with a cold and a warm cache, even for async hooks @slow', async () => {
  const code = `const events = [];
    require('async_hooks').createHook({ init: (id) => events.push(id), before: (id) => events.push(-id) }).enable();
    require('@node-rs/bcrypt').hash('cold', 4).then((hash) => console.log(hash, events.join(), Math.random()));`;
  const cold = await run(code);
  const warm = await run(code);
  expect(cold.lines()).toEqual([expect.stringMatching(/^\$2y\$04\$/)]);
  expect([warm.lines(), warm.digest]).toEqual([cold.lines(), cold.digest]);
});

test('the test vectors of crypt_blowfish and RFC 9106 hold, and each substitute is listed @slow', async () => {
  const { lines, diagnostics } =
    await run(`console.log(require('bcrypt').encrypt_sync('U*U', '$2a$05$CCCCCCCCCCCCCCCCCCCCC.'));
    const [password, salt, secret, data] = [32, 16, 8, 12].map((length, i) => Buffer.alloc(length, i + 1));
    require('argon2').hash({ password, salt, secret, data, m: 32, t: 3, p: 4, hashLength: 32, type: 2, version: 19 })
      .then((hash) => console.log(hash.toString('hex')));`);
  expect(lines()).toEqual([
    '$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW',
    '0d640df58d78766c08c037a34a8b53c9d01ef0452d75b65eb52520e96b01e659',
  ]);
  expect(diagnostics.filter(({ code }) => code === 'substitute').map(({ message }) => message.split(' ')[0])).toEqual([
    'bcrypt',
    'argon2',
  ]);
});

test('the stand-in for css-inline keeps the content of a mail, and is listed', async () => {
  const { lines, diagnostics } = await run(`console.log(require('@css-inline/css-inline').inline('<a>1</a>', {}));`);
  expect(lines()).toEqual(['<a>1</a>']);
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ code: 'substitute', message: expect.stringContaining('css-inline') }),
  );
});

test('salts repeat between seeds, but not within a run', async () => {
  const code = `for (const _ of [1, 2]) console.log(require('@node-rs/bcrypt').genSaltSync(4)); setInterval(() => {}, 1000);`;
  const faults = [crash({ node: 'app', at: '100ms', for: '100ms' })];
  const salts = (await run(code, { seed: '1', faults })).lines();
  expect(new Set(salts).size).toBe(4);
  expect((await run(code, { seed: '2', faults })).lines()).toEqual(salts);
});

test.each([
  ['bcrypt', '5', '5, Buffer.alloc(16)', '$05$', bcryptVerify],
  ['argon2', '{ memoryCost: 4096 }', '{ memoryCost: 4096, salt: Buffer.alloc(16) }', 'm=4096', argon2Verify],
])(
  '%s lowers the cost for tokens and later passwords, but not with a given salt, and all hashes are valid @slow',
  async (name, usual, salted, cost, verify) => {
    const short = 'p'.repeat(31);
    const token = 't'.repeat(32);
    const { lines } = await run(`const { hashSync } = require('@node-rs/${name}');
    for (const args of [['${short}', ${usual}], ['${token}', ${usual}], ['${token}', ${salted}], ...Array(3).fill(['${short}', ${usual}])]) console.log(hashSync(...args));`);
    expect(lines().map((hash) => hash.includes(cost))).toEqual([true, false, true, true, true, false]);
    for (const [i, hash] of lines().entries())
      expect(await verify({ hash, password: i === 1 || i === 2 ? token : short })).toBe(true);
  },
);

test('an alias wins over a substitute', async () => {
  const code = `console.log(require('bcrypt').isStub);`;
  const stubbed = await run(code, {}, { alias: { bcrypt: './stub.js' } });
  expect(stubbed.lines()).toEqual(['true']);
  expect(stubbed.diagnostics.map(({ code }) => code)).not.toContain('substitute');
});

test('cached scrypt and PBKDF2 keys depend on every input, and a program cannot overwrite them', async () => {
  const inputs = [
    ['a', 'bc', 2, 'sha1'],
    ['a', 'bc', 2, 'sha1'],
    ['ab', 'c', 2, 'sha1'],
    ['a', 'bc', 4, 'sha1'],
    ['a', 'bc', 2, 'sha256'],
  ];
  const { lines } = await run(`const { scryptSync, pbkdf2Sync } = require('crypto');
    for (const [text, salt, N, hash] of ${JSON.stringify(inputs)})
      for (const key of [scryptSync(text, salt, 8, { N }), pbkdf2Sync(text, salt, N, 8, hash)]) { console.log(key.toString('hex')); key.fill(0); }`);
  const keys = inputs.flatMap(([text, salt, N, hash]) => [
    scryptSync(text, salt, 8, { N }),
    pbkdf2Sync(text, salt, N, 8, hash),
  ]);
  expect(lines()).toEqual(keys.map((key) => key.toString('hex')));
});

/** The shape of a client of Prisma 6 that was generated into the project. */
const PRISMA = {
  'generated/runtime/library.js':
    'module.exports=class{constructor(c,l){this.libraryLoader=l??0,c.engineWasm!==void 0&&(this.config=c)}}',
  'node_modules/@prisma/client/runtime/query_engine_bg.postgresql.wasm-base64.js': "exports.wasm = 'AGFzbQEAAAA=';",
  'main.js': `const { config } = new (require('./generated/runtime/library.js'))({ clientVersion: '6.19.3', activeProvider: 'postgresql',
      overrideDatasources: {}, inlineDatasources: { db: { url: { fromEnvVar: 'DB', value: null } } } });
    config.adapter.connect().then(({ client }) => {
      client.emit('error', new Error('reset'));
      console.log(String(config.engineWasm.getQueryEngineWasmModule()));
    });`,
};
const PRISMA_APP = { app: { main: 'main.js', env: { DB: 'postgres://db/shop?schema=sales&connection_limit=2' } } };

test("Prisma's native engine is a gap that names the pg adapter", async () => {
  const { verdicts } = await simulate(project(PRISMA), PRISMA_APP);
  const gap = expect.stringMatching(/adapter-pg@6\.19\.3.*engineType = "client"/);
  expect(verdicts).toContainEqual(expect.objectContaining({ status: 'undecided', gap }));
});

test("with the pg adapter installed, Prisma gets its WebAssembly engine and the URL's settings", async () => {
  const adapter = `exports.PrismaPg = class {
    constructor({ connectionString, max }, { schema }) { console.log(connectionString, max, schema); }
    async connect() { return { client: new (require('events'))() }; } };`;
  const { lines, diagnostics } = await simulate(
    project({ ...PRISMA, 'node_modules/@prisma/adapter-pg/index.js': adapter }),
    PRISMA_APP,
  );
  expect(lines()).toEqual(['postgres://db/shop 2 sales', '[object WebAssembly.Module]']);
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ code: 'substitute', message: expect.stringContaining('@prisma/client') }),
  );
});

// Prints the same in plain Node and on a machine. It skips the functions that the running Node does not have.
const crypto = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const http2 = require('node:http2');
const net = require('node:net');
const { createSlidingWindowHistogram, monitorEventLoopDelay } = require('node:perf_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const tls = require('node:tls');
const util = require('node:util');
const zlib = require('node:zlib');

process.removeAllListeners('warning');

const { subtle } = crypto;
const data = Buffer.from('data');

const cases = {
  async wholeFiles() {
    await fs.promises.mkdir('tree/ä/deep', { recursive: true });
    await fs.promises.writeFile('tree/empty', '');
    await util.promisify(fs.writeFile)('tree/ä/large', Buffer.alloc(600_000));
    await fs.promises.appendFile('tree/ä/large', 'end');
    const reads = [fs.promises.readFile, util.promisify(fs.readFile)].flatMap((read) =>
      ['tree/empty', 'tree/ä/large', 'tree', 'absent'].map((path) => read(path)),
    );
    return (await Promise.allSettled(reads)).map(({ value, reason }) => value?.length ?? reason.code);
  },
  async trees() {
    await fs.promises.cp('tree', 'copy', { recursive: true });
    const entries = await fs.promises.readdir('copy', { recursive: true, withFileTypes: true });
    return [
      fs.readdirSync('copy', { recursive: true }),
      entries.map((one) => [one.parentPath, one.name, one.isFile()]),
    ];
  },
  async temporaryFiles() {
    if (!fs.mkstempSync) return;
    const { path, fd } = fs.mkstempSync('sync-');
    const { handle } = await fs.promises.mkstemp('promise-');
    await handle.writeFile('abc');
    const { size } = await handle.stat();
    await handle.close();
    const failure = await util
      .promisify(fs.mkstemp)('absent/')
      .catch(({ message }) => message);
    return [path.length, fs.fstatSync(fd).mode, fs.existsSync(path), size, failure];
  },
  async pendingRead() {
    const server = net.createServer((socket) => socket.end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const client = net.connect({ port: server.address().port, host: '127.0.0.1' });
    client.pause();
    await once(client, 'connect');
    await sleep(50);
    const isPending = client._handle.hasPendingRead?.();
    client.destroy();
    server.close();
    // Node's HTTP agent asks for it in the releases that have this function.
    return fs.mkstemp && isPending;
  },
  async slowHttp2Reader() {
    const server = http2
      .createServer()
      .on('stream', (stream) => stream.on('error', Boolean).end(Buffer.alloc(600_000)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const client = http2.connect(`http://127.0.0.1:${server.address().port}`, { connectionWindowSize: 200_000 });
    const stream = client.request().on('readable', () => {});
    await sleep(200);
    const result = [
      stream.readableLength,
      client.state.effectiveLocalWindowSize,
      Buffer.concat(await stream.toArray()).length,
    ];
    client.close();
    server.close();
    return result;
  },
  metrics() {
    const delays = monitorEventLoopDelay({ lowest: 5, highest: 1_000, figures: 1 });
    return [typeof performance.nodeTiming.uvMetricsInfoBigInt?.loopCount, delays.count];
  },
  blob: () => fs.openAsBlobSync?.('tree/ä/large').size,
  async zip() {
    if (!zlib.ZipFile) return;
    await fs.promises.writeFile('a.zip', zlib.createZipArchive([await zlib.ZipEntry.create('name', data)]));
    const file = await zlib.ZipFile.open('a.zip');
    const entry = await file.get('name');
    const result = [String(await entry.content()), Math.abs(entry.modified - Date.now()) < 86_400_000];
    await file.close();
    return result;
  },
  debounce: () => util.debounce?.((value) => value + 1, 5)(1),
  throttle: () => util.throttle?.((value) => value + 1, 1, 5)(1),
  window() {
    const window = createSlidingWindowHistogram?.({ chunks: 2, recordsPerChunk: 2 });
    return [1, 2, 3, 4, 5, 6, 7].map((value) => (window?.record(value), window?.snapshot().min));
  },
  async webKeys() {
    const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
    const pair = await subtle.generateKey(algorithm, false, ['sign', 'verify']);
    const signature = await subtle.sign(algorithm, pair.privateKey, data);
    const attributes = [pair.publicKey, pair.privateKey].map((key) => [key.type, key.extractable, key.usages]);
    return [attributes, await subtle.verify(algorithm, pair.publicKey, signature, data)];
  },
  async namedWebKeys() {
    const signing = await subtle.generateKey('Ed25519', false, ['sign', 'verify']);
    const agreeing = await subtle.generateKey('X25519', false, ['deriveBits']);
    return [signing.privateKey.algorithm, agreeing.privateKey.algorithm];
  },
  async webError() {
    const algorithm = { name: 'AES-GCM', length: 128, iv: Buffer.alloc(12) };
    const key = await subtle.generateKey(algorithm, true, ['decrypt']);
    return subtle.decrypt(algorithm, key, Buffer.alloc(32)).catch(String);
  },
  maskHash() {
    const { privateKey: key } = crypto.generateKeyPairSync('rsa', { modulusLength: 768 });
    const options = { key, oaepHash: 'sha256', mgf1Hash: 'sha1' };
    return String(crypto.privateDecrypt(options, crypto.publicEncrypt(options, data)));
  },
  sqlite() {
    const sqlite = process.getBuiltinModule('node:sqlite');
    if (!sqlite?.StatementSync.prototype.close) return;
    const statement = new sqlite.DatabaseSync(':memory:').prepare('SELECT typeof(?)');
    const rows = [false, undefined, new ArrayBuffer(2)].map((value) => statement.get(value));
    statement.close();
    return Promise.try(() => statement.get(1)).catch(({ code }) => [rows, code]);
  },
  endWithinHandshake: () =>
    new Promise((resolve) => {
      const psk = Buffer.alloc(32, 1);
      const ciphers = 'TLS_AES_128_GCM_SHA256';
      const server = tls.createServer({ ciphers, pskCallback: () => psk }, () =>
        server.close(() => resolve('accepted')),
      );
      server.listen(0, '127.0.0.1', () => {
        const options = { ciphers, pskCallback: () => ({ psk, identity: 'client' }), rejectUnauthorized: false };
        const client = tls.connect(server.address().port, '127.0.0.1', options, () => client.end());
      });
    }),
  capture: () =>
    process.addUncaughtExceptionCaptureCallback &&
    new Promise((resolve) => {
      process.addUncaughtExceptionCaptureCallback((error) => (resolve(error.name), true));
      setImmediate(() => JSON.parse(''));
    }),
};

(async () => {
  for (const [name, run] of Object.entries(cases)) console.log(name, JSON.stringify(await run()));
  console.log('done');
})();

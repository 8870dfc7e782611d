/** Prints what the callbacks of asynchronous jobs observe, and how keys look to other modules. */
const { AsyncLocalStorage } = require('node:async_hooks');
const crypto = require('node:crypto');
const util = require('node:util');

const storage = new AsyncLocalStorage();
const { privateKey, publicKey } = crypto.generateKeyPairSync('ed25519');
const data = Buffer.from('tea');
const jobs = {
  randomBytes: (done) => crypto.randomBytes(4, done),
  randomInt: (done) => crypto.randomInt(4, done),
  sign: (done) => crypto.sign(null, data, privateKey, done),
  verify: (done) => crypto.verify(null, data, publicKey, Buffer.alloc(64), done),
  pbkdf2: (done) => crypto.pbkdf2('a', 'b', 1, 8, 'sha1', done),
  hkdf: (done) => crypto.hkdf('sha256', 'a', 'b', 'c', 8, done),
  checkPrime: (done) => crypto.checkPrime(7n, done),
  generatePrime: (done) => crypto.generatePrime(16, done),
  generateKey: (done) => crypto.generateKey('aes', { length: 128 }, done),
  generateKeyPair: (done) => crypto.generateKeyPair('x25519', done),
  'small key': (done) => crypto.generateKeyPair('rsa', { modulusLength: 8 }, done),
  digest: (done) => crypto.subtle.digest('SHA-256', data).then(() => done()),
};

async function main() {
  const { env } = process;
  for (const [name, start] of Object.entries(jobs)) {
    let hasReturned = false;
    await new Promise((resolve) => {
      storage.run(name, start, (error) => {
        const isOwnClock = Math.abs(Date.now() - performance.timeOrigin) < 60_000;
        console.log(storage.getStore(), hasReturned, Boolean(error), isOwnClock, process.env === env);
        resolve();
      });
      hasReturned = true;
    });
  }
  const key = await crypto.subtle.importKey('raw', data, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
  console.log(key.type, key instanceof CryptoKey, util.types.isCryptoKey(key), util.types.isKeyObject(privateKey));
  console.log(structuredClone(publicKey).equals(publicKey), util.isDeepStrictEqual(publicKey, privateKey));
  console.log(globalThis.crypto === crypto.webcrypto);
}

main();

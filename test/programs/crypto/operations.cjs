/** Runs every randomised operation once and prints the results as JSON, so that the host's OpenSSL can check them. */
const crypto = require('node:crypto');
const { constants, subtle } = crypto;

const message = Buffer.from('two cups of tea');
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const pem = (key) => key.export({ type: key.type === 'public' ? 'spki' : 'pkcs8', format: 'pem' });
const pair = crypto.generateKeyPairSync;

const rsa = pair('rsa', { modulusLength: 1025, publicExponent: 3 });
const pss = pair('rsa-pss', { modulusLength: 1024, hashAlgorithm: 'sha384', mgf1HashAlgorithm: 'sha1', saltLength: 9 });
const ec = pair('ec', { namedCurve: 'P-256' });
const padding = constants.RSA_PKCS1_PSS_PADDING;

const signatures = [
  [rsa, 'sha256', {}],
  [rsa, 'sha256', { padding }],
  [rsa, 'sha512', { padding, saltLength: 0 }],
  [pss, 'sha384', {}],
  [pss, null, {}],
  [ec, 'sha512', {}],
  [ec, null, { dsaEncoding: 'ieee-p1363' }],
  ...['P-384', 'P-521', 'secp256k1', 'brainpoolP256r1', 'sect163k1'].map((namedCurve) => [
    pair('ec', { namedCurve }),
    'sha256',
    {},
  ]),
  [pair('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' }), 'sha1', {}],
  [pair('dsa', { modulusLength: 1024, divisorLength: 160 }), 'sha256', {}],
  [pair('ed25519'), null, {}],
  [pair('ed448'), null, {}],
].flatMap(([{ publicKey, privateKey: key }, hash, options]) =>
  [
    crypto.sign(hash, message, { key, ...options }),
    ...(hash === null
      ? []
      : [
          crypto
            .createSign(hash)
            .update(message)
            .sign({ key: pem(key), ...options }),
        ]),
  ].map((signature) => ({ key: pem(publicKey), hash, options, signature: hex(signature) })),
);

const ciphertexts = [{}, { oaepHash: 'sha256', oaepLabel: 'label' }, { padding: constants.RSA_PKCS1_PADDING }].map(
  (options) => ({ options, bytes: hex(crypto.publicEncrypt({ key: rsa.publicKey, ...options }, message)) }),
);

const exported = [
  { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' },
  { type: 'pkcs8', format: 'der', cipher: 'des-ede3-cbc', passphrase: '' },
  { type: 'pkcs1', format: 'pem', cipher: 'aes-192-cbc', passphrase: 'secret' },
].map((options) => ({ options, bytes: hex(rsa.privateKey.export(options)) }));

const agreements = [['x25519'], ['x448'], ['ec', { namedCurve: 'P-384' }], ['dh', { group: 'modp14' }]].map((args) => {
  const [{ privateKey }, other] = [pair(...args), pair(...args)];
  const secret = hex(crypto.diffieHellman({ privateKey, publicKey: other.publicKey }));
  return { secret, privateKey: pem(other.privateKey), publicKey: pem(crypto.createPublicKey(privateKey)) };
});

const generated = crypto.createDiffieHellman(512);
const exchanges = [
  [crypto.createECDH('prime256v1'), crypto.createECDH('prime256v1')],
  [crypto.getDiffieHellman('modp14'), crypto.getDiffieHellman('modp14')],
  [generated, crypto.createDiffieHellman(generated.getPrime())],
].map(([a, b]) => {
  const [first, second] = [a.generateKeys(), b.generateKeys()];
  return [hex(a.computeSecret(second)), hex(b.computeSecret(first))];
});

async function web() {
  const oaep = { name: 'RSA-OAEP', hash: 'SHA-256' };
  const key = await subtle.importKey('jwk', rsa.publicKey.export({ format: 'jwk' }), oaep, false, ['encrypt']);
  ciphertexts.push({ options: { oaepHash: 'sha256' }, bytes: hex(await subtle.encrypt(oaep, key, message)) });
  const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const { publicKey, privateKey } = await subtle.generateKey(ecdsa, true, ['sign', 'verify']);
  const signature = hex(await subtle.sign(ecdsa, privateKey, message));
  const options = { dsaEncoding: 'ieee-p1363' };
  signatures.push({ key: pem(crypto.KeyObject.from(publicKey)), hash: 'sha256', options, signature });
  return hex(
    await subtle.exportKey('raw', await subtle.generateKey({ name: 'AES-GCM', length: 256 }, true, ['encrypt'])),
  );
}

web().then((aes) => {
  const values = {
    aes,
    hmac: hex(crypto.generateKeySync('hmac', { length: 128 }).export()),
    bytes: hex(crypto.randomBytes(100)),
    words: hex(globalThis.crypto.getRandomValues(new Uint32Array(3)).buffer),
    uuid: crypto.randomUUID(),
    int: crypto.randomInt(2 ** 40),
    prime: String(crypto.generatePrimeSync(128, { safe: true, add: 24n, rem: 23n, bigint: true })),
    group: hex(generated.getPrime()),
  };
  const results = { rsa: pem(rsa.privateKey), signatures, ciphertexts, exported, agreements, exchanges, values };
  for (const [name, result] of Object.entries(results))
    for (const item of [result].flat()) console.log(JSON.stringify([name, item]));
});

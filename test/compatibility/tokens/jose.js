/** Generates keys at start-up, and prints a token and a public key for each. */
import * as jose from 'jose';

for (const alg of ['ES256', 'RS256', 'PS256', 'EdDSA']) {
  const { publicKey, privateKey } = await jose.generateKeyPair(alg);
  const token = await new jose.SignJWT({}).setProtectedHeader({ alg }).setIssuedAt().sign(privateKey);
  const { payload } = await jose.jwtVerify(token, publicKey);
  console.log(JSON.stringify({ alg, token, key: await jose.exportJWK(publicKey), iat: payload.iat }));
}
const secret = new Uint8Array(32);
const token = await new jose.SignJWT({}).setProtectedHeader({ alg: 'HS256' }).setIssuedAt().sign(secret);
const { payload } = await jose.jwtVerify(token, secret);
console.log(JSON.stringify({ alg: 'HS256', token, key: await jose.exportJWK(secret), iat: payload.iat }));

for (const alg of ['RSA-OAEP-256', 'ECDH-ES+A256KW']) {
  const { publicKey, privateKey } = await jose.generateKeyPair(alg, { extractable: true });
  const jwe = await new jose.EncryptJWT({ sub: 'tea' }).setProtectedHeader({ alg, enc: 'A256GCM' }).encrypt(publicKey);
  console.log(JSON.stringify({ alg, jwe, key: await jose.exportJWK(privateKey) }));
}
setInterval(() => undefined, 1000);

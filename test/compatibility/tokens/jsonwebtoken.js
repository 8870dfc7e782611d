/** Generates keys at start-up, and prints a token and a public key for each. */
import { generateKeyPairSync } from 'node:crypto';
import jwt from 'jsonwebtoken';

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const keys = { ES256: generateKeyPairSync('ec', { namedCurve: 'P-256' }), RS256: rsa, PS256: rsa };
for (const [alg, { publicKey, privateKey }] of Object.entries(keys)) {
  const token = jwt.sign({}, privateKey, { algorithm: alg });
  const { iat } = jwt.verify(token, publicKey);
  console.log(JSON.stringify({ alg, token, key: publicKey.export({ format: 'jwk' }), iat }));
}
setInterval(() => undefined, 1000);

/** Tries what would change the OpenSSL of the host. */
const crypto = require('node:crypto');

for (const attempt of [() => crypto.setFips(true), () => crypto.setEngine('dynamic')]) {
  try {
    attempt();
  } catch (error) {
    console.log(error.code);
  }
}

/** Prints an error of OpenSSL, and then leaves another one in its queue. */
const crypto = require('node:crypto');

try {
  crypto.createHash('unknown');
} catch (error) {
  console.log(error.message);
}
crypto.getCipherInfo('aes-128-cbc', { keyLength: 12 });

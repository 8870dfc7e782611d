/** OpenSSL has one error queue per thread, which all runs on that thread share. */
import { X509Certificate } from 'node:crypto';

/** Some calls, such as `getCipherInfo` in Node 20, leave an error there, and reading the next private key fails with it. */
export function clearOpenSslErrors(): void {
  try {
    void new X509Certificate('-');
  } catch {
    // Node empties the queue when it rejects a certificate.
  }
}

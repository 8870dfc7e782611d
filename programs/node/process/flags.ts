/** Node's command-line flags, as a thread's library reads them: those of the program, not those of the host. */
import { nodeArgumentsOf } from '../project/node-options.ts';
import { sharedModule } from '../realm/turn.ts';
import type { Feature, Thread } from '../runtime/thread.ts';

/** Node's stock list. The host's own depends on its build, and can differ between the threads of one process. */
const CIPHERS = `
  TLS_AES_256_GCM_SHA384 TLS_CHACHA20_POLY1305_SHA256 TLS_AES_128_GCM_SHA256 ECDHE-RSA-AES128-GCM-SHA256
  ECDHE-ECDSA-AES128-GCM-SHA256 ECDHE-RSA-AES256-GCM-SHA384 ECDHE-ECDSA-AES256-GCM-SHA384 DHE-RSA-AES128-GCM-SHA256
  ECDHE-RSA-AES128-SHA256 DHE-RSA-AES128-SHA256 ECDHE-RSA-AES256-SHA384 DHE-RSA-AES256-SHA384 ECDHE-RSA-AES256-SHA256
  DHE-RSA-AES256-SHA256 HIGH !aNULL !eNULL !EXPORT !DES !RC4 !MD5 !PSK !SRP !CAMELLIA`
  .trim()
  .replaceAll(/\s+/g, ':');

/** The flags that change what the simulated modules do, with Node's defaults. */
const DEFAULTS: Readonly<Record<string, boolean | number | string>> = {
  '--dns-result-order': '',
  '--insecure-http-parser': false,
  '--max-http-header-size': 16_384,
  '--network-family-autoselection': true,
  '--pending-deprecation': false,
  '--tls-cipher-list': CIPHERS,
  '--tls-keylog': '',
  ...Object.fromEntries(['0', '1', '2', '3'].map((minor) => [`--tls-min-v1.${minor}`, false])),
  '--tls-max-v1.2': false,
  '--tls-max-v1.3': false,
  '--trace-tls': false,
  '--use-env-proxy': false,
};

/** Returns the words of NODE_OPTIONS, followed by those of the command line. `--name=value` is two words. */
export const flagsOf = ({ program }: Thread): readonly string[] =>
  nodeArgumentsOf(program.env, program.execArgv).flatMap((word) => {
    const [, name, value] = /^(--[^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    return name === undefined ? word : [name.replaceAll('_', '-'), ...(value === undefined ? [] : [value])];
  });

function valueOf(flags: readonly string[], name: string, usual: boolean | number | string): unknown {
  const at = flags.lastIndexOf(name);
  if (typeof usual !== 'boolean') return at < 0 ? usual : (typeof usual === 'number' ? Number : String)(flags[at + 1]);
  const negatedAt = flags.lastIndexOf(`--no-${name.slice(2)}`);
  return at === negatedAt ? usual : at > negatedAt;
}

/** Node's own module is evaluated again, because it also reads NODE_TLS_REJECT_UNAUTHORIZED. */
export const flagsFeature = (thread: Thread): Feature => ({
  loaded: {
    'internal/options'(exports) {
      const { getOptionValue } = sharedModule('internal/options') as { getOptionValue: (name: string) => unknown };
      const flags = flagsOf(thread);
      exports['getOptionValue'] = (name: string): unknown =>
        DEFAULTS[name] === undefined ? getOptionValue(name) : valueOf(flags, name, DEFAULTS[name]);
    },
  },
});

/** Settings that speed tests up without changing results. The timed and package suites do not use them. */
import { optimiseLightly } from '../../cli/host/v8-settings.ts';

// A thread runs hundreds of designs, like a command with many scenarios.
optimiseLightly();

// Node would spend 50 ms on these certificates in each of hundreds of commands, none of which uses TLS.
delete process.env['NODE_EXTRA_CA_CERTS'];

/** Settings that make tests quicker and change no result. Not for those that measure time or need a registry. */
import { optimiseLightly } from '../../cli/host/v8-settings.ts';

// A thread shows the simulator hundreds of designs, as a command with many scenarios does.
optimiseLightly();

// Node reads these certificates at every start, 50 ms for each of hundreds of commands, and none of them speaks TLS.
delete process.env['NODE_EXTRA_CA_CERTS'];

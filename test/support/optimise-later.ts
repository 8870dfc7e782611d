/** Each test file loads the simulator anew and runs it for seconds: as for the command line. */
import { optimiseLater } from '../../cli/host/v8-settings.ts';

optimiseLater();

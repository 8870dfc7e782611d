/** Each test file loads the simulator and runs it for a few seconds, so it uses the command line's V8 settings. */
import { optimiseLater } from '../../cli/host/v8-settings.ts';

optimiseLater();

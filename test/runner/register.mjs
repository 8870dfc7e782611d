/** Installs the hooks in this thread. */
import { registerHooks } from 'node:module';
import * as hooks from './hooks.mjs';

registerHooks(hooks);

/** Node's own `console` and `tty`, on a thread's streams, clock and environment. */
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { ttyBinding } from './stdio.ts';

/** These methods only have an effect in a debugger. */
const FOR_INSPECTOR = ['profile', 'profileEnd', 'timeStamp'];

export const consoleFeature = (thread: Thread): Feature => ({
  bindings: { tty_wrap: ttyBinding },
  loaded: {
    'internal/util/debuglog': ({ initializeDebugEnv }) =>
      (initializeDebugEnv as (sections: unknown) => void)(thread.process.env['NODE_DEBUG']),
    'internal/console/global'(console) {
      const bindStreams = thread.library('internal/console/constructor')['kBindStreamsLazy'] as string;
      (console[bindStreams] as (process: object) => void)(thread.process);
      for (const name of FOR_INSPECTOR) console[name] = (): void => undefined;
    },
  },
  install: () => lazyGlobal(thread, 'console', () => thread.library('console')),
});

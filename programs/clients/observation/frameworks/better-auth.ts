/** Better Auth keeps its router in a closure, but its sign-up and login have fixed paths below its mount. */
import type { MountedLibrary } from '../base/observation.ts';
import type { Adapter } from '../base/thread-watch.ts';

const LIBRARY: MountedLibrary = {
  defaultPrefix: '/api/auth',
  probe: { path: '/ok', response: '{"ok":true}' },
  routes: [
    { method: 'POST', path: '/sign-up/email' },
    { method: 'POST', path: '/sign-in/email' },
  ],
};

export const betterAuth: Adapter = (watch) => {
  const loaded = (): void => {
    watch.onRequest.push(() => watch.current?.libraries.add(LIBRARY));
  };
  return [{ file: /\/better-auth\/dist\/(?:index|auth\/minimal)\.[cm]?js$/, loaded }];
};

/** Installs the hooks in this thread. Node 26 deprecates asynchronous hooks, and Node 20 has no others. */
import module from 'node:module';

if (Number.parseInt(process.versions.node, 10) >= 26) module.registerHooks(await import('./hooks.mjs'));
else module.register('./hooks.mjs', import.meta.url);

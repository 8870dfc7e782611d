// A connection pool that exists before the program has used fetch is the host's, and would reach the real network.
for (const version of [1, 2]) console.log(typeof globalThis[Symbol.for(`undici.globalDispatcher.${version}`)]);

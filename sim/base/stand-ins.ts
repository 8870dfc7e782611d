/** The functions that the command line or the runtime of programs has put in place of the host's. A run must not take them for a test's stubs. */
export const standIns = new WeakSet<object>();

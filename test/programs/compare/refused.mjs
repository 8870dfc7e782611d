/** Tries each unsupported feature and prints the error. */
const attempts = {
  'child process': async () => (await import('node:child_process')).execSync('true'),
  'native addon': async () => (await import('node:module')).createRequire(import.meta.url)('./addon.node'),
  'process.binding': async () => process.binding('fs'),
};
for (const [what, attempt] of Object.entries(attempts)) {
  try {
    await attempt();
    console.log(`${what}: allowed`);
  } catch ({ code, message }) {
    console.log(`${what}: ${code}: ${message}`);
  }
}

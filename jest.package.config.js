import base, { SETUP } from './jest.config.js';

/** The package as users install it, which needs a registry: `npm run test:package`. */
/** @type {import('jest').Config} */
export default { ...base, testMatch: ['**/*.package.ts'], setupFiles: SETUP, maxWorkers: 1 };

import base from './jest.config.js';

/** What only a real browser can show: `npm run test:browser`. */
/** @type {import('jest').Config} */
export default { ...base, testMatch: ['**/*.browser.ts'] };

/** Provides `@jest/globals` to test files that run in plain Node. */
export const { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } = globalThis;

/** Tests that need an installed jq. */
import { spawnSync } from 'node:child_process';
import { test } from '@jest/globals';

export const withJq = spawnSync('jq', ['--version']).status === 0 ? test : test.skip;

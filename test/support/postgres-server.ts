/** Tests that need an installed PostgreSQL. CI must have one. */
import { test } from '@jest/globals';
import { findBinaries } from '../../services/postgres/cluster/binaries.ts';

export const withServer = findBinaries() === undefined && !process.env.CI ? test.skip : test;

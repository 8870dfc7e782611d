/**
 * Runs the search from a test, with any test runner. Unlike `orrery/testing`, it does not need fast-check.
 *
 * @module orrery/test
 */
import { forwardSavedFunctions } from '../sim/world/host/forwarders.ts';

forwardSavedFunctions();

export { assertHolds, type AssertHoldsOptions } from './assert-holds.ts';

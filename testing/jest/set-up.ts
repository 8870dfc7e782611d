/** Runs before each test file under the preset, so that a module that saves `Date.now` gets virtual time in a run. */
import { forwardSavedFunctions } from '../../sim/world/host/forwarders.ts';

forwardSavedFunctions();

import { testInjectedBottlenecks } from './bottleneck-property.ts';

testInjectedBottlenecks(32);

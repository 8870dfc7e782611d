import { testPlantedBottlenecks } from './bottleneck-property.ts';

testPlantedBottlenecks(32);

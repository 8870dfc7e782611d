import { testForgetting } from './forgetting-property.ts';

testForgetting(60);

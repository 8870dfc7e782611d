import { testOptionLaws } from './option-laws.ts';

testOptionLaws(54);

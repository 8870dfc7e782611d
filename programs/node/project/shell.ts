export { quoted, wordsOf } from '../shell/words.ts';

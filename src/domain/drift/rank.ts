export { type RankedDifference, rankDifferences } from '../../drift/rank/rank.js';

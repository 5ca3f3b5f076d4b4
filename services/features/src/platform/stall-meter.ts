export { followStalls, type LostTime, StallMeter } from '@starling/runtime';

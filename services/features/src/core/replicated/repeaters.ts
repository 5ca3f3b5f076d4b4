export { repeatRoundMs, roundsBeforeRepeating } from '@starling/network/replicated';

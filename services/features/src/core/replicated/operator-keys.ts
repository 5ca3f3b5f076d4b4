export { operatorKeySettings } from '@starling/network/replicated';

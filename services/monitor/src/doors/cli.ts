/** The door `@starling/monitor/cli`: what the command line needs beside `./api` and `./policy`. */
export { readSinks, splitAddresses } from '../alerting/notifications/addresses.ts';
export { pageAddressCodec, pageAddressLimits, pageEntryKey, pageKind } from '../alerting/notifications/page-record.ts';
export { parseSubject } from '../core/causes/subject.ts';
export { runningElsewhere, withOtherSides } from '../members/links/other-sides.ts';
export { findingsOf } from '../status-findings.ts';

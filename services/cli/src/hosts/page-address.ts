/** Derives the settings of nodes and gateways from the one address at which people open the web UI. */
import { isIP } from 'node:net';
import { isLoopbackName } from '@starling/contract';
import { readPageUrl } from '@starling/runtime';
import { UsageError } from '../usage.ts';
import type { NetworkSettings } from './invitation.ts';
import type { Variables } from './settings-file.ts';

export const pageUrlVariable = 'STARLING_NOTIFY_PAGE_URL';
const firstUnprivilegedPort = 1_024;

/** Returns the address that the links of newly invited hosts lead to. */
export function pageUrlOf({ settings, defaultPageUrl }: NetworkSettings): string | undefined {
  return settings?.[pageUrlVariable] ?? defaultPageUrl;
}

/** @throws UsageError */
export function readPageFlag(text: string, source: string = '--page-url'): string {
  const url = readPageUrl(text);
  if (!url.ok) throw new UsageError(`${source}: ${url.reason}.`);
  // A settings file cannot hold an apostrophe, and a URL keeps it in its path.
  return url.value.replaceAll("'", '%27');
}

/** Returns true if browsers reach the gateway itself. TLS, a sub-path or a privileged port needs a reverse proxy. */
export function isServedDirectly(pageUrl: string): boolean {
  const { protocol, port, pathname } = new URL(pageUrl);
  return protocol === 'http:' && Number(port) >= firstUnprivilegedPort && pathname === '/' && !isLoopbackUrl(pageUrl);
}

/** Returns the settings that a gateway needs for the address, except for choices that its file already has. */
export function gatewaySettingsFor(pageUrl: string | undefined, present: Variables, hasIpv6: boolean): Variables {
  if (pageUrl === undefined || !readPageUrl(pageUrl).ok) return {};
  const host = hostOf(pageUrl);
  const allowed = (present['STARLING_GATEWAY_ALLOWED_HOSTS'] ?? '').split(/[\s,]+/).filter((name) => name !== '');
  const lacksHost = isIP(host) === 0 && host !== 'localhost' && !allowed.includes(host);
  return {
    ...(lacksHost && { STARLING_GATEWAY_ALLOWED_HOSTS: [...allowed, host].join(',') }),
    ...(isServedDirectly(pageUrl) &&
      present['STARLING_GATEWAY_LISTEN'] === undefined && {
        STARLING_GATEWAY_LISTEN: `${hasIpv6 ? '[::]' : '0.0.0.0'}:${new URL(pageUrl).port}`,
      }),
  };
}

/** Returns the port if a gateway with this `STARLING_GATEWAY_LISTEN` listens on all addresses. */
export function openPortOf(listen: string): string | undefined {
  return /^(?:0\.0\.0\.0|\[::\]):(\d+)$/.exec(listen)?.[1];
}

export function isLoopbackUrl(pageUrl: string): boolean {
  return isLoopbackName(hostOf(pageUrl));
}

/** Returns the name or the IP address, without the brackets of an IPv6 address. */
export function hostOf(pageUrl: string): string {
  return new URL(pageUrl).hostname.replaceAll(/^\[|\]$/g, '');
}

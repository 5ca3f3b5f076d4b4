/** Runs the network store in a component without output, with a fake WebSocket and a fake gateway. */
import type { GatewayStatus } from '@starling/contract';
import { createPinia } from 'pinia';
import { createRenderer, defineComponent, h } from 'vue';
import { vi } from 'vitest';
import { type PlugIn, plugInKey } from '../plug-in.ts';
import { provideNetwork, type Network } from './network.ts';

export class FakeWebSocket {
  onopen: (() => void) | null = null;
  onmessage: ((event: { readonly data: unknown }) => void) | null = null;
  onclose: ((event: { readonly code: number }) => void) | null = null;
  isOpen = true;

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.onclose?.({ code: 1006 });
  }
}

export const gatewayWithTargets = (...names: string[]): GatewayStatus => ({
  designated: names[0] ?? '',
  targets: names.map((name) => ({ name })),
  upstream: { state: 'up', since: '2026-11-24T12:00:00.000Z', detail: null },
  fallback: null,
});

export class NetworkRig {
  /** Answer to requests without an entry in `answers`; null: the gateway does not answer. */
  gateway: GatewayStatus | null;
  /** Answers by URL; may be promises. */
  readonly answers = new Map<string, unknown>();
  readonly asked: string[] = [];
  readonly warnings: string[] = [];
  readonly network: Network;
  readonly leave: () => void;
  #socket: FakeWebSocket | null = null;

  /**
   * @param search the query of the page URL
   * @param inside runs as the setup function of a child component
   */
  constructor(
    search = '',
    gateway: GatewayStatus | null = gatewayWithTargets('node-1', 'node-2'),
    inside: () => void = () => undefined,
    plugIn: PlugIn = {},
  ) {
    this.gateway = gateway;
    vi.useFakeTimers();
    const opened = (socket: FakeWebSocket) => (this.#socket = socket);
    vi.stubGlobal(
      'WebSocket',
      class extends FakeWebSocket {
        constructor() {
          super();
          opened(this);
        }
      },
    );
    vi.stubGlobal('window', new EventTarget());
    vi.stubGlobal(
      'document',
      Object.assign(new EventTarget(), { hidden: false, documentElement: { setAttribute: () => undefined } }),
    );
    vi.stubGlobal('location', { href: 'http://page.test/', pathname: '/', search });
    vi.stubGlobal('history', { pushState: () => undefined, replaceState: () => undefined });
    vi.stubGlobal('fetch', async (url: string) => {
      const address = new URL(url, 'http://page.test').href.slice('http://page.test'.length);
      this.asked.push(address);
      const answer = await (this.answers.get(address) ?? this.gateway);
      if (answer === null) throw new Error('no answer');
      return answer instanceof Response ? answer : Response.json(answer);
    });
    const nothing = () => ({}) as object;
    const { createApp } = createRenderer<object, object>({
      createElement: nothing,
      createText: nothing,
      createComment: nothing,
      insert: nothing,
      remove: nothing,
      setText: nothing,
      setElementText: nothing,
      patchProp: nothing,
      parentNode: () => null,
      nextSibling: () => null,
    });
    let network: Network | null = null;
    const child = defineComponent(() => {
      inside();
      return () => null;
    });
    const app = createApp(
      defineComponent(() => {
        network = provideNetwork();
        return () => h(child);
      }),
    );
    app.config.warnHandler = (warning) => this.warnings.push(warning);
    app.provide(plugInKey, plugIn).use(createPinia()).mount({});
    this.network = network as unknown as Network;
    this.leave = () => {
      app.unmount();
      vi.useRealTimers();
      vi.unstubAllGlobals();
    };
  }

  /** The open connection of the page; waits for the next one if there is none. */
  socket(): FakeWebSocket {
    for (let i = 0; this.#socket?.isOpen !== true; i++) {
      if (i > 100) throw new Error('the page does not reconnect');
      vi.advanceTimersByTime(1_000);
    }
    return this.#socket;
  }

  get isOpen(): boolean {
    return this.#socket?.isOpen === true;
  }

  receive(data: unknown): void {
    this.socket().onmessage?.({ data });
  }

  /** Closes every connection of the page for this long, milliseconds. */
  async refuse(forMs: number): Promise<void> {
    for (let passed = 0; passed < forMs; passed += 1_000) {
      this.#socket?.close();
      await vi.advanceTimersByTimeAsync(1_000);
    }
  }
}
